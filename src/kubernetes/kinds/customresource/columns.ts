/**
 * Tables of custom resources. The columns are the name and those of the CustomResourceDefinition, or the age if it
 * defines none.
 * Models apiextensions-apiserver pkg/registry/customresource/tableconvertor.
 */

import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp } from '../../../base/time.ts';
import { ageSince } from '../../api/human-duration.ts';
import { sortedJson } from '../../api/json/json.ts';
import { findFirst, type JsonPath, parseJsonPath } from '../../api/json/json-path.ts';
import { type AnyObject, type ListMeta, nameOf } from '../../api/object-meta.ts';
import { treeOf } from '../../api/object-tree.ts';
import type { IncludeObject } from '../../api/request.ts';
import { partialMetadata, type Table, type TableCell, type TableColumnDefinition } from '../../api/table.ts';
import { ageDescription, nameDescription } from '../columns/table.ts';
import type { PrinterColumn } from '../customresourcedefinition/types.ts';

interface Column {
  readonly definition: TableColumnDefinition;
  /** Undefined if the path cannot be read. */
  readonly path: JsonPath | undefined;
}

const ageColumn: PrinterColumn = {
  name: 'Age',
  type: 'date',
  description: ageDescription(),
  jsonPath: '.metadata.creationTimestamp',
};

export class CustomColumns {
  readonly #columns: readonly Column[];

  /** Without columns, only the age is shown. */
  constructor(columns: readonly PrinterColumn[] | undefined) {
    const shown = columns === undefined || columns.length === 0 ? [ageColumn] : columns;
    this.#columns = shown.map(({ name, type, format = '', description = '', priority = 0, jsonPath }) => ({
      definition: {
        name,
        type: type as TableColumnDefinition['type'],
        format,
        description: description === '' ? fallbackDescription(jsonPath) : description,
        priority,
      },
      path: parseJsonPath(jsonPath),
    }));
  }

  /** Returns the table for a list or for a single object. Ages are relative to `wallMs`. */
  table(objects: readonly AnyObject[], metadata: ListMeta, include: IncludeObject, wallMs: WallMs): Table {
    const nameColumn: TableColumnDefinition = {
      name: 'Name',
      type: 'string',
      format: 'name',
      description: nameDescription(),
      priority: 0,
    };
    return {
      kind: 'Table',
      apiVersion: 'meta.k8s.io/v1',
      metadata,
      columnDefinitions: [nameColumn, ...this.#columns.map(({ definition }) => definition)],
      rows: objects.map((object) => {
        const cells = [nameOf(object), ...this.#columns.map((column) => cellOf(column, object, wallMs))];
        if (include === 'None') return { cells };
        return { cells, object: include === 'Object' ? object : partialMetadata(object) };
      }),
    };
  }
}

function fallbackDescription(jsonPath: string): string {
  return `Custom resource definition column (in JSONPath format): ${jsonPath}`;
}

function cellOf({ definition, path }: Column, object: AnyObject, wallMs: WallMs): TableCell {
  const value = path === undefined ? undefined : findFirst(path, treeOf(object));
  if (value === undefined) return null;
  if (value === null) return definition.type === 'string' ? '<no value>' : null;
  switch (definition.type) {
    case 'integer':
      if (typeof value === 'bigint') return value;
      return typeof value === 'number' ? Math.trunc(value) : null;
    case 'number':
      return typeof value === 'number' || typeof value === 'bigint' ? value : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'date':
      if (typeof value !== 'string') return null;
      return parseTimestamp(value) === undefined ? '<invalid>' : ageSince(value, wallMs);
    case 'string':
      return typeof value === 'string' ? value : sortedJson(value);
  }
}
