/**
 * The type checker for CEL (Common Expression Language). Before an expression is evaluated, it finds unknown names,
 * fields and functions, and operands of wrong types.
 * Models google/cel-go checker/checker.go.
 */
import { wrongLiteral } from './check-literals.ts';
import { callOf } from './evaluate.ts';
import { type Macro, macroOf, variablesOf } from './macros.ts';
import { CompileError, invocationOf, type Node, type ObjectNode, sidesOf } from './syntax.ts';
import {
  bool,
  dyn,
  formatType,
  int,
  joinedType,
  listOf,
  mapOf,
  optionalOf,
  parseSignature,
  resultOf,
  type Signature,
  type StaticType,
  simpleType,
  undetermined,
} from './types.ts';
import { type CelValue, typeName, typeNames } from './values.ts';

export type Variables = ReadonlyMap<string, StaticType>;

const numbers = ['int', 'uint', 'double'];
const reckoned = ['int', 'uint', 'double'].map((type) => `(${type}, ${type}) ${type}`);
const duration = 'google.protobuf.Duration';
const timestamp = 'google.protobuf.Timestamp';
const ordered = [
  ...numbers.flatMap((left) => numbers.map((right) => `(${left}, ${right}) bool`)),
  ...['bool', 'string', 'bytes', duration, timestamp].map((type) => `(${type}, ${type}) bool`),
];

const operatorSignatures: Readonly<Record<string, readonly Signature[]>> = Object.fromEntries(
  Object.entries({
    '==': ['(A, A) bool'],
    '!=': ['(A, A) bool'],
    ...Object.fromEntries(['<', '<=', '>', '>='].map((name) => [name, ordered])),
    in: ['(A, list<A>) bool', '(A, map<A, B>) bool'],
    '!_': ['(bool) bool'],
    '-_': ['(int) int', '(double) double'],
    '+': [
      ...reckoned,
      ...['string', 'bytes', 'list<A>', duration].map((type) => `(${type}, ${type}) ${type}`),
      `(${timestamp}, ${duration}) ${timestamp}`,
      `(${duration}, ${timestamp}) ${timestamp}`,
    ],
    '-': [
      ...reckoned,
      `(${duration}, ${duration}) ${duration}`,
      `(${timestamp}, ${timestamp}) ${duration}`,
      `(${timestamp}, ${duration}) ${timestamp}`,
    ],
    '*': reckoned,
    '/': reckoned,
    '%': reckoned.slice(0, 2),
    '&&': ['(bool, bool) bool'],
    '||': ['(bool, bool) bool'],
    '?:': ['(bool, A, A) A'],
  }).map(([name, texts]) => [name, texts.map(parseSignature)]),
);

/** The types that checkedType has found, for later steps. */
const foundTypes = new WeakMap<Node, StaticType>();

/** Returns the type that checkedType has found for a part of an expression. */
export function typeOfNode(node: Node): StaticType {
  return foundTypes.get(node) ?? dyn;
}

/** Returns the type of an expression. Throws CompileError. */
export function checkedType(node: Node, variables: Variables): StaticType {
  const type = typeOf(node, variables);
  foundTypes.set(node, type);
  return type;
}

function typeOf(node: Node, variables: Variables): StaticType {
  switch (node.op) {
    case 'value':
      return simpleType(typeName(node.args as CelValue));
    case 'id':
      return (
        variables.get(node.args as string) ??
        (typeNames.has(node.args as string) ? simpleType('type') : undefined) ??
        fail(node, `undeclared reference to '${node.args as string}' (in container '')`)
      );
    case 'type':
      return simpleType('type');
    case '.':
    case '.?':
      return fieldType(node, variables);
    case '[]':
    case '[?]':
      return itemType(node, variables);
    case 'list':
      return listOf(commonType(node.args as readonly Node[], variables));
    case 'map': {
      const entries = node.args as readonly (readonly [Node, Node])[];
      const keys = entries.map(([key]) => (key.op === '?_' ? (key.args as Node) : key));
      const values = entries.map(([key, value]) => (key.op === '?_' ? { ...value, op: '?_', args: value } : value));
      return mapOf(commonType(keys, variables), commonType(values, variables));
    }
    case 'object':
      return madeType(node, variables);
    case 'call':
    case 'rcall': {
      const macro = macroOf(node);
      return macro === undefined ? callType(node, variables) : macroType(node, macro, variables);
    }
    default: {
      const args = (Array.isArray(node.args) ? node.args : [node.args]) as readonly Node[];
      const name =
        args.length === 1
          ? node.op.replace(/^(.)_$/, '$1_')
          : args.length === 3
            ? '_?_:_'
            : node.op === 'in'
              ? '@in'
              : `_${node.op}_`;
      return applied(
        node,
        name,
        operatorSignatures[node.op] ?? [],
        args.map((arg) => checkedType(arg, variables)),
      );
    }
  }
}

