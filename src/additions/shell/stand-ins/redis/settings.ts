/** The Redis stand-in's settings, for CONFIG GET and CONFIG SET. Most are only stored, and have no effect. */
import { matchesPattern } from '../../interpreter/pattern.ts';
import { Failure } from './resp.ts';

/** The frequently requested settings with their defaults. */
const defaults: Readonly<Record<string, string>> = {
  appendfsync: 'everysec',
  appendonly: 'no',
  bind: '* -::*',
  databases: '16',
  dbfilename: 'dump.rdb',
  dir: '/data',
  hz: '10',
  loglevel: 'notice',
  maxclients: '10000',
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'maxmemory-samples': '5',
  'notify-keyspace-events': '',
  port: '6379',
  'protected-mode': 'no',
  requirepass: '',
  save: '3600 1 300 100 60 10000',
  'slowlog-log-slower-than': '10000',
  'slowlog-max-len': '128',
  'tcp-keepalive': '300',
  timeout: '0',
};
const choices: Readonly<Record<string, readonly string[]>> = {
  'maxmemory-policy': [
    'volatile-lru',
    'volatile-lfu',
    'volatile-random',
    'volatile-ttl',
    'allkeys-lru',
    'allkeys-lfu',
    'allkeys-random',
    'noeviction',
  ],
  appendfsync: ['everysec', 'always', 'no'],
  appendonly: ['yes', 'no'],
  loglevel: ['debug', 'verbose', 'notice', 'warning', 'nothing'],
  'protected-mode': ['yes', 'no'],
};
const fixed: ReadonlySet<string> = new Set(['databases', 'port', 'bind']);
const units: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  k: 1_000,
  kb: 1_024,
  m: 1_000_000,
  mb: 1_024 ** 2,
  g: 1_000_000_000,
  gb: 1_024 ** 3,
};

export class Settings {
  readonly #values = new Map(Object.entries(defaults));

  /** `given` contains the settings from the file and the command. Unknown ones are ignored. */
  constructor(given: Iterable<readonly [name: string, value: string]>) {
    for (const [name, value] of given) if (this.#values.has(name)) this.#values.set(name, checked(name, value));
  }

  get(name: string): string {
    return this.#values.get(name) ?? '';
  }

  /** Returns the settings whose names match any of the patterns. */
  matching(patterns: readonly string[]): ReadonlyMap<string, string> {
    const isWanted = (name: string): boolean => patterns.some((each) => matchesPattern(name, each.toLowerCase()));
    return new Map([...this.#values].filter(([name]) => isWanted(name)));
  }

  /** Sets names and values, which alternate. If one is invalid, nothing is changed. */
  set(words: readonly string[]): void {
    if (words.length === 0 || words.length % 2 > 0)
      throw new Failure("ERR wrong number of arguments for 'config|set' command");
    const changes = words.flatMap((word, at) =>
      at % 2 === 0 ? [[word.toLowerCase(), words[at + 1] ?? ''] as const] : [],
    );
    const made = changes.map(([name, value]) => {
      if (!this.#values.has(name))
        throw new Failure(`ERR Unknown option or number of arguments for CONFIG SET - '${name}'`);
      if (fixed.has(name)) throw refused(name, "can't set immutable config");
      return [name, checked(name, value)] as const;
    });
    for (const [name, value] of made) this.#values.set(name, value);
  }
}

function refused(name: string, reason: string): Failure {
  return new Failure(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);
}

/** Returns the value in the format of the server. Throws Failure if it is invalid. */
function checked(name: string, value: string): string {
  const allowed = choices[name];
  if (allowed !== undefined) {
    const found = allowed.find((each) => each === value.toLowerCase());
    if (found === undefined) throw refused(name, `argument(s) must be one of the following: ${allowed.join(', ')}`);
    return found;
  }
  if (name === 'maxmemory') {
    const [, digits, unit = ''] = /^(\d+)([a-z]*)$/i.exec(value) ?? [];
    const factor = units[unit.toLowerCase()];
    if (digits === undefined || factor === undefined) throw refused(name, 'argument must be a memory value');
    return String(Number(digits) * factor);
  }
  const isNumber = /^\d+$/.test(defaults[name] ?? '');
  if (isNumber && !/^-?\d+$/.test(value)) throw refused(name, "argument couldn't be parsed into an integer");
  return value;
}
