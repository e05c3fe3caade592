/**
 * The type of a row in the option table (table.ts), which describes one option of a cluster with its check, default,
 * CLI flag and environment variable. This file also has the types and helpers that are derived from rows.
 */
import type { Check } from '../../../base/argument-checks.ts';
import type { ValueType } from './value-types.ts';

/** A row with a flag or a variable has all members of a ValueType. */
export interface Row extends Partial<ValueType> {
  /** Checks the value that a program passes. An option with fields checks those in its file. */
  readonly check: Check;
  readonly default?: unknown;
  /** Describes the option in `--help` and in the manual, without the default. */
  readonly help: string;
  /** The page below docs/ that has the details. */
  readonly page?: string;
  /** The options that cannot be combined with this one, each with the reason. */
  readonly excludes?: Readonly<Record<string, string>>;
  readonly flag?: Flag;
  /** The flags for the fields of an option. One is required, and if it is empty, the option is removed. */
  readonly fieldFlags?: Rows;
  readonly isRequired?: true;
  /** Only a program can pass the option. A config file cannot have it. */
  readonly isForPrograms?: true;
  /** The environment variable that sets the option for the programs of envtest. */
  readonly variable?: { readonly name: string; readonly default?: unknown; readonly help?: string };
}

interface Flag {
  /** In the syntax of commander: `--port <port>`. */
  readonly usage: string;
  /** Replace those of the row. */
  readonly default?: unknown;
  readonly help?: string;
  readonly isRepeatable?: true;
  /** Adds the flag `--no-NAME`, which gives the option this value. */
  readonly negation?: { readonly value: unknown; readonly help: string };
  /** The value applies to one start. Other values are kept for the next start of the cluster. */
  readonly isTransient?: true;
}

export type Rows = Readonly<Record<string, Row>>;

type Parsed<Of> = Of extends { parse(text: string, former?: never): infer Value } ? Exclude<Value, undefined> : never;
type FlagValue<Of> = Of extends { readonly fieldFlags: infer Fields } ? FieldValues<Fields> | null : Parsed<Of>;
type FieldValues<Fields> = FlagValues<Fields> & {
  readonly [Name in NamesWith<Fields, { isRequired: true }>]: Parsed<Fields[Name]>;
};

/** The names of the rows that have this shape. */
export type NamesWith<Table, Shape> = { [Name in keyof Table]: Table[Name] extends Shape ? Name : never }[keyof Table];

/** The values of the flags that were given, by the name of the option. */
export type FlagValues<Table> = {
  readonly [Name in NamesWith<Table, { flag: unknown } | { fieldFlags: unknown }>]?: FlagValue<Table[Name]>;
};

/** The values of the variables that are set, by the name of the option. */
export type VariableValues<Table> = {
  readonly [Name in NamesWith<Table, { variable: unknown }>]?: Parsed<Table[Name]>;
};

/** Returns what `pick` finds in the rows, by their names. */
export function collect<Value>(
  rows: Rows,
  pick: (row: Row, name: string) => Value | undefined,
): Readonly<Record<string, Value>> {
  const found = Object.entries(rows).map(([name, row]) => [name, pick(row, name)] as const);
  return Object.fromEntries(found.filter((entry): entry is [string, Value] => entry[1] !== undefined));
}

/** Returns the help of a row in the library, as a flag or as a variable, with its default if that is a word. */
export function helpText(row: Row, use: Pick<Flag, 'help' | 'default'> = {}): string {
  const { help = row.help, default: usual = row.default } = use;
  return typeof usual === 'string' || typeof usual === 'number' ? `${help} (default: ${usual})` : help;
}
