/** Generates values for a schema. Most of them are plausible, because requests that are almost correct find most. */
import type { Random } from '../../../../src/base/random.ts';
import type { Tree } from '../request.ts';
import { resolved } from './schemas.ts';

const words = (text: string): string[] => text.split(' ');

const anyText = [
  '',
  ...words('a main data web UPPER a.b a_b -a 1 * a/b example.com/a /a ..'),
  'not valid',
  'x'.repeat(64),
];

/** Plausible texts, by the name of their field. */
const texts: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /^(ip|ips|.*IPs?|addresses|nameservers)$/,
    words('192.0.2.7 192.0.2.8 2001:db8::7 0.0.0.0 169.254.0.1 224.0.0.1 None'),
  ],
  [
    /cidrs?$|^except$|Ranges$/i,
    words('192.0.2.0/24 192.0.2.0/25 192.0.2.7/24 2001:db8::/64 198.51.100.0/24 192.0.2.7'),
  ],
  [/path$|dir$|directory/i, words('/a /data a a/b ../a /a/../b a:b // ..a')],
  [/^(host|hosts|hostnames?|externalName|searches)$/, words('a.example.com *.example.com 192.0.2.7 a example.com. *')],
  [/^url$/, words('https://127.0.0.1:1/a http://127.0.0.1:1 https://u@127.0.0.1:1 https://127.0.0.1:1?a=b#c https://')],
  [/^operator$/, words('In NotIn Exists DoesNotExist Gt Equal')],
  [/^apiVersions?$/, words('v1 apps/v1 a/b/c * v1beta1 /v1')],
  [/^apiGroups?$|^group$/, ['', ...words('apps rbac.authorization.k8s.io * example.com')]],
  [/^kind$/, words('Pod Deployment User Group ServiceAccount Role ClusterRole PersistentVolumeClaim Event')],
  [/^(verbs?|operations)$/, words('get list * CREATE DELETE watch')],
  [/^resources$/, words('pods pods/log * */* */scale pods/*')],
  [/URLs$/, words('/healthz /a/* * a /a/*/b')],
  [/^fieldPath$/, [...words('metadata.name spec.nodeName status.podIP metadata.labels spec'), "metadata.labels['a']"]],
  [/^resource$/, words('limits.cpu requests.memory requests.hugepages-2Mi limits.a pods')],
  [/expression$/i, ['true', "'a'", '1 +', 'object.metadata.name == "a"', 'unknown', ' ']],
  [/^status$/, words('True False Unknown')],
  [/^type$/, words('Ready Complete Failed Approved Denied Normal Warning Opaque Container Pod Percent Pods Resource')],
  [/^finalizers$/, words('example.com/keep orphan foregroundDeletion kubernetes keep')],
  [/^schedule$/, ['*/5 * * * *', '@daily', 'TZ=UTC * * * * *', '61 * * * *', '* * *']],
  [/^timeZone$/, words('UTC Europe/Berlin Local Mars/Base')],
  [/^(restartPolicy)$/, words('Always Never OnFailure')],
  [/^(driver|driverName|provisioner|attacher)$/, words('disk.example.com example.com/disk Disk')],
];

const resourceNames = words(
  'cpu memory storage ephemeral-storage hugepages-2Mi example.com/gpu pods requests.cpu count/pods other',
);
const quantities = [...words('0 1 2 100m 1Gi 64Mi 1.5 -1 1e3 0.0001 1000m'), 2];
const integers = [0, 0, 1, 1, 2, 3, 5, 10, 80, 101, 600, 3_600, 65_536, -1, -1, 2_147_483_647];
const wrongTypes = [null, 'text', 1, 1.5, true, [], {}, [null]];

/** Returns a value for the field `name`. Optional fields become rarer with `depth`. */
export function generateValue(random: Random, reference: Tree, name: string, depth = 0): Tree {
  const schema = resolved(reference) ?? {};
  if (schema.typeName === 'Quantity') return random.pick(quantities);
  if (schema.typeName === 'IntOrString') return random.pick([0, 1, 80, -1, 70_000, ...words('0% 25% 101% http 80 A')]);
  if (schema.typeName === 'MicroTime') return `2020-01-0${random.integer(1, 3)}T00:00:00.000000Z`;
  if (schema.typeName === 'Time') return `2020-01-0${random.integer(1, 3)}T00:00:00Z`;
  if (schema.enum !== undefined && random.chance(0.85)) return random.pick(schema.enum);
  switch (schema.type) {
    case 'boolean':
      return random.chance(0.6);
    case 'integer':
      return name === 'nodePort' && random.chance(0.5) ? random.integer(30_000, 30_002) : random.pick(integers);
    case 'string':
      return schema.format === 'byte' ? random.pick(['YQ==', 'e30=', '']) : generateText(random, name);
    case 'array':
      return Array.from({ length: random.pick([0, 1, 1, 1, 1, 2]) }, () =>
        generateValue(random, schema.items, name, depth),
      );
    default:
      return generateObject(random, schema, name, depth);
  }
}

export function wrongType(random: Random): Tree {
  return random.pick(wrongTypes);
}

export function generateKey(random: Random, schema: Tree): string {
  if (resolved(schema.additionalProperties).typeName === 'Quantity') return random.pick(resourceNames);
  return random.pick(random.chance(0.7) ? words('app tier example.com/a') : anyText);
}

/** Returns the fields that a client can choose. */
export function settableFields(schema: Tree): string[] {
  const names = Object.keys(schema.properties ?? {});
  return names.filter(
    (name) => !['managedFields', 'resourceVersion'].includes(name) || schema.typeName !== 'ObjectMeta',
  );
}

function generateText(random: Random, name: string): string {
  // The comparison recognizes the random suffix after these.
  if (name === 'generateName') return random.pick(['generated-', 'generated-', 'Not generated-', 'x'.repeat(64)]);
  const plausible = texts.find(([pattern]) => pattern.test(name))?.[1] ?? words('a main data web');
  return random.pick(random.chance(0.7) ? plausible : anyText);
}

function generateObject(random: Random, schema: Tree, name: string, depth: number): Tree {
  if (schema.additionalProperties !== undefined) {
    return { [generateKey(random, schema)]: generateValue(random, schema.additionalProperties, name, depth + 1) };
  }
  const fields = settableFields(schema);
  const share = depth > 4 ? 0 : Math.min(0.5, 2 / fields.length);
  const chosen = fields.filter((field) => random.chance(schema.required?.includes(field) ? 0.92 : share));
  return Object.fromEntries(
    chosen.map((field) => [field, generateValue(random, schema.properties[field], field, depth + 1)]),
  );
}
