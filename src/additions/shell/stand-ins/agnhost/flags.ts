/**
 * Reads flags as the commands of Kubernetes do. Models github.com/spf13/pflag. In names, `_` means the same as `-`
 * (component-base WordSepNormalizeFunc).
 */
import { parseGoDuration } from '../../../../base/go-duration.ts';
import { parseInteger } from './go.ts';

interface FlagOf<Type extends string, Value> {
  readonly type: Type;
  readonly value: Value;
  readonly usage: string;
  /** The single letter for the flag. */
  readonly short: string;
}

type Flag =
  | FlagOf<'string', string>
  | FlagOf<'int', number>
  | FlagOf<'bool', boolean>
  /** In milliseconds. */
  | FlagOf<'duration', number>;

export type Flags = Readonly<Record<string, Flag>>;
export type FlagValues<All extends Flags> = { readonly [Name in keyof All]: All[Name]['value'] };

export const text = (value: string, usage: string): FlagOf<'string', string> => flag('string', value, usage);
export const int = (value: number, usage: string, short = ''): FlagOf<'int', number> =>
  flag('int', value, usage, short);
export const bool = (value: boolean, usage: string): FlagOf<'bool', boolean> => flag('bool', value, usage);
export const duration = (value: number, usage: string, short = ''): FlagOf<'duration', number> =>
  flag('duration', value, usage, short);

function flag<Type extends string, Value>(type: Type, value: Value, usage: string, short = ''): FlagOf<Type, Value> {
  return { type, value, usage, short };
}

/** The arguments of a command are invalid. */
export class FlagError extends Error {}

/** The logging flags, which every command of Kubernetes accepts. They have no effect here. */
const ofLogging: Flags = {
  v: int(0, '', 'v'),
  vmodule: text('', ''),
  logtostderr: bool(true, ''),
  alsologtostderr: bool(false, ''),
  stderrthreshold: text('', ''),
  'log-flush-frequency': text('', ''),
};

export interface ReadFlags {
  readonly values: Readonly<Record<string, string | number | boolean>>;
  readonly operands: readonly string[];
  readonly asksForHelp: boolean;
}

/** Reads the flags. Throws FlagError with the messages of pflag. */
export function readFlags(args: readonly string[], flags: Flags): ReadFlags {
  const known: Flags = { ...ofLogging, ...flags };
  const values = Object.fromEntries(Object.entries(flags).map(([name, { value }]) => [name, value]));
  const operands: string[] = [];
  const waiting = [...args];
  let asksForHelp = false;
  const set = (name: string, shown: string, attached: string | undefined): void => {
    const found = known[name];
    if (found === undefined) throw new FlagError(`unknown flag: ${shown}`);
    const value = attached ?? (found.type === 'bool' ? 'true' : waiting.shift());
    if (value === undefined) throw new FlagError(`flag needs an argument: ${shown}`);
    values[name] = valueOf(found, value, shown);
  };
  for (let arg = waiting.shift(); arg !== undefined; arg = waiting.shift()) {
    if (arg === '--') break;
    if (arg === '-h' || arg === '--help') asksForHelp = true;
    else if (arg.startsWith('--')) {
      const [, name = '', value] = /^--([^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
      set(name.replaceAll('_', '-'), `--${name}`, value);
    } else if (arg.startsWith('-') && arg.length > 1) readShort(arg.slice(1), known, set);
    else operands.push(arg);
  }
  return { values, operands: [...operands, ...waiting], asksForHelp };
}

/** Reads `-t10`, `-t=10`, `-t 10`, and several letters, of which only the last can have a value. */
function readShort(
  letters: string,
  known: Flags,
  set: (name: string, shown: string, attached: string | undefined) => void,
): void {
  for (let at = 0; at < letters.length; at += 1) {
    const letter = letters.charAt(at);
    const [name, found] = Object.entries(known).find(([, { short }]) => short === letter) ?? [];
    if (name === undefined || found === undefined)
      throw new FlagError(`unknown shorthand flag: '${letter}' in -${letters}`);
    const rest = letters.slice(at + 1).replace(/^=/, '');
    if (found.type === 'bool' && !letters.slice(at + 1).startsWith('=')) set(name, `-${letter}`, undefined);
    else return set(name, `-${letter}`, rest === '' ? undefined : rest);
  }
}

function valueOf({ type }: Flag, given: string, shown: string): string | number | boolean {
  const refuse = (reason: string): never => {
    throw new FlagError(`invalid argument "${given}" for "${shown}" flag: ${reason}`);
  };
  switch (type) {
    case 'string':
      return given;
    case 'int':
      return parseInteger(given) ?? refuse(`strconv.ParseInt: parsing "${given}": invalid syntax`);
    case 'bool':
      if (/^(1|t|T|true|TRUE|True)$/.test(given)) return true;
      if (/^(0|f|F|false|FALSE|False)$/.test(given)) return false;
      return refuse(`strconv.ParseBool: parsing "${given}": invalid syntax`);
    case 'duration':
      return parseGoDuration(given) ?? refuse(`time: invalid duration "${given}"`);
  }
}

/** Returns the lines about flags for `--help`. */
export function describeFlags(flags: Flags): string {
  const lines = Object.entries({ ...flags, help: flag('bool', false, 'help for this command', 'h') as Flag }).map(
    ([name, { type, value, usage, short }]) => {
      const head = `  ${short === '' ? '    ' : `-${short}, `}--${name}${type === 'bool' ? '' : ` ${type}`}`;
      const isNothing = value === '' || value === 0 || value === false;
      const shown = type === 'string' ? `"${value}"` : type === 'duration' ? `${value}ms` : String(value);
      return [head, `${usage}${isNothing ? '' : ` (default ${shown})`}`] as const;
    },
  );
  const width = Math.max(...lines.map(([head]) => head.length));
  return lines.map(([head, usage]) => `${head.padEnd(width)}   ${usage}\n`).join('');
}
