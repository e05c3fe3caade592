/**
 * Checks the layers of the repository: imports follow rooms.json, and cores use no clock, randomness or global state.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { code, fileRule, importsOf, matches, rule, type TextFile } from './rule.ts';

interface Room {
  readonly layer: number;
  readonly may: readonly string[];
  readonly npm?: readonly string[];
  readonly node?: boolean;
  readonly onlyIn?: Readonly<Record<string, readonly string[]>>;
  /** A pure room has no clock, randomness, Promise or global variable, and compiles without the types of Node.js. */
  readonly pure?: boolean;
  /**
   * The parts of the room, which are folders and files, from the lowest floor up. Parts of one floor do not import each
   * other. A file belongs to the part with the longest matching path, and a file in no part is above all of them.
   */
  readonly floors?: readonly (readonly string[])[];
}

const rooms = JSON.parse(readFileSync('rooms.json', 'utf8')) as Record<string, Room>;
const sources = /^(src|actors)\/.*(?<!\.d)\.tsx?$/;

/** A room is one folder or file, or all folders named `core` below a folder. */
const allCores = '/**/core';
const baseOf = (room: string): string => room.replace(allCores, '');
const isWithin = (file: string, path: string): boolean => file === path || file.startsWith(`${path}/`);
const longest = (paths: readonly string[]): string | undefined =>
  paths.toSorted((left, right) => right.length - left.length)[0];

function roomOf(file: string): string | undefined {
  const holding = Object.keys(rooms).filter((room) => isWithin(file, baseOf(room)));
  const core = holding.find((room) => room.endsWith(allCores) && file.includes('/core/'));
  // A folder inside a room may be a room of its own.
  return core ?? longest(holding.filter((room) => !room.endsWith(allCores)));
}

function packageName(specifier: string): string {
  const parts = specifier.split('/');
  return specifier.startsWith('@') ? parts.slice(0, 2).join('/') : (parts[0] as string);
}

function judgeImport(file: string, room: string, specifier: string): string | undefined {
  const rules = rooms[room] as Room;
  if (specifier.startsWith('node:')) return rules.node ? undefined : `${room} may not import ${specifier}`;
  if (specifier.startsWith('#workers/')) return rules.node ? undefined : `only a room with node may name workers`;
  if (!specifier.startsWith('.')) {
    return rules.npm?.includes(packageName(specifier)) ? undefined : `${room} may not import package ${specifier}`;
  }
  const target = posix.join(posix.dirname(file), specifier);
  const targetRoom = roomOf(target);
  if (targetRoom === undefined) return `${target} is in no room`;
  if (targetRoom === room) return undefined;
  if (!rules.may.includes(targetRoom)) return `${room} may not import ${targetRoom}`;
  const gate = Object.entries(rules.onlyIn ?? {}).find(([, targets]) => targets.includes(targetRoom));
  if (gate !== undefined && posix.basename(file) !== gate[0]) return `${targetRoom} may be imported in ${gate[0]} only`;
  return undefined;
}

function judgeFloors(file: string, specifier: string): string | undefined {
  // The cores of `src/cluster` are rooms of their own, and also stand on the floors of their folders.
  const outerRoomOf = (path: string): string => roomOf(path)?.replace(/(?<=^src\/cluster)\/\*\*\/core$/, '') ?? '';
  const room = outerRoomOf(file);
  const { floors } = rooms[room] ?? {};
  const target = posix.join(posix.dirname(file), specifier);
  if (floors === undefined || !specifier.startsWith('.') || outerRoomOf(target) !== room) return undefined;
  const partOf = (path: string): string | undefined =>
    longest(floors.flat().filter((part) => isWithin(path, `${baseOf(room)}/${part}`)));
  const floorOf = (part: string): number => floors.findIndex((parts) => parts.includes(part));
  const [own, other] = [partOf(file), partOf(target)];
  const isDown = own === undefined || own === other || (other !== undefined && floorOf(other) < floorOf(own));
  return isDown ? undefined : `${own} is not above ${other ?? target}`;
}

rule('every arrow of rooms.json points to a lower layer', {
  inputs: () => Object.entries(rooms),
  problems: ([room, { layer, may }]) =>
    may.filter((other) => (rooms[other]?.layer ?? layer) >= layer).map((other) => `${room} -> ${other}`),
  bad: [
    ['src/new', { layer: 1, may: ['src/cluster'] }],
    ['src/new', { layer: 99, may: ['src/none'] }],
  ],
});

rule('the rooms and floors of rooms.json are there', {
  inputs: () => Object.entries(rooms),
  problems: ([room, { floors = [] }]) =>
    ['', ...floors.flat()].map((floor) => posix.join(baseOf(room), floor)).filter((path) => !existsSync(path)),
  bad: [
    ['src/none', { layer: 1, may: [] }],
    ['src/base', { layer: 1, may: [], floors: [['none.ts']] }],
  ],
});

