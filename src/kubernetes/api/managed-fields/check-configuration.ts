/**
 * Checks the body of a server-side apply (the configuration) against its schema. Unknown fields, values of wrong types,
 * and list items with equal keys are errors. Other writes ignore some of these errors, but an applier becomes the owner
 * of all fields that it sends.
 * Models structured-merge-diff typed/validate.go.
 */
import { goType } from '../json/go-values.ts';
import { isJsonObject, type Json, type JsonObject } from '../json/json.ts';
import { fieldElement, formatPath, itemElement } from './path-element.ts';
import {
  fieldShape,
  type ListShape,
  type MapShape,
  resolveShape,
  type ScalarKind,
  type TypeShape,
} from './type-shape.ts';

const findingsMax = 100;

/** Returns one line for each error: `PATH: TEXT`. */
export function checkConfiguration(shape: TypeShape, value: Json): readonly string[] {
  const findings: string[] = [];
  check(shape, value, [], findings);
  return findings;
}

/** Joins errors into one message, in the format of structured-merge-diff. */
export function formatFindings(findings: readonly string[]): string {
  return findings.length === 1 ? (findings[0] as string) : `errors:\n${findings.map((each) => `  ${each}`).join('\n')}`;
}

function check(shape: TypeShape, value: Json, path: readonly string[], findings: string[]): void {
  // Null is valid for every type.
  if (value === null || findings.length >= findingsMax) return;
  const resolved = resolveShape(shape, value);
  switch (resolved.type) {
    case 'scalar':
      checkScalar(resolved.kind, value, path, findings);
      return;
    case 'list':
      if (Array.isArray(value)) checkItems(resolved, value, path, findings);
      else report(path, `expected list, got ${goType(value)}`, findings);
      return;
    case 'map':
      if (isJsonObject(value)) checkMembers(resolved, value, path, findings);
      else report(path, `expected map, got ${goType(value)}`, findings);
  }
}

const expectations: Readonly<Record<Exclude<ScalarKind, 'any' | 'json'>, readonly [type: string, text: string]>> = {
  string: ['string', 'expected string'],
  boolean: ['boolean', 'expected boolean'],
  numeric: ['number', 'expected numeric (int or float)'],
};

function checkScalar(kind: ScalarKind, value: Json, path: readonly string[], findings: string[]): void {
  if (kind === 'json') return;
  if (kind === 'any') {
    if (typeof value === 'object') report(path, `expected scalar, got ${goType(value)}`, findings);
    return;
  }
  const [type, text] = expectations[kind];
  const found = typeof value === 'bigint' ? 'number' : typeof value;
  if (found !== type) report(path, `${text}, got ${goType(value)}`, findings);
}

function checkItems(shape: ListShape, items: readonly Json[], path: readonly string[], findings: string[]): void {
  const seen = new Set<string>();
  for (const [index, item] of items.entries()) {
    const problem = shape.merge === 'atomic' ? undefined : itemProblem(shape, item);
    if (problem !== undefined) {
      report(path, `element ${index}: ${problem}`, findings);
      continue;
    }
    const element = shape.merge === 'atomic' ? `i:${index}` : itemElement(shape, item);
    if (seen.has(element)) report(path, `duplicate entries for key ${formatPath([element])}`, findings);
    seen.add(element);
    check(shape.item, item, [...path, element], findings);
  }
}

function itemProblem(shape: ListShape, item: Json): string | undefined {
  if (shape.merge === 'set') {
    if (item === null) return "associative list without keys has an element that's a null element";
    return typeof item === 'object'
      ? `associative list without keys has an element that's a ${Array.isArray(item) ? 'list' : 'map'} type`
      : undefined;
  }
  if (item === null) return 'associative list with keys may not have a null element';
  if (!isJsonObject(item)) return 'associative list with keys may not have non-map elements';
  // An item without one of its keys differs from every item that has it.
  if (shape.keys.length === 0 || shape.keys.some((key) => (item[key.name] ?? key.default) !== undefined))
    return undefined;
  const names = shape.keys.map(({ name }) => JSON.stringify(name)).join(' ');
  const lack = `omits all key fields [${names}] (and doesn't have default values for any key fields)`;
  return `associative list with keys has an element that ${lack}`;
}

function checkMembers(shape: MapShape, value: JsonObject, path: readonly string[], findings: string[]): void {
  for (const name of Object.keys(value)) {
    const here = [...path, fieldElement(name)];
    if (shape.field(name) === undefined && shape.others === undefined) {
      report(here, 'field not declared in schema', findings);
    } else {
      check(fieldShape(shape, name), value[name] as Json, here, findings);
    }
  }
}

function report(path: readonly string[], text: string, findings: string[]): void {
  findings.push(path.length === 0 ? text : `${formatPath(path)}: ${text}`);
}
