/** Compares the tables of two releases. */
import { structLines } from './kind-tables.ts';
import type { Row } from './rows.ts';
import type { Tables } from './tables.ts';

export interface ChangeGroup {
  readonly title: string;
  readonly changes: readonly string[];
}

/**
 * Returns the changes in the order in which they are best worked through. Groups can be empty. In each line, `+` stands
 * before what is new and `-` before what is gone. Of alpha and beta versions, which are off by default, only the kinds
 * are named.
 */
export function changesBetween(before: Tables, after: Tables): readonly ChangeGroup[] {
  const functions = functionChanges(before, after);
  const isDefault = (line: string): boolean => line.includes('/defaults.go: ');
  const isValidation = (line: string): boolean => line.includes('/validation/');
  return [
    { title: 'Kinds', changes: resourceChanges(before.resources, after.resources) },
    { title: 'Fields', changes: fieldChanges(before, after) },
    { title: 'Feature gates', changes: featureGateChanges(before.featureGates, after.featureGates) },
    { title: 'Defaults', changes: functions.filter(isDefault) },
    { title: 'Validation: functions', changes: functions.filter(isValidation) },
    { title: 'Validation: markers', changes: markerChanges(before.rules, after.rules) },
    {
      title: 'Writes: what is set, dropped or warned about',
      changes: functions.filter((line) => !isDefault(line) && !isValidation(line)),
    },
    { title: 'Columns', changes: columnChanges(before.columns, after.columns) },
  ];
}

interface Difference {
  readonly key: string;
  /** Absent if the row is new. */
  readonly old?: Row;
  /** Absent if the row is gone. */
  readonly now?: Row;
}

/** Returns the rows that are not the same in both tables, in the order of their keys. */
function differences(
  before: readonly Row[],
  after: readonly Row[],
  keyOf: (row: Row) => string,
): readonly Difference[] {
  const old = new Map(before.map((row) => [keyOf(row), row]));
  const now = new Map(after.map((row) => [keyOf(row), row]));
  return [...new Set([...old.keys(), ...now.keys()])].sort().flatMap((key) => {
    const left = old.get(key);
    const right = now.get(key);
    if (left !== undefined && right !== undefined && isSame(left, right)) return [];
    return [{ key, ...(left === undefined ? {} : { old: left }), ...(right === undefined ? {} : { now: right }) }];
  });
}

function isSame(left: Row, right: Row): boolean {
  return Object.keys({ ...left, ...right }).every((column) => (left[column] ?? '') === (right[column] ?? ''));
}

function signOf({ old, now }: Difference): string {
  return old === undefined ? '+' : now === undefined ? '-' : '';
}

/** Returns for example `verbs get -> get,list`, for each column that differs. */
function cellChanges(old: Row, now: Row, columns: readonly string[]): string {
  const shown = (cell = ''): string => (cell === '' ? 'none' : cell);
  return columns
    .filter((column) => old[column] !== now[column])
    .map((column) => `${column} ${shown(old[column])} -> ${shown(now[column])}`)
    .join(', ');
}

function isStable({ version = '' }: Row): boolean {
  return /^v\d+$/.test(version);
}

function resourceKey({ group, version, resource }: Row): string {
  return `${group}/${version} ${resource}`;
}

function resourceChanges(before: readonly Row[], after: readonly Row[]): readonly string[] {
  const columns = ['kind', 'scope', 'singular', 'shortNames', 'categories', 'verbs', 'subresources'];
  return differences(before, after, resourceKey).flatMap((difference) => {
    const { key, old, now } = difference;
    const row = now ?? old ?? {};
    if (old !== undefined && now !== undefined)
      return isStable(row) ? [`${key}: ${cellChanges(old, now, columns)}`] : [];
    return [`${signOf(difference)}${key} (${row['kind']}${isStable(row) ? '' : ', off by default'})`];
  });
}

const fieldAspects = [
  'type',
  'required',
  'default',
  'omitempty',
  'protoNumber',
  'listType',
  'listMapKeys',
  'mapOrStructType',
  'patchStrategy',
  'patchMergeKey',
];

/** Returns a line for each struct. */
function fieldChanges(before: Tables, after: Tables): readonly string[] {
  const found = differences(stableFields(before), stableFields(after), ({ struct, json }) => `${struct} ${json}`);
  return grouped(found, 'struct', (difference) => {
    const { old, now } = difference;
    const { json, type } = now ?? old ?? {};
    if (old !== undefined && now !== undefined) return `${json} (${cellChanges(old, now, fieldAspects)})`;
    const value = now?.['default'] ?? '';
    return `${signOf(difference)}${json}${now === undefined ? '' : ` ${type}`}${value === '' ? '' : ` = ${value}`}`;
  });
}

