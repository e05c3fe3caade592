/** Generates edits that put a boundary value into one field of an object. The fields come from the tables of kinds. */
import { readdirSync, readFileSync } from 'node:fs';
import { must } from '../../../src/base/assert.ts';
import type { Random } from '../../../src/base/random.ts';
import { jsonText } from '../../../src/kubernetes/api/json/json-text.ts';
import { builtInSchemas, type FieldType, type ScalarType } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { enumTable } from '../../../src/kubernetes/kinds/tables/enums.ts';
import type { Edit, Tree, TreePath } from '../../external/differential/request.ts';
import type { Subject } from './scene.ts';

const words = (text: string): string[] => text.split(' ');

const int32s = [0, 0, 1, 1, 2, -1, 100, 65_535, 100_000, 2 ** 31 - 1, 2 ** 31 - 1, -(2 ** 31)];
const times = words(
  '0001-01-01T00:00:01 1969-12-31T23:59:59 1970-01-01T00:00:00 2262-04-12T00:00:00 9999-12-31T23:59:59',
);
/** `constructor` is a property of every JavaScript object. */
const strings = ['', '', 'x'.repeat(63), ...words('a a main web node-0 constructor constructor __proto__ 0 -1 * / ..')];
const numerals = words('0 1 -1 0.5 1e400 NaN 2147483647 9223372036854775807 true');

const scalars: Readonly<Record<ScalarType, readonly Tree[]>> = {
  string: strings,
  bool: [true, false],
  int32: int32s,
  // Dates of JavaScript end at 8.64e12 seconds, and durations of Go at 9.2e9.
  int64: [
    0,
    0,
    1,
    -1,
    2 ** 31,
    2 ** 32,
    9_223_372_037,
    1e13,
    2 ** 53 - 1,
    2n ** 63n - 1n,
    2n ** 63n - 1n,
    -(2n ** 63n),
  ],
  number: [0, -1, 0.5, 1e308],
  bytes: ['', 'AA==', '/w==', 'e30='],
  quantity: words('0 0 1 1n 1m -1 0.5 1e18 8Ei 9223372036854775807 1e400'),
  time: times.map((time) => `${time}Z`),
  microTime: times.map((time) => `${time}.999999Z`),
  duration: words('0s 1ns -1s 2562047h'),
  intOrString: [0, 1, 65_535, 2 ** 31 - 1, '', 'a', ...words('0% 0% 1% 100% 100% 2147483647%'), `${'9'.repeat(400)}%`],
  json: [{}, { spec: null }, { spec: { template: {} } }, [], 0, ''],
};

/** Strings with a syntax of their own, by the name of their field. */
const syntaxes: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /^schedule$/,
    ['0/5 * * * *', '*/90 * * * *', ', * * * *', '0 0 31 2 *', '?/2 * * * ?', '@every 0s', '@every 2562047h'],
  ],
  [/^timeZone$/, words('UTC Factory Pacific/Apia Pacific/Chatham Etc/GMT-14 EST5EDT')],
  [/Indexes$/, words('0 +0 0-1 0,2 0-99999 0-2147483646 2147483646')],
  [/^status$/, words('True False Unknown')],
  [
    /^type$/,
    words('Ready Complete Failed FailureTarget SuccessCriteriaMet Suspended Progressing DisruptionTarget Approved'),
  ],
  [/^(ip|ips|.*IPs?|address(es)?|nameservers)$/, words('0.0.0.0 255.255.255.255 192.0.2.255 :: 2001:db8::7 None')],
  [/cidrs?$|^except$|Ranges$/i, words('0.0.0.0/0 192.0.2.7/32 ::/0 2001:db8::/128')],
  [/^(key|topologyKey)$/, words('app kubernetes.io/hostname topology.kubernetes.io/zone constructor')],
  [/^operator$/, words('In NotIn Exists DoesNotExist Gt Lt')],
  [/^(values|value|reason|.*Revision|version)$/, numerals],
  [/^expression$/, ['true', '1 / 0 == 1', "device.attributes['a'].b", 'object.a']],
  [/^apiVersion$/, words('v1 apps/v1 a/b/c /')],
  [/^kind$/, words('Pod Deployment ReplicaSet StatefulSet DaemonSet Job CronJob Service Node')],
  [/^finalizers$/, words('orphan foregroundDeletion example.com/keep')],
];

const resourceNames = words(
  'cpu memory storage ephemeral-storage pods hugepages-2Mi example.com/gpu requests.cpu count/pods constructor',
);

const enums = new Map(enumTable.split('\n').map((line) => [line.split('|')[0], line.split('|').slice(1)]));

