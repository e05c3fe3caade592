/**
 * Reads the arguments of kube-apiserver and etcd as these programs do. kube-apiserver follows spf13/pflag and Cobra,
 * etcd the package `flag` of Go.
 */

export interface FlagTable {
  readonly program: string;
  /** `go`: one or two dashes for each flag. `pflag`: one dash for letters, and `_` can replace `-`. */
  readonly dialect: 'pflag' | 'go';
  /** Flags that can stand without a value: `--name` means `--name=true`. */
  readonly switches: ReadonlySet<string>;
  /** Flags that need a value. */
  readonly valued: ReadonlySet<string>;
  /** Long names by letter. */
  readonly letters: Readonly<Record<string, string>>;
}

export type ReadFlags =
  | { readonly type: 'flags'; readonly values: FlagValues }
  | { readonly type: 'help' }
  /** `text` is for stderr. */
  | { readonly type: 'refused'; readonly text: string; readonly exitCode: number };

/** The values of each given flag, in their order. */
export type FlagValues = ReadonlyMap<string, readonly string[]>;

/** Reads a boolean as Go does. Returns null for another text. */
export function parseBoolean(text: string): boolean | null {
  return /^(1|t|T|true|TRUE|True|0|f|F|false|FALSE|False)$/.test(text) ? /^[1tT]/.test(text) : null;
}

export function readFlags(table: FlagTable, given: readonly string[]): ReadFlags {
  const values = new Map<string, string[]>();
  const rest = [...given];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    // envtest passes an empty argument for a template that gives no flag.
    if (word === '' && table.dialect === 'pflag') continue;
    if (word === '--' && rest.length === 0) break;
    if (!/^-./.test(word) || word === '--') return refusal(table, unexpected(table, word === '--' ? rest : [word]));
    const flag = flagOf(table, word);
    if (flag.name === 'help') return { type: 'help' };
    if (table.switches.has(flag.name)) {
      const value = flag.value ?? 'true';
      const isOn = parseBoolean(value);
      if (isOn === null) return refusal(table, notBoolean(table, flag.name, value));
      add(values, flag.name, String(isOn));
    } else if (table.valued.has(flag.name)) {
      const value = flag.value ?? rest.shift();
      if (value === undefined) return refusal(table, `flag needs an argument: ${dashed(table, flag.name)}`);
      add(values, flag.name, value);
    } else return refusal(table, unknown(table, word, flag.name));
  }
  return { type: 'flags', values };
}

/** Returns the last value of a flag, which replaces earlier ones. */
export function lastOf(values: FlagValues, name: string): string | undefined {
  return values.get(name)?.at(-1);
}

/** Returns all values of a flag that takes lists. */
export function listOf(values: FlagValues, name: string): readonly string[] {
  return (values.get(name) ?? []).flatMap((text) => text.split(',')).filter((part) => part !== '');
}

function add(values: Map<string, string[]>, name: string, value: string): void {
  values.set(name, [...(values.get(name) ?? []), value]);
}

interface GivenFlag {
  readonly name: string;
  readonly value: string | undefined;
}

function flagOf({ dialect, letters }: FlagTable, word: string): GivenFlag {
  const isLong = word.startsWith('--');
  const body = word.slice(isLong ? 2 : 1);
  if (dialect === 'pflag' && !isLong) {
    const rest = body.slice(1);
    const value = rest.startsWith('=') ? rest.slice(1) : rest;
    return { name: letters[body.charAt(0)] ?? '', value: value === '' ? undefined : value };
  }
  const at = body.indexOf('=');
  const name = at === -1 ? body : body.slice(0, at);
  const whole = dialect === 'pflag' ? name.replaceAll('_', '-') : (letters[name] ?? name);
  return { name: whole, value: at === -1 ? undefined : body.slice(at + 1) };
}

function unknown({ dialect }: FlagTable, word: string, name: string): string {
  if (dialect === 'go') return `flag provided but not defined: -${name}`;
  if (word.startsWith('--')) return `unknown flag: --${name}`;
  return `unknown shorthand flag: '${word.charAt(1)}' in ${word}`;
}

function notBoolean({ dialect }: FlagTable, name: string, value: string): string {
  const text = JSON.stringify(value);
  return dialect === 'go'
    ? `invalid boolean value ${text} for -${name}: parse error`
    : `invalid argument ${text} for "--${name}" flag: strconv.ParseBool: parsing ${text}: invalid syntax`;
}

function unexpected({ program, dialect }: FlagTable, given: readonly string[]): string {
  const [first = ''] = given;
  return dialect === 'go'
    ? `'${first}' is not a valid flag`
    : `${JSON.stringify(program)} does not take any arguments, got [${given.map((word) => JSON.stringify(word)).join(' ')}]`;
}

function dashed({ dialect }: FlagTable, name: string): string {
  return `${dialect === 'go' ? '-' : '--'}${name}`;
}

/** Refuses the arguments as the program does: kube-apiserver ends with 1, etcd with 2. */
export function refusal({ dialect, program }: FlagTable, problem: string): ReadFlags & { readonly type: 'refused' } {
  if (dialect === 'go')
    return { type: 'refused', text: `${problem}\nUsage: ${program} [flags], see --help\n`, exitCode: 2 };
  return { type: 'refused', text: `Usage:\n  ${program} [flags]\n\nError: ${problem}\n`, exitCode: 1 };
}

/** Returns the words of a string with spaces and line breaks between them. */
export function words(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}