/**
 * Returns the type of an object literal such as `Object{...}`. The first part of its type name must be declared as a
 * variable. If the declaration has no fields, the object can have any fields.
 */
function madeType(node: Node, variables: Variables): StaticType {
  const { type, fields } = node.args as ObjectNode;
  const root = type.split('.')[0] as string;
  const declared = variables.get(root);
  const known = declared?.inner[0];
  if (known === undefined || (known.fields !== undefined && root !== type)) {
    fail(node, `undeclared reference to '${type}' (in container '')`);
  }
  for (const [name, value] of fields) {
    const own = elementType(value, variables);
    const wanted = known.fields === undefined ? dyn : known.fields.get(name);
    if (wanted === undefined) fail(value, `undefined field '${name}'`);
    if (wanted.name !== 'dyn' && own.name !== 'dyn' && wanted.name !== own.name) {
      fail(
        value,
        `expected type of field '${name}' is '${formatType(wanted)}' but provided type is '${formatType(own)}'`,
      );
    }
  }
  return simpleType(type);
}

/** Returns the type of a field selection such as `a.b`. Errors are reported at the node `place`. */
function fieldType(node: Node, variables: Variables, place = node): StaticType {
  const [target, name] = node.args as readonly [Node, string];
  const owner = checkedType(target, variables);
  const isOptional = node.op === '.?' || owner.name === 'optional_type';
  const found = memberType(owner.name === 'optional_type' ? (owner.inner[0] ?? dyn) : owner, name);
  if (found === undefined) fail(place, `undefined field '${name}'`);
  if (found === null) fail(place, `type '${formatType(owner)}' does not support field selection`);
  return isOptional ? optionalOf(found) : found;
}

/** Returns undefined for an unknown field, and null if the type has no fields at all. */
function memberType(owner: StaticType, name: string): StaticType | undefined | null {
  if (owner.fields !== undefined) return owner.fields.get(name);
  if (owner.name === 'dyn') return dyn;
  return owner.name === 'map' ? (owner.inner[1] ?? dyn) : null;
}

function itemType(node: Node, variables: Variables): StaticType {
  const [target, key] = sidesOf(node);
  const owner = checkedType(target, variables);
  const index = checkedType(key, variables);
  const isOptional = node.op === '[?]' || owner.name === 'optional_type';
  const list = owner.name === 'optional_type' ? (owner.inner[0] ?? dyn) : owner;
  const signatures = ['(list<A>, int) A', '(map<A, B>, A) B'].map(parseSignature);
  const found =
    list.name === 'dyn' ? dyn : applied(node, node.op === '[?]' ? '_[?_]' : '_[_]', signatures, [list, index]);
  return isOptional ? optionalOf(found) : found;
}

function commonType(items: readonly Node[], variables: Variables): StaticType {
  let common: StaticType | undefined;
  for (const item of items) {
    const own = elementType(item, variables);
    const joined = common === undefined ? own : joinedType(common, own);
    if (joined === undefined)
      fail(item, `expected type '${formatType(common as StaticType)}' but found '${formatType(own)}'`);
    common = joined;
  }
  return common ?? undetermined;
}

/** Returns the type of an element. For an optional element, this is the type of its value. */
function elementType(node: Node, variables: Variables): StaticType {
  if (node.op !== '?_') return checkedType(node, variables);
  const type = checkedType(node.args as Node, variables);
  if (type.name === 'dyn') return dyn;
  return type.name === 'optional_type'
    ? (type.inner[0] ?? dyn)
    : fail(node, `expected type 'optional_type' but found '${formatType(type)}'`);
}

