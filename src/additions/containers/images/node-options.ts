/**
 * Parses the options of Node.js, on its command line and in NODE_OPTIONS. The runtime `worker` needs them because it
 * runs a `node` command on a worker thread, and not in a process.
 */
import type { Preload, Resolver } from '../../../kubernetes/ports/container-thread.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Refusal {
  readonly type: 'refused';
  readonly message: string;
}

/** What the options of a process ask for. */
export interface NodeOptions {
  readonly type: 'options';
  /** In the order in which they run. */
  readonly preloads: readonly Preload[];
  readonly resolver: Resolver;
  /** The other options that can change what a thread does, each as one word. */
  readonly flags: readonly string[];
  /** The names of the options that would change what the program does, but only apply to a whole process. */
  readonly ignored: readonly string[];
  /** The environment, with the variables of each `--env-file`. */
  readonly env: Variables;
}

interface Option {
  readonly name: string;
  readonly value: string | undefined;
}

const longNames: Readonly<Record<string, string>> = { '-r': '--require', '-C': '--conditions' };
/** Their value can be the next word. */
const withValue =
  /^--(?:require|import|env-file(?:-if-exists)?|conditions|(?:experimental-)?loader|title|disable-warning|dns-result-order|unhandled-rejections|max-http-header-size|inspect-port|(?:diagnostic|report)-dir|heapsnapshot-signal)$/;
/** These tune or observe a whole process, and a container is only a part of one. */
const ofProcess =
  /^--(?:max-(?:old|semi)-space-size(?:-percentage)?|stack-size|optimize-for-size|gc-interval|v8-pool-size|title|inspect(?:-port)?|trace-(?!warnings|deprecation).+|(?:report|heapsnapshot|perf|diagnostic)-.+|use-(?:openssl|bundled|system)-ca|abort-on-uncaught-exception|no-node-snapshot|harmony)$/;
/** A thread cannot have these, although a program can depend on them. */
const notOfThread =
  /^--(?:openssl-.+|(?:enable|force)-fips|tls-cipher-list|secure-heap.*|icu-data-dir|zero-fill-buffers|use-largepages|disable-proto|jitless|disallow-code-generation-from-strings|stack-trace-limit|huge-max-old-generation-size|interpreted-frames-native-stack|disable-wasm-trap-handler|harmony-.+)$/;
/** With these, Node.js does something else than to run a file. */
const otherModes =
  /^(?:-(?!-).*|--(?:eval|print|check|interactive|test|watch.*|run|version|help|inspect-(?:brk|wait)))$/;
/** The loader of containers compiles TypeScript as tsx does. */
const compilers = /^tsx(?:\/(?:esm|cjs))?$/;

export function refused(message: string): Refusal {
  return { type: 'refused', message };
}

/** Splits the arguments of `node` into its own options, the file, and the arguments of the file. */
export function splitNodeArguments(
  words: readonly string[],
): Refusal | { readonly type: 'module'; execArgv: readonly string[]; path: string; args: readonly string[] } {
  const { options, length } = leadingOptions(words);
  const other = options.find(({ name }) => otherModes.test(name));
  if (other !== undefined) return refused(`the option ${other.name} of "node" is not supported: run a file instead`);
  const [path, ...args] = words.slice(words[length] === '--' ? length + 1 : length);
  if (path === undefined) return refused('"node" is given no module to run');
  return { type: 'module', execArgv: words.slice(0, length), path, args };
}

/** Combines the options of a command line with NODE_OPTIONS. `readEnvFile` returns null for a missing file. */
export function nodeOptionsOf(
  execArgv: readonly string[],
  given: Variables,
  readEnvFile: (path: string) => Variables | null,
): NodeOptions | Refusal {
  const own = leadingOptions(execArgv).options;
  const ofFiles: Record<string, string> = {};
  for (const { name, value = '' } of own.filter(isEnvFile)) {
    const variables = readEnvFile(value);
    if (variables === null && name === '--env-file') return refused(`the file ${value} of --env-file does not exist`);
    Object.assign(ofFiles, variables);
  }
  const env = { ...ofFiles, ...given };
  const inherited = leadingOptions(wordsOfVariable(env['NODE_OPTIONS'] ?? '')).options;
  const wrong = inherited.find((option) => otherModes.test(option.name) || isEnvFile(option));
  if (wrong !== undefined) return refused(`the option ${wrong.name} is not supported in NODE_OPTIONS: remove it`);
  const all = [...inherited, ...own].filter(
    (option) => !isEnvFile(option) && !ofProcess.test(option.name) && !compilers.test(option.value ?? ''),
  );
  const preloadsOf = (type: Preload['type']): readonly Preload[] =>
    all.filter(({ name }) => name === `--${type}`).map(({ value = '' }) => ({ type, specifier: value }));
  const flags = all
    .filter(({ name }) => name !== '--require' && name !== '--import' && !notOfThread.test(name))
    .map(({ name, value }) => (value === undefined ? name : `${name}=${value}`));
  const ignored = all.map(({ name }) => name).filter((name) => notOfThread.test(name));
  const resolver = resolverOf([...inherited, ...own]);
  return {
    type: 'options',
    resolver,
    preloads: [...preloadsOf('require'), ...preloadsOf('import')],
    flags,
    ignored,
    env,
  };
}

function resolverOf(options: readonly Option[]): Resolver {
  if (options.some(({ value = '' }) => compilers.test(value))) return 'tsx';
  const isHook = ({ name, value = '' }: Option): boolean =>
    /-loader$|-specifier-resolution$/.test(name) || /(?:^|[/-])register\b/.test(value);
  if (options.some(isHook)) return 'hooks';
  return options.some(({ name }) => name === '--experimental-transform-types') ? 'node with transforms' : 'node';
}

function isEnvFile({ name }: Option): boolean {
  return name.startsWith('--env-file');
}

/** Returns the options before the first other word, and the number of their words. */
function leadingOptions(words: readonly string[]): { readonly options: readonly Option[]; readonly length: number } {
  const options: Option[] = [];
  let length = 0;
  for (let word = words[0]; word?.startsWith('-') && word !== '--'; word = words[length]) {
    const [, written = word, attached] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
    const name = longNames[written] ?? written.replaceAll('_', '-');
    const takesNext = attached === undefined && withValue.test(name);
    options.push({ name, value: takesNext ? words[length + 1] : attached });
    length += takesNext ? 2 : 1;
  }
  return { options, length };
}

/** Node.js knows only spaces, double quotes, and backslashes within these. */
function wordsOfVariable(text: string): readonly string[] {
  const words = text.match(/(?:[^ "]|"(?:[^"\\]|\\.)*")+/gs) ?? [];
  const unquote = (_: string, inner: string): string => inner.replace(/\\(.)/gs, '$1');
  return words.map((word) => word.replace(/"((?:[^"\\]|\\.)*)"/gs, unquote));
}