/** The labels and annotations that the components read, from their sources. */
const metadataKeys = ((): readonly string[] => {
  const sources = [
    'src/control-plane/controllers',
    'src/control-plane/scheduler',
    'src/node/kubelet',
    'src/kubernetes/kinds/pod',
  ].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => readFileSync(`${folder}/${file}`, 'utf8')),
  );
  const profile = readFileSync('src/node/containers/fake/container-profile.ts', 'utf8');
  const keys = [
    ...(sources.join().match(/(?<=')([a-z.-]+\.(io|dev)\/[\w-]+|[a-z-]+-(hash|generation))(?=')/g) ?? []),
    ...(profile.match(/(?<=^ {2}')[a-z-]+(?=':)/gm) ?? []).map((name) => `threemaster.dev/${name}`),
  ];
  return [...new Set(keys), 'app', 'constructor'].sort();
})();

/** A place in an object that has a value, or could have one. `field` is such as `core.v1.PodSpec.priority`. */
interface Slot {
  readonly path: TreePath;
  readonly type: FieldType;
  readonly field: string;
  readonly isPresent: boolean;
}

/** The API server sets the other metadata, or it identifies the object. */
const isFixed = /\.(ObjectMeta\.(?!labels|annotations|ownerReferences|finalizers)\w+)$/;

/** Returns an edit of an object, in its status or outside of it. */
export function boundaryEdit(random: Random, { info, object }: Subject, part: 'spec' | 'status'): Edit {
  const struct = must(builtInSchemas.kind(info), info.kind).name;
  const slots = [...slotsIn(random, object, { type: 'struct', name: struct }, [], '')].filter(
    ({ path: [first, second] }) =>
      first !== 'kind' &&
      (first !== 'metadata' || second !== undefined) &&
      first !== 'apiVersion' &&
      (first === 'status') === (part === 'status'),
  );
  // Most slots are absent fields of pod specs, which must not crowd out the few numbers of a workload.
  const groups = [
    slots,
    slots.filter(({ isPresent }) => isPresent),
    slots.filter(({ type }) => /^(int|quantity|time)/.test(type.type)),
    slots.filter(({ path }) => path.length <= 3 && path[0] !== 'metadata'),
    slots.filter(({ path, type }) => path.length <= 4 && /^(int|quantity|time)/.test(type.type)),
  ];
  const { path, type, field, isPresent } = random.pick(random.pick(groups.filter(({ length }) => length > 0)));
  return isPresent && random.chance(0.2) ? { path } : { path, value: valueOf(random, type, field, 0) };
}

export function describeEdit({ kind, metadata }: Tree, { path, value }: Edit): string {
  return `${kind} ${metadata.name}: ${path.join('.')} = ${value === undefined ? 'absent' : jsonText(value)}`;
}

function* slotsIn(random: Random, value: Tree, type: FieldType, path: TreePath, field: string): Generator<Slot> {
  if (path.length > 0) yield { path, type, field, isPresent: value !== undefined };
  if (value === undefined || value === null) return;
  if (type.type === 'list') {
    for (let index = 0; index <= value.length; index += 1) {
      yield* slotsIn(random, value[index], type.item, [...path, index], field);
    }
  } else if (type.type === 'map') {
    for (const key of Object.keys(value)) yield* slotsIn(random, value[key], type.value, [...path, key], field);
    yield* slotsIn(random, undefined, type.value, [...path, keyOf(random, type.value)], field);
  } else if (type.type === 'struct') {
    for (const { name, type: inner } of fieldsOf(type.name)) {
      yield* slotsIn(random, value[name], inner, [...path, name], `${type.name}.${name}`);
    }
  }
}

function fieldsOf(struct: string) {
  return must(builtInSchemas.struct(struct), struct).fields.filter(({ name }) => !isFixed.test(`${struct}.${name}`));
}

function keyOf(random: Random, { type }: FieldType): string {
  return random.pick(type === 'quantity' ? resourceNames : metadataKeys);
}

function valueOf(random: Random, type: FieldType, field: string, depth: number): Tree {
  switch (type.type) {
    case 'list':
      return Array.from({ length: random.pick([0, 1, 1, 2]) }, () => valueOf(random, type.item, field, depth));
    case 'map':
      return random.chance(0.2) ? {} : { [keyOf(random, type.value)]: valueOf(random, type.value, field, depth) };
    case 'either':
      return {};
    case 'struct': {
      const fields = fieldsOf(type.name);
      const share = depth > 3 ? 0 : Math.min(0.5, 2 / fields.length);
      const chosen = fields.filter(({ omitsEmpty }) => random.chance(omitsEmpty ? share : 0.9));
      return Object.fromEntries(
        chosen.map(({ name, type: inner }) => [name, valueOf(random, inner, `${type.name}.${name}`, depth + 1)]),
      );
    }
    case 'string':
      return stringOf(random, field);
    default:
      return random.pick(scalars[type.type]);
  }
}

function stringOf(random: Random, field: string): string {
  const name = field.slice(field.lastIndexOf('.') + 1);
  const isMetadata = name === 'labels' || name === 'annotations';
  const fitting = isMetadata ? numerals : (enums.get(field) ?? syntaxes.find(([pattern]) => pattern.test(name))?.[1]);
  return random.pick(fitting !== undefined && random.chance(0.8) ? fitting : strings);
}
