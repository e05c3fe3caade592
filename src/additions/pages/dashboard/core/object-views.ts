/**
 * Converts API data into the views that the dashboard shows: the list of kinds, a table of objects, the YAML of an
 * object, and the explanation of why an object is in its state.
 */

import { spentText } from '../../../../control-plane/why/spent-time.ts';
import type { Why } from '../../../../control-plane/why/why.ts';
import { textOfProgram } from '../../../../kubernetes/api/json/json-for-programs.ts';
import { readJson } from '../../../../kubernetes/api/json/json-text.ts';
import { redactSecret } from '../../../../kubernetes/api/redaction.ts';
import type { Table } from '../../../../kubernetes/api/table.ts';
import { writeYaml } from '../../../../kubernetes/api/yaml/write-yaml.ts';
import type { KindRegistry } from '../../../../kubernetes/kinds/registry.ts';
import { tableRowsMax } from './limits.ts';
import type { KindView, TableView, WhyView } from './messages.ts';
import { isRowFound } from './search.ts';

/** Returns the kinds that can be listed, each in its preferred version. */
export function kindViews(registry: KindRegistry): readonly KindView[] {
  return registry.resources
    .filter((info) => info.verbs.includes('list') && registry.preferredResource(info) === info)
    .map(({ resource, version, group, kind, isNamespaced }) => {
      return { resource: `${resource}.${version}.${group}`, kind, group, isNamespaced };
    });
}

/** Returns the first rows that match a search, in the columns that `kubectl get` shows without `-o wide`. */
export function tableView({ columnDefinitions, rows }: Table, find: string): TableView {
  const shown = columnDefinitions.flatMap(({ priority }, index) => (priority === 0 ? [index] : []));
  const found = rows
    .map(({ cells, object }) => ({
      name: object?.metadata.name ?? '',
      namespace: object?.metadata.namespace ?? '',
      cells: shown.map((index) => String(cells[index] ?? '')),
    }))
    .filter((row) => isRowFound(row, find));
  return firstRows(
    shown.map((index) => columnDefinitions[index]?.name ?? ''),
    found,
  );
}

/** Returns a table with as many of the rows as a page shows. */
export function firstRows(columns: TableView['columns'], rows: TableView['rows']): TableView {
  return { columns, rows: rows.slice(0, tableRowsMax), isCut: rows.length > tableRowsMax };
}

/** Returns an object as YAML, without `managedFields`, and without the values of a Secret. */
export function yamlView(object: { readonly metadata: object }): string {
  const metadata = Object.entries(object.metadata).filter(([field]) => field !== 'managedFields');
  return writeYaml(readJson(textOfProgram(redactSecret({ ...object, metadata: Object.fromEntries(metadata) }))));
}

export function whyView({ text, steps, spent }: Why): WhyView {
  return {
    headline: text.split('\n')[0] ?? '',
    steps: steps.map(({ afterMs, who, what, revision, because }) => ({
      after: `${(afterMs / 1_000).toFixed(3)} s`,
      who: who ?? 'unknown',
      what,
      revision: String(revision ?? ''),
      because: because.join(', '),
    })),
    spent: spent === null ? '' : spentText(spent),
  };
}