const compiledAsPure = JSON.parse(readFileSync('src/tsconfig.json', 'utf8')) as Record<'include' | 'exclude', string[]>;

rule('src/tsconfig.json compiles the pure rooms and no others, and these import only pure rooms', {
  inputs: () => Object.entries(rooms),
  problems([room, { pure = false, node = false, may }]) {
    const holdsRoom = (folder: string): boolean => `${room}/`.startsWith(`src/${folder}/`);
    const isCompiled = compiledAsPure.include.some(holdsRoom) && !compiledAsPure.exclude.some(holdsRoom);
    const reachesOut = node || may.some((other) => rooms[other]?.pure !== true);
    return pure !== isCompiled || (pure && reachesOut) ? [room] : [];
  },
  bad: [
    ['src/new', { layer: 1, pure: true, may: [] }],
    ['src/store/new', { layer: 1, may: [] }],
    ['src/store/new', { layer: 99, pure: true, may: ['src/platform'] }],
  ],
});

fileRule('files import only what their room may', {
  files: sources,
  problems({ path, text }) {
    const room = roomOf(path);
    if (room === undefined) return ['it is in no room'];
    return importsOf(text).flatMap((specifier) => judgeImport(path, room, specifier) ?? []);
  },
  bad: [
    'src/base/new.ts',
    "import { readFileSync } from 'node:fs';",
    "import { of } from 'rxjs';",
    "export * from '../../src/index.ts';",
    "const cluster = await import('../../src/index.ts');",
  ],
});

fileRule('src/ never imports actors/', {
  files: /^src\/.*\.ts$/,
  problems: ({ path, text }) =>
    importsOf(text).filter((name) => posix.join(posix.dirname(path), name).startsWith('actors/')),
  bad: [
    'src/cluster/new.ts',
    "import type { A } from '../../actors/store/main.ts';",
    "await import('../../actors/dns/dns.ts');",
  ],
});

fileRule('imports inside of a room lead down its floors', {
  files: sources,
  problems: ({ path, text }) => importsOf(text).flatMap((specifier) => judgeFloors(path, specifier) ?? []),
  bad: [
    'src/control-plane/scheduler/new.ts',
    "import { a } from '../controllers/new.ts';",
    "import { a } from '../apiserver/requests/new.ts';",
  ],
});

fileRule('only the entry points import the additions', {
  files: /^(?!src\/[^/]+$|src\/additions\/|actors\/entries\/)(src|actors)\/.*\.ts$/,
  problems: ({ path, text }) =>
    importsOf(text).filter((name) => posix.join(posix.dirname(path), name).startsWith('src/additions/')),
  bad: ['src/cluster/new.ts', "import type { A } from '../additions/node.ts';", "await import('../additions/lab.ts');"],
});

interface Ban {
  readonly pattern: RegExp;
  readonly instead: string;
  readonly allowed?: RegExp;
}

const timeAndChance: readonly Ban[] = [
  { pattern: /\bDate\.now\b/, instead: 'the wallMs of the input' },
  { pattern: /\bperformance\.now\b/, instead: 'the monotonicMs of the input' },
  {
    pattern: /\bnew Date\(|\bDate\.UTC\b/,
    instead: 'src/base/time.ts',
    allowed: /^src\/(base\/time|runtime\/actor\/payloads)\.ts$/,
  },
  { pattern: /\bMath\.random\b/, instead: 'src/base/random.ts' },
  { pattern: /\brandomUUID\b/, instead: 'src/base/random.ts, or the Entropy port for keys' },
  { pattern: /\bset(Timeout|Interval|Immediate)\b/, instead: 'a timer effect' },
  { pattern: /\bqueueMicrotask\b/, instead: 'an effect' },
];

const inputAndOutput: readonly Ban[] = [
  { pattern: /\basync\b(?!Scheduler)|\bawait\b|\bPromise\b/, instead: 'a step or a flow' },
  { pattern: /\bconsole\./, instead: 'a log effect' },
  // Payloads look up the classes of typed arrays, which depend on the version of Node.js.
  { pattern: /\bglobalThis\b/, instead: 'a port', allowed: /^src\/runtime\/actor\/payloads\.ts$/ },
  { pattern: /\bprocess\./, instead: 'a port' },
];

function banned({ path, text }: TextFile, bans: readonly Ban[]): string[] {
  const words = code(text).replace(/'(?:[^'\\\n]|\\.)*'/g, "''");
  return bans
    .filter(({ pattern, allowed }) => allowed?.test(path) !== true && pattern.test(words))
    .map(({ pattern, instead }) => `${pattern.source} is banned; use ${instead}`);
}

