/**
 * Makes the sources in src/kubernetes/kinds/tables from the tables of resources, fields and columns.
 * The syntax of a line is explained at the beginning of the file that reads it: registry.ts, decoding/schema.ts and
 * columns/table.ts in src/kubernetes/kinds.
 */
import { featureGateSource, lifecycleLines, withFormerResources } from './release-tables.ts';
import type { Row } from './rows.ts';

/** The tables from which the sources are made. */
export interface KindRows {
  readonly resources: readonly Row[];
  readonly fields: readonly Row[];
  readonly enums: readonly Row[];
  readonly columns: readonly Row[];
  readonly release: string;
  readonly featureGates: readonly Row[];
  readonly lifecycles: readonly Row[];
}

/** Marks the fields of an embedded struct that protobuf does not have. */
const none = 'none';

const verbLetters: Readonly<Record<string, string>> = {
  create: 'c',
  delete: 'd',
  deletecollection: 'x',
  get: 'g',
  list: 'l',
  patch: 'p',
  update: 'u',
  watch: 'w',
};

/** Types that are not structs, or whose JSON form differs from their struct. */
const specialTypes: Readonly<Record<string, string>> = {
  string: 's',
  bool: 'b',
  int: 'i',
  int32: 'i',
  int64: 'l',
  float64: 'f',
  Quantity: 'q',
  Time: 't',
  MicroTime: 'u',
  Duration: 'd',
  IntOrString: 'x',
  RawExtension: 'j',
  FieldsV1: 'j',
  JSON: 'j',
  JSONSchemaPropsOrArray: '[]@JSONSchemaProps|@JSONSchemaProps',
  JSONSchemaPropsOrBool: 'b|@JSONSchemaProps',
  JSONSchemaPropsOrStringArray: '[]s|@JSONSchemaProps',
  StorageVersionSpec: 'j',
};
/** Structs that do not belong to a resource. */
const extraRoots = [
  'policy.v1.Eviction',
  'autoscaling.v1.Scale',
  'authentication.v1.TokenRequest',
  'admission.v1.AdmissionReview',
  'metrics.v1beta1.NodeMetrics',
  'metrics.v1beta1.PodMetrics',
  'meta.v1.DeleteOptions',
  'meta.v1.CreateOptions',
  'meta.v1.UpdateOptions',
  'meta.v1.PatchOptions',
  'meta.v1.ListOptions',
  'meta.v1.Status',
];

/** Returns the text of each source, by the name of its file. */
export function kindTables(tables: KindRows): Readonly<Record<string, string>> {
  const { fields, enums, columns, release, featureGates, lifecycles } = tables;
  const resources = withFormerResources(tables.resources, lifecycles, release);
  return {
    'feature-gates.ts': `${head('Read by features/features.ts.')}\n${featureGateSource(featureGates, release)}`,
    'lifecycles.ts': source(
      'lifecycleTable',
      'One version of a kind a line; read by features/lifecycle.ts.',
      lifecycleLines(lifecycles, release),
    ),
    'resources.ts': source('resourceTable', 'One resource a line; read by registry.ts.', resources.map(resourceLine)),
    'columns.ts': source(
      'columnTable',
      'The printer columns of one resource a line; read by columns/table.ts.',
      columns.map(columnLine),
    ),
    'fields.ts': source('fieldTable', 'One struct a line, reachable from a served kind; read by decoding/schema.ts.', [
      ...structLines(resources, fields).values(),
    ]),
    'enums.ts': source(
      'enumTable',
      'The values of one field a line; read by openapi/openapi-schema.ts.',
      enumLines(resources, fields, enums),
    ),
  };
}

/** Returns lines such as `core.v1.ContainerPort.protocol|SCTP|TCP|UDP`. In a list or a map, the values are its items. */
function enumLines(resources: readonly Row[], fields: readonly Row[], enums: readonly Row[]): readonly string[] {
  const values = new Map(enums.map((row) => [`${packageOf(row)}.${row['type']}`, JSON.parse(row['values'] ?? '')]));
  const structs = structsByName(fields);
  return [...structLines(resources, fields).keys()].flatMap((name) =>
    flatten(structs, name, '').flatMap((row) => {
      const goType = (row['goType'] ?? '').replace(/^(\*|\[\]|map\[[\w.]+\])+/, '');
      const own = values.get(structName(values, goType, `${packageOf(row)}.${row['struct']}`));
      return own === undefined ? [] : [[`${name}.${row['json']}`, ...own].join('|')];
    }),
  );
}