/** Returns the fields of all structs that stable versions contain, with what matters to clients and patches. */
function stableFields({ resources, fields }: Tables): readonly Row[] {
  const structs = structLines(resources.filter(isStable), fields);
  return fields.flatMap((row) => {
    const struct = `${row['package']?.replace(/^api\./, '')}.${row['struct']}`;
    if (!structs.has(struct) || row['json'] === '') return [];
    const type = row['goType'] ?? '';
    const json = row['json'] === '(inline)' ? `(${type})` : (row['json'] ?? '');
    // As in Kubernetes' OpenAPI documents, a field without a marker is required if it is always written.
    const isRequired = row['optional'] === '0' || (row['optional'] === '' && row['omitempty'] === '');
    const shared = Object.fromEntries(fieldAspects.map((aspect) => [aspect, row[aspect] ?? '']));
    return [{ ...shared, struct, json, type, required: isRequired ? 'yes' : 'no' }];
  });
}

/** Returns a line for each value that the rows have in a column, with what `textOf` says of each difference. */
function grouped(
  found: readonly Difference[],
  column: string,
  textOf: (difference: Difference) => string,
): readonly string[] {
  const groups = new Map<string, Set<string>>();
  for (const difference of found) {
    const name = (difference.now ?? difference.old)?.[column] ?? '';
    groups.set(name, (groups.get(name) ?? new Set()).add(textOf(difference)));
  }
  return [...groups].map(([name, texts]) => `${name}: ${[...texts].join(', ')}`);
}

/** Returns a line for each kind of change, those that change what a cluster does first. */
function featureGateChanges(before: readonly Row[], after: readonly Row[]): readonly string[] {
  // The states in earlier releases move with each release.
  const present = (rows: readonly Row[]): readonly Row[] => rows.map((row) => ({ ...row, earlier: '' }));
  const found = differences(present(before), present(after), ({ name = '' }) => name);
  const kinds: Readonly<Record<string, (old: Row | undefined, now: Row | undefined) => boolean>> = {
    'now on': (old, now) => old?.['default'] === 'off' && now?.['default'] === 'on',
    'now off': (old, now) => old?.['default'] === 'on' && now?.['default'] === 'off',
    'new and on': (old, now) => old === undefined && now?.['default'] === 'on',
    'new and off': (old, now) => old === undefined && now?.['default'] === 'off',
    'gone, were on': (old, now) => now === undefined && old?.['default'] === 'on',
    'gone, were off': (old, now) => now === undefined && old?.['default'] === 'off',
    'only another stage': (old, now) => old !== undefined && old['default'] === now?.['default'],
  };
  return Object.entries(kinds).flatMap(([title, isKind]) => {
    const gates = found.filter(({ old, now }) => isKind(old, now)).map(({ key }) => key);
    return gates.length === 0 ? [] : [`${title}: ${gates.join(', ')}`];
  });
}

/** Returns a line for each Go file, except for those of versions and kinds that are off by default. */
function functionChanges(before: Tables, after: Tables): readonly string[] {
  const resources = [...before.resources, ...after.resources];
  const kindsOf = (rows: readonly Row[]): readonly string[] => rows.map(({ kind = '' }) => kind.toLowerCase());
  const stable = new Set(kindsOf(resources.filter(isStable)));
  const off = new Set(kindsOf(resources).filter((kind) => !stable.has(kind)));
  const isOn = ({ place = '' }: Row): boolean =>
    place.endsWith('.go') &&
    !place.split('/').some((folder) => /^v\d+(?:alpha|beta)\d+$/.test(folder) || off.has(folder));
  const found = differences(before.rules.filter(isOn), after.rules.filter(isOn), ({ place, name }) => {
    return `${place} ${name}`;
  });
  return grouped(found, 'place', (difference) => {
    // A strategy contains the rules of a kind, which its file names already.
    const name = (difference.now ?? difference.old)?.['name']?.replace(/^\w*strategy\./i, '');
    return `${signOf(difference)}${name}`;
  });
}

function markerChanges(before: readonly Row[], after: readonly Row[]): readonly string[] {
  const markers = (rows: readonly Row[]): readonly Row[] => rows.filter(({ place = '' }) => /\.v\d+$/.test(place));
  const keyOf = ({ place = '', name }: Row): string => `${place.replace(/^api\./, '')}.${name}`;
  return differences(markers(before), markers(after), keyOf).map((difference) => {
    const { key, old, now } = difference;
    if (old !== undefined && now !== undefined) return `${key}: ${old['rule']} -> ${now['rule']}`;
    return `${signOf(difference)}${key}: ${(now ?? old)?.['rule']}`;
  });
}

function columnChanges(before: readonly Row[], after: readonly Row[]): readonly string[] {
  return differences(before, after, resourceKey).map((difference) => {
    const [had, has] = [difference.old, difference.now].map((row) => row?.['columns']?.split(' | ') ?? []);
    const added = has?.filter((column) => !had?.includes(column)).map((column) => `+${column}`) ?? [];
    const removed = had?.filter((column) => !has?.includes(column)).map((column) => `-${column}`) ?? [];
    return `${difference.key}: ${[...added, ...removed].join(', ') || 'another order'}`;
  });
}
