/**
 * Selects devices for Dynamic Resource Allocation with a CEL expression such as
 * `device.attributes["gpu.example.com"].model == "a"`. If a device has nothing in a domain, the domain is an empty map,
 * so that the expression does not fail.
 * Models k8s.io/dynamic-resource-allocation/cel/compile.go.
 */

import type { Variables } from '../../api/cel/check.ts';
import { type CelProgram, compileExpression, type ExpressionAge } from '../../api/cel/compile.ts';
import { quantityValue } from '../../api/cel/quantities.ts';
import { bool, dyn, formatType, mapOf, objectOf, type StaticType, simpleType, string } from '../../api/cel/types.ts';
import { type CelValue, EvaluationError } from '../../api/cel/values.ts';
import { versionValue } from '../../api/cel/versions.ts';
import type { Device, DeviceAttribute } from './types.ts';

/**
 * The maximum cost of a selector for one device. It limits the estimate when the expression is validated, and the
 * actual cost when it is evaluated.
 */
export const selectorCostMax = 1_000_000;

/** The maximum number of attributes and capacities of one device. They can be in one domain or in different ones. */
const entriesMax = 32;
const identifier: StaticType = { ...string, sizeMax: 32 };
const domain: StaticType = { ...string, sizeMax: 63 };
const attributes: StaticType = {
  ...mapOf(identifier, { ...dyn, sizeMax: 64 }),
  sizeMax: entriesMax,
  hasSizedFields: true,
};
const capacities: StaticType = { ...mapOf(identifier, simpleType('kubernetes.Quantity')), sizeMax: entriesMax };
const deviceType = objectOf(
  new Map([
    ['driver', domain],
    ['attributes', { ...mapOf(domain, attributes), sizeMax: entriesMax }],
    ['capacity', { ...mapOf(domain, capacities), sizeMax: entriesMax }],
    ['allowMultipleAllocations', { ...bool, sizeMax: 1 }],
  ]),
);
const variables: Variables = new Map([['device', deviceType]]);

export type CompiledSelector =
  { readonly type: 'program'; readonly program: CelProgram } | { readonly type: 'malformed'; readonly message: string };

export type DeviceVerdict =
  | { readonly type: 'chosen' }
  | { readonly type: 'passedOver' }
  /** The expression failed for this device. */
  | { readonly type: 'failed'; readonly message: string };

export function compileSelector(text: string, age: ExpressionAge = 'new'): CompiledSelector {
  const compiled = compileExpression(text, variables, age);
  if (compiled.type === 'malformed') return { type: 'malformed', message: `compilation failed: ${compiled.message}` };
  const { name } = compiled.result;
  if (name === 'bool' || name === 'dyn') return compiled;
  const message = `must evaluate to bool or the unknown type, not ${formatType(compiled.result)}`;
  return { type: 'malformed', message };
}

/** Returns the maximum cost of a selector for one device. */
export function selectorCost(program: CelProgram): number {
  return program.costMax(deviceType);
}

export function judgeDevice(program: CelProgram, driver: string, device: Device): DeviceVerdict {
  let value: CelValue;
  try {
    value = valueOfDevice(driver, device);
  } catch (error: unknown) {
    if (error instanceof EvaluationError) return { type: 'failed', message: error.message };
    throw error;
  }
  const outcome = program.evaluate({ device: value }, { units: selectorCostMax });
  if (outcome.type !== 'value') return { type: 'failed', message: outcome.message };
  if (typeof outcome.value !== 'boolean') return { type: 'failed', message: 'the result is no truth value' };
  return { type: outcome.value ? 'chosen' : 'passedOver' };
}

/** Splits the name of an attribute or a capacity into its domain and name. */
export function splitName(name: string, driver: string): readonly [domain: string, name: string] {
  const slash = name.indexOf('/');
  return slash < 0 ? [driver, name] : [name.slice(0, slash), name.slice(slash + 1)];
}

const nothing: ReadonlyMap<CelValue, CelValue> = new Map();

/** The attributes or capacities of a device by domain. A missing domain is an empty map. */
class Domains extends Map<CelValue, CelValue> {
  override get(domain: CelValue): CelValue {
    return super.get(domain) ?? nothing;
  }
}

function valueOfDevice(driver: string, device: Device): CelValue {
  return new Map<CelValue, CelValue>([
    ['driver', driver],
    ['attributes', byDomain(device.attributes ?? {}, driver, valueOfAttribute)],
    ['capacity', byDomain(device.capacity ?? {}, driver, ({ value }) => quantityValue(value))],
    ['allowMultipleAllocations', device.allowMultipleAllocations ?? false],
  ]);
}

function byDomain<T>(named: Readonly<Record<string, T>>, driver: string, valueOf: (item: T) => CelValue): CelValue {
  const domains = new Map<string, Map<CelValue, CelValue>>();
  for (const [qualified, item] of Object.entries(named)) {
    const [domain, name] = splitName(qualified, driver);
    const known = domains.get(domain) ?? new Map<CelValue, CelValue>();
    domains.set(domain, known.set(name, valueOf(item)));
  }
  return new Domains(domains);
}

function valueOfAttribute({ int, bool: truth, string: text, version }: DeviceAttribute): CelValue {
  if (int !== undefined) return BigInt(int);
  if (truth !== undefined) return truth;
  if (text !== undefined) return text;
  if (version !== undefined) return versionValue(version);
  throw new EvaluationError('unsupported attribute value');
}
