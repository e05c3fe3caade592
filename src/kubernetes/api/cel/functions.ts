/**
 * The registry of all CEL functions, in which the type checker and the interpreter look up overloads. It combines the
 * standard functions with the libraries that Kubernetes adds (apiserver pkg/cel/environment/base.go).
 */
import { addressFunctions } from './addresses.ts';
import { authorizerFunctions } from './authorizer.ts';
import { formatFunctions } from './formats.ts';
import type { Run } from './function-table.ts';
import { listFunctions } from './lists.ts';
import { patchFunctions } from './objects.ts';
import { quantityFunctions } from './quantities.ts';
import { standardFunctions } from './standard.ts';
import { stringFunctions } from './strings.ts';
import { timeFunctions } from './times.ts';
import { parseSignature, type Signature, type StaticType } from './types.ts';
import { urlFunctions } from './urls.ts';
import { type CelValue, typeName } from './values.ts';
import { versionFunctions } from './versions.ts';

export interface Overload extends Signature {
  readonly accepts: (values: readonly CelValue[]) => boolean;
  readonly run: (...values: CelValue[]) => CelValue;
}

const none: readonly Overload[] = [];
const libraries = [
  standardFunctions,
  timeFunctions,
  stringFunctions,
  listFunctions,
  quantityFunctions,
  addressFunctions,
  urlFunctions,
  versionFunctions,
  formatFunctions,
  authorizerFunctions,
  patchFunctions,
];
let known: ReadonlyMap<string, readonly Overload[]> | undefined;

/** Returns the overloads of a member function or of a global function. */
export function overloadsOf(name: string, isMember: boolean): readonly Overload[] {
  // Created when it is first needed, because most schemas have no rules.
  known ??= overloadsByName();
  return known.get(isMember ? `.${name}` : name) ?? none;
}

/** Returns the names of all functions. Names of member functions begin with a dot. */
export function functionNames(): readonly string[] {
  known ??= overloadsByName();
  return [...known.keys()];
}

function overloadsByName(): ReadonlyMap<string, readonly Overload[]> {
  const found = new Map<string, Overload[]>();
  for (const library of libraries) {
    for (const [name, entries] of Object.entries(library)) {
      for (const [text, run] of entries) {
        const overload = overloadOf(text, run);
        const key = overload.isMember ? `.${name}` : name;
        found.set(key, [...(found.get(key) ?? []), overload]);
      }
    }
  }
  return found;
}

function overloadOf(text: string, run: Run): Overload {
  const signature = parseSignature(text);
  const { parameters } = signature;
  return {
    ...signature,
    accepts: (values) =>
      values.length === parameters.length && parameters.every((type, index) => isOf(type, values[index] as CelValue)),
    run: run as Overload['run'],
  };
}

/**
 * Checks only the outer type of a value. The types inside of it were checked when the expression was compiled, or the
 * function checks them.
 */
function isOf({ name }: StaticType, value: CelValue): boolean {
  return name === 'dyn' || /^[A-Z]$/.test(name) || name === typeName(value);
}