function source(name: string, comment: string, lines: readonly string[]): string {
  const text = lines.join('\n');
  if (/[`\\]|\$\{/.test(text)) throw new Error(`${name}: a character needs escaping`);
  return `${head(comment)}\nexport const ${name} = \`${text}\`;\n`;
}

function head(comment: string): string {
  return `/** Generated from scripts/kubernetes/tables by \`npm run docs\`; do not edit. ${comment} */`;
}

function groupOf(row: Row): string {
  return row['group'] === '(core)' ? '' : (row['group'] ?? '');
}

function resourceLine(row: Row): string {
  const verbs = (row['verbs'] ?? '')
    .split(',')
    .map((verb) => verbLetters[verb] ?? '?')
    .join('');
  const subresources = (row['subresources'] ?? '')
    .split(';')
    .filter((text) => text !== '')
    .map((text) => subresource(row, text));
  return [
    groupOf(row),
    row['version'],
    row['resource'],
    row['kind'],
    row['scope'] === 'Namespaced' ? 'N' : 'C',
    row['singular'],
    row['shortNames'],
    row['categories'],
    verbs,
    subresources.join(';'),
  ].join('|');
}

function subresource(row: Row, text: string): string {
  const match = /^(\w+)=(?:([\w.]+)\/)?(\w+)\[([\w,]+)\]$/.exec(text);
  if (match === null) throw new Error(`subresource ${text}`);
  const [, name, foreignGroup, kind, verbs = ''] = match;
  const group = kind === 'Scale' ? 'autoscaling' : (foreignGroup ?? groupOf(row));
  const version = kind === 'Scale' || foreignGroup !== undefined ? 'v1' : row['version'];
  return `${name}=${group}/${version}/${kind}=${verbs
    .split(',')
    .map((verb) => verbLetters[verb] ?? '?')
    .join('')}`;
}

function columnLine(row: Row): string {
  const columns = (row['columns'] ?? '').split(' | ');
  return [groupOf(row), row['version'], row['resource'], ...columns].join('|');
}

/** Returns the line of each struct that a served kind contains, by the name of the struct, such as `core.v1.Pod`. */
export function structLines(resources: readonly Row[], rows: readonly Row[]): ReadonlyMap<string, string> {
  const structs = structsByName(rows);
  const lines = new Map<string, string>();
  const queue = [...resources.map(rootOf), ...extraRoots];
  for (let name = queue.shift(); name !== undefined; name = queue.shift()) {
    if (lines.has(name)) continue;
    const rows = flatten(structs, name, '');
    const marks = numberMarks(rows);
    const fields = rows.map((row, index) => fieldText(structs, row, name as string, queue, marks[index] ?? ''));
    lines.set(name, `${name}|${fields.join(';')}`);
  }
  return new Map([...lines].sort(([, left], [, right]) => (left < right ? -1 : 1)));
}

function structsByName(rows: readonly Row[]): ReadonlyMap<string, readonly Row[]> {
  const structs = new Map<string, Row[]>();
  for (const row of rows) {
    const name = `${packageOf(row)}.${row['struct']}`;
    const fields = structs.get(name);
    if (fields === undefined) structs.set(name, [row]);
    else fields.push(row);
  }
  return structs;
}

function packageOf(row: Row): string {
  return (row['package'] ?? '').replace(/^api\./, '');
}

function rootOf(row: Row): string {
  const group = groupOf(row);
  const first =
    group === '' ? 'core' : group === 'internal.apiserver.k8s.io' ? 'apiserverinternal' : group.split('.')[0];
  return `${first}.${row['version']}.${row['kind']}`;
}

/**
 * Returns the fields of a struct. As in JSON, embedded structs are replaced by their fields. In protobuf, an embedded
 * struct is a separate message. So `protoPath` contains the numbers of the surrounding messages before the number of
 * the field. It is empty for fields that protobuf does not have.
 */
function flatten(structs: ReadonlyMap<string, readonly Row[]>, name: string, prefix: string): readonly Row[] {
  const rows = structs.get(name);
  if (rows === undefined) throw new Error(`the table of fields has no struct ${name}`);
  return rows
    .filter((row) => row['json'] !== '')
    .flatMap((row) => {
      const number = row['protoNumber'] ?? '';
      const protoPath = number === '' || prefix === none ? '' : `${prefix}${number}`;
      if (row['json'] !== '(inline)') return [{ ...row, protoPath }];
      const inner = structName(structs, row['goType'] ?? '', name);
      return flatten(structs, inner, protoPath === '' ? none : `${protoPath}/`);
    });
}

/**
 * Returns the marks with the protobuf numbers. A mark is only needed if the number does not follow that of the previous
 * field.
 */
function numberMarks(rows: readonly Row[]): readonly string[] {
  let expected = '1';
  return rows.map((row) => {
    const path = row['protoPath'] ?? '';
    if (path === '') return '#-';
    const mark = path === expected ? '' : `#${path}`;
    const slash = path.lastIndexOf('/') + 1;
    expected = `${path.slice(0, slash)}${Number(path.slice(slash)) + 1}`;
    return mark;
  });
}

/** Returns the name of the struct, list or map that a type names in the package of `within`. Empty if there is none. */
function structName(structs: ReadonlyMap<string, unknown>, goType: string, within: string): string {
  const [group, version] = within.split('.');
  // An alpha or beta version can use types of the stable version.
  const names = goType.includes('.') ? [goType] : [`${group}.${version}.${goType}`, `${group}.v1.${goType}`];
  return names.find((name) => structs.has(name)) ?? '';
}

function fieldText(
  structs: ReadonlyMap<string, readonly Row[]>,
  row: Row,
  within: string,
  queue: string[],
  numberMark: string,
): string {
  // An embedded field belongs to the package of its own struct.
  const home = `${packageOf(row)}.${row['struct']}`;
  const type = typeText(structs, row['goType'] ?? '', home, queue);
  const marks: string[] = numberMark === '' ? [] : [numberMark];
  if (row['pointer'] === '1') marks.push('p');
  if (row['omitempty'] === '1') marks.push('o');
  if (row['optional'] === '1') marks.push('?');
  if (row['optional'] === '0') marks.push('!');
  if (row['listType'] !== '') marks.push(`L${row['listType']}`);
  if (row['listMapKeys'] !== '') marks.push(`K${row['listMapKeys']}`);
  if (row['mapOrStructType'] !== '') marks.push(`M${row['mapOrStructType']}`);
  if (row['patchStrategy'] !== '') marks.push(`S${row['patchStrategy']}`);
  if (row['patchMergeKey'] !== '') marks.push(`k${row['patchMergeKey']}`);
  const value = row['default'] ?? '';
  if (value !== '') marks.push(`=${value}`);
  const shortType = type.replace(`@${within.split('.').slice(0, -1).join('.')}.`, '@');
  return [row['json'], shortType, ...marks].join(' ');
}

function typeText(structs: ReadonlyMap<string, readonly Row[]>, goType: string, home: string, queue: string[]): string {
  if (goType.startsWith('*')) return typeText(structs, goType.slice(1), home, queue);
  if (goType === '[]byte') return 'y';
  if (goType.startsWith('[]')) return `[]${typeText(structs, goType.slice(2), home, queue)}`;
  const map = /^map\[[\w.]+\](.*)$/.exec(goType);
  if (map !== null) return `{}${typeText(structs, map[1] as string, home, queue)}`;
  const local = goType.split('.').at(-1) as string;
  const special = specialTypes[local];
  if (special !== undefined) return special;
  const name = structName(structs, goType, home);
  // A name that the table does not have stands for a string.
  if (name === '') return 's';
  const named = structs.get(name)?.find((row) => row['json'] === '(type)');
  if (named !== undefined) return typeText(structs, named['goType'] ?? '', name, queue);
  queue.push(name);
  return `@${name}`;
}