const cores = {
  test: (path: string) => sources.test(path) && rooms[roomOf(path) ?? '']?.pure === true,
};
const clocks = ['Date.now()', 'performance.now()', 'new Date()', 'Math.random()', 'setTimeout(go, 1)'] as const;

fileRule('cores reach the world only through ports', {
  files: cores,
  problems: (file) => banned(file, [...timeAndChance, ...inputAndOutput]),
  bad: ['src/lab/fuzz/core/new.ts', ...clocks, 'await go();', 'console.log(1);', 'process.exit();'],
});

fileRule('actors that the simulation runs reach time and chance only through their inputs', {
  files: { test: (path) => /^(actors|src\/(runtime\/spawned|\w+\/actor-api))\//.test(path) && sources.test(path) },
  problems: (file) => banned(file, timeAndChance),
  bad: ['actors/etcd-store/new.ts', ...clocks],
});

fileRule('only rooms with node use the globals of Node.js', {
  // The compiler checks the cores.
  files: { test: (path) => sources.test(path) && !cores.test(path) && rooms[roomOf(path) ?? '']?.node !== true },
  problems: (file) =>
    banned(file, [{ pattern: /(?<![\w#.])(process\.|Buffer\b|setImmediate\b)/, instead: 'the platform' }]),
  bad: ['src/cluster/new.ts', 'process.cwd();', 'Buffer.from(text);', 'setImmediate(go);'],
});

/** The global variables that there are. No result depends on them, unless they are filled once at the start. */
const knownGlobals = new Set([
  'src/base/delta-encoding.ts output',
  'src/control-plane/scheduler/node-info.ts amountsByList',
  'src/base/bugs.ts present',
  'src/base/marks.ts listener',
  'src/control-plane/apiserver/background/bootstrap/bootstrap.ts flows',
  'src/control-plane/apiserver/background/bootstrap/bootstrap.ts permissions',
  'src/control-plane/apiserver/objects/storage/ensure.ts entriesByObject',
  'src/kubernetes/api/cel/check.ts foundTypes',
  'src/kubernetes/api/cel/functions.ts known',
  'src/kubernetes/api/cel/values.ts sizes',
  'src/kubernetes/api/go-pattern.ts known',
  'src/kubernetes/kinds/decoding/decode-protobuf.ts slotsByStruct',
  'src/kubernetes/kinds/registry.ts complete',
  'src/kubernetes/kinds/registry.ts stable',
]);

/** Returns the variables of a module or class that can be assigned, and the constants that its code changes. */
function globalVariables(text: string): string[] {
  const isChanged = (name: string): boolean => {
    const change = String.raw`(\.(set|add|push|unshift|delete|clear)\(|(\.(?!lastIndex)\w+|\[[^\]]+\]) ([-+]|\?\?)?= )`;
    const isHidden = new RegExp(String.raw`^ +(const|let) ${name}\b|[(,] ?${name}: |^ +${name}: `, 'm').test(text);
    return !isHidden && new RegExp(String.raw`(?<![\w.#])${name}${change}`).test(text);
  };
  return [
    ...matches(text, /^(?:export )?(?:let|var) (\w+)/gm),
    ...matches(text, /^ {2}static (?!readonly )(#?\w+)(?=:| =)/gm),
    ...matches(text, /^(?:export )?const (\w+)/gm).filter(isChanged),
  ];
}

fileRule('cores have no global variables besides the known caches', {
  files: cores,
  problems: ({ path, text }) => globalVariables(code(text)).filter((name) => !knownGlobals.has(`${path} ${name}`)),
  bad: [
    'src/base/new.ts',
    'let count = 0;',
    'class A {\n  static count = 0;\n}',
    'const seen = new Set();\nexport const see = (name) => seen.add(name);',
    'const state = { count: 0 };\nexport function count() {\n  state.count += 1;\n}',
  ],
});

fileRule('the asap, async and animationFrame schedulers of RxJS are used nowhere', {
  files: sources,
  problems: ({ text }) => matches(code(text), /\b(?:asap|async|animationFrame)Scheduler\b/g),
  bad: ['actors/store/new.ts', 'timer(1, asyncScheduler)'],
});

const topLevel =
  /^(package(-lock)?\.json|tsconfig(\.[a-z]+)?\.json|rooms\.json|biome\.json|vitest\.config\.ts|README\.md|CHANGELOG\.md|CONTRIBUTING\.md|LICENSE|src|actors|test|benchmarks|docs|examples|scripts|\..*|node_modules|dist|coverage|test-results|threemaster-playground\.html)$/;

rule('the top level holds only what the design names', {
  inputs: () => readdirSync('.'),
  problems: (name) => (topLevel.test(name) ? [] : [name]),
  bad: ['notes.md'],
});