function callType(node: Node, variables: Variables): StaticType {
  const { name, receiver } = invocationOf(node);
  const { overloads, args } = callOf(node);
  if (overloads.length === 0) {
    if (receiver !== undefined) checkedType(receiver, variables);
    fail(node, `undeclared reference to '${name}' (in container '')`);
  }
  const wrong = wrongLiteral(node);
  if (wrong !== undefined) fail(wrong, `invalid ${name} argument`);
  const types = args.map((arg) => (name === 'format' ? mixedType(arg, variables) : checkedType(arg, variables)));
  return applied(node, name, overloads, types, receiver !== undefined && overloads[0]?.isMember === true);
}

/** Returns the type of a list whose items can have different types, such as the arguments of `format`. */
function mixedType(node: Node, variables: Variables): StaticType {
  if (node.op !== 'list') return checkedType(node, variables);
  for (const item of node.args as readonly Node[]) elementType(item, variables);
  return listOf(dyn);
}

/**
 * Returns the type of a call. If the types of arguments are unknown, several overloads with different results can
 * match.
 */
function applied(
  node: Node,
  name: string,
  signatures: readonly Signature[],
  args: readonly StaticType[],
  isMember = false,
): StaticType {
  const results = signatures.map((signature) => resultOf(signature, args)).filter((result) => result !== undefined);
  const [first, ...others] = results;
  if (first !== undefined) return others.every((other) => formatType(other) === formatType(first)) ? first : dyn;
  const shown = args.map(formatType);
  const applicant = isMember ? `${shown[0]}.(${shown.slice(1).join(', ')})` : `(${shown.join(', ')})`;
  return fail(node, `found no matching overload for '${name}' applied to '${applicant}'`);
}

function macroType(node: Node, macro: Macro, variables: Variables): StaticType {
  const { receiver, args } = invocationOf(node);
  const names = variablesOf(macro, node);
  if (names === undefined) fail(node, 'argument must be a simple name');
  if (macro.kind === 'has') {
    const [field] = args as readonly [Node];
    if (field.op !== '.') fail(field, 'invalid argument to has() macro');
    foundTypes.set(field, fieldType(field, variables, node));
    return bool;
  }
  if (macro.kind === 'bind') {
    const inner = new Map(variables).set(names[0] as string, checkedType(args[1] as Node, variables));
    return checkedType(args[2] as Node, inner);
  }
  const target = checkedType(receiver as Node, variables);
  if (macro.kind === 'optional') {
    const inner = new Map(variables).set(names[0] as string, target.inner[0] ?? dyn);
    const result = checkedType(args[1] as Node, inner);
    return macro.name === 'optMap' ? optionalOf(result) : result;
  }
  const inner = new Map(variables);
  const types = rangeTypes(receiver as Node, target, macro.variables);
  for (const [index, name] of names.entries()) inner.set(name, types[index] as StaticType);
  return loopType(macro, args.slice(macro.variables), target, inner);
}

function rangeTypes(node: Node, target: StaticType, variables: number): readonly StaticType[] {
  const [first = dyn, second = dyn] = target.inner;
  if (target.name === 'list') return variables === 1 ? [first] : [int, first];
  if (target.name === 'map') return [first, second];
  if (target.name === 'dyn') return [dyn, dyn];
  const shown = formatType(target);
  return fail(node, `expression of type '${shown}' cannot be range of a comprehension (must be list, map, or dynamic)`);
}

function loopType(
  { name, variables }: Macro,
  bodies: readonly Node[],
  target: StaticType,
  inner: Variables,
): StaticType {
  const isTest = ['all', 'exists', 'exists_one', 'existsOne', 'filter'].includes(name);
  const types = bodies.map((body, index) => {
    const type = checkedType(body, inner);
    const isCondition = isTest || index < bodies.length - 1;
    if (isCondition && type.name !== 'bool' && type.name !== 'dyn') {
      fail(body, `expected type 'bool' but found '${formatType(type)}'`);
    }
    return type;
  });
  const result = types.at(-1) ?? dyn;
  if (name === 'filter') return target.name === 'map' ? listOf(target.inner[0] ?? dyn) : target;
  if (isTest) return bool;
  if (name === 'sortBy') return target;
  if (name === 'transformMapEntry') return result;
  if (name !== 'transformMap') return listOf(result);
  return mapOf(
    target.name === 'map' && variables === 2 ? (target.inner[0] ?? dyn) : target.name === 'list' ? int : dyn,
    result,
  );
}

/** Throws a CompileError that points to the node. */
function fail(node: Node, message: string): never {
  throw new CompileError(message, node.pos);
}
