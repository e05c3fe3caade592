/**
 * Generates the flags of a CLI command from rows of the option table (src/cluster/options/core/table.ts), and
 * commander's argument parsers from their value types.
 */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { collect, type FlagValues, helpText, type Row, type Rows } from '../../cluster/options/core/row.ts';
import { clusterOptions } from '../../cluster/options/core/table.ts';
import type { ValueType } from '../../cluster/options/core/value-types.ts';
import { count, fraction, milliseconds } from '../../cluster/options/core/value-types.ts';

/** Returns a parser for commander, which throws InvalidArgumentError with the expected form. */
export function parser<Value>({ parse, form }: ValueType<Value>): (text: string, former?: Value) => Value {
  return (text, former) => {
    // After a negation, commander passes false.
    const value = parse(text, former === false ? undefined : former);
    if (value === undefined) throw new InvalidArgumentError(`Must be ${form}.`);
    return value;
  };
}

export const duration: (text: string) => number = parser(milliseconds);
export const probability: (text: string) => number = parser(fraction);
/** Takes known bugs of the lab, separated by commas. */
export const bugs: (text: string) => readonly BugName[] = parser(clusterOptions.bugs);

export function wholeNumber(min: number, max: number): (text: string) => number {
  return parser(count(min, max));
}

/** Adds the flags of the rows. In the command's action, the returned function gives their values. */
export function addOptionFlags<const Table extends Rows>(command: Command, rows: Table): () => FlagValues<Table> {
  const readers = collect(rows, (row) =>
    row.fieldFlags === undefined ? addFlag(command, row) : addFieldFlags(command, row.fieldFlags),
  );
  return () => collect(rows, (_row, name) => readers[name]?.()) as FlagValues<Table>;
}

function addFlag(command: Command, row: Row): (() => unknown) | undefined {
  const { flag, choices } = row;
  if (flag === undefined) return undefined;
  const help = `${helpText(row, flag)}${flag.isRepeatable ? '; can be repeated' : ''}`;
  const option = new Option(flag.usage, help.replaceAll('`', ''));
  if (choices !== undefined) option.choices(choices);
  else if (!option.isBoolean()) option.argParser(parser(row as ValueType));
  command.addOption(option);
  if (flag.negation !== undefined) command.option(`--no-${option.name()}`, flag.negation.help);
  return () => {
    const value: unknown = command.getOptionValue(option.attributeName());
    return value === false ? flag.negation?.value : value;
  };
}

function addFieldFlags(command: Command, fields: Rows): () => object | null | undefined {
  const read = addOptionFlags(command, fields);
  const [required = ''] = Object.keys(collect(fields, ({ isRequired }) => isRequired));
  const flagName = (field: string): string | undefined => fields[field]?.flag?.usage.split(' ')[0];
  return () => {
    const { [required]: main, ...others } = read() as Readonly<Record<string, unknown>>;
    const isEmpty = main === null || (Array.isArray(main) && main.length === 0);
    if (main !== undefined && !isEmpty) return { [required]: main, ...others };
    const [other] = Object.keys(others);
    if (other !== undefined) command.error(`error: ${flagName(other)} needs ${flagName(required)}`);
    return isEmpty ? null : undefined;
  };
}
