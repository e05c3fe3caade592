/**
 * The static types of CEL expressions, and the signatures of functions. `dyn` is compatible with every type. A capital
 * letter in a signature is a type parameter.
 */

export interface StaticType {
  readonly name: string;
  /** The type of a list's items, the types of a map's keys and values, or the type of an optional's value. */
  readonly inner: readonly StaticType[];
  /** The fields of an object. */
  readonly fields?: ReadonlyMap<string, StaticType>;
  /** The maximum size that the schema allows, in characters, bytes, items or entries. */
  readonly sizeMax?: number;
  /** For a map: the size of its values is also known if a value is accessed like a field. */
  readonly hasSizedFields?: boolean;
}

export interface Signature {
  readonly isMember: boolean;
  /** For a member function, the first parameter is the receiver. */
  readonly parameters: readonly StaticType[];
  readonly result: StaticType;
}

export const dyn: StaticType = { name: 'dyn', inner: [] };
/** The type of the items in an empty list. It is compatible with the items of any other list. */
export const undetermined: StaticType = { name: 'dyn', inner: [] };
export const bool = simpleType('bool');
export const int = simpleType('int');
export const string = simpleType('string');

export function simpleType(name: string): StaticType {
  return { name, inner: [] };
}

export function listOf(item: StaticType): StaticType {
  return { name: 'list', inner: [item] };
}

export function mapOf(key: StaticType, value: StaticType): StaticType {
  return { name: 'map', inner: [key, value] };
}

export function optionalOf(value: StaticType): StaticType {
  return { name: 'optional_type', inner: [value] };
}

export function objectOf(fields: ReadonlyMap<string, StaticType>): StaticType {
  return { name: 'object', inner: [], fields };
}

/**
 * Returns the type of a variable that is a type name, for example `Object`. `made` is the type of the objects that it
 * creates.
 */
export function typeOf(made: StaticType): StaticType {
  return { name: 'type', inner: [made] };
}

/** Parses `string.(int, list<A>) bool`, or `(string) bool` for a global function. */
export function parseSignature(text: string): Signature {
  const words = text.match(/[\w.]*\w|[(),<>]|\./g) ?? [];
  let index = 0;
  const next = (): string => {
    index += 1;
    return words[index - 1] ?? '';
  };
  const type = (): StaticType => {
    const name = next();
    const inner: StaticType[] = [];
    if (words[index] !== '<') return { name, inner };
    while (next() !== '>') inner.push(type());
    return { name, inner };
  };
  const parameters: StaticType[] = [];
  const isMember = words[index] !== '(';
  if (isMember) {
    parameters.push(type());
    next();
  }
  next();
  while (words[index] !== ')') {
    if (words[index] === ',') next();
    parameters.push(type());
  }
  next();
  return { isMember, parameters, result: type() };
}

type Bindings = Map<string, StaticType>;

/** Returns the type of a call's result, or undefined if the arguments do not match. */
export function resultOf({ parameters, result }: Signature, args: readonly StaticType[]): StaticType | undefined {
  if (args.length !== parameters.length) return undefined;
  const bindings: Bindings = new Map();
  return parameters.every((parameter, index) => fits(parameter, args[index] as StaticType, bindings))
    ? bound(result, bindings)
    : undefined;
}

function fits(parameter: StaticType, actual: StaticType, bindings: Bindings): boolean {
  if (/^[A-Z]$/.test(parameter.name)) {
    const before = bindings.get(parameter.name);
    const joined = before === undefined ? actual : joinedType(before, actual);
    if (joined !== undefined) bindings.set(parameter.name, joined);
    return joined !== undefined;
  }
  if (parameter.name === 'dyn' || actual.name === 'dyn') return true;
  if (parameter.name !== actual.name) return false;
  return parameter.inner.every((inner, index) => fits(inner, actual.inner[index] ?? dyn, bindings));
}

function bound(type: StaticType, bindings: Bindings): StaticType {
  if (/^[A-Z]$/.test(type.name)) return bindings.get(type.name) ?? dyn;
  return type.inner.length === 0 ? type : { ...type, inner: type.inner.map((inner) => bound(inner, bindings)) };
}

/** Returns a type that is compatible with both, or undefined if there is none. */
export function joinedType(left: StaticType, right: StaticType): StaticType | undefined {
  if (left === right || right === undetermined) return left;
  if (left === undetermined) return right;
  if (left.name === 'dyn' || right.name === 'dyn') return dyn;
  // Objects, times and similar values can be null.
  if (left.name === 'null_type' && !isPrimitive(right)) return right;
  if (right.name === 'null_type' && !isPrimitive(left)) return left;
  if (left.name !== right.name) return undefined;
  const inner = left.inner.map((each, index) => joinedType(each, right.inner[index] ?? dyn));
  return inner.includes(undefined) ? undefined : { ...left, inner: inner as StaticType[] };
}

function isPrimitive({ name }: StaticType): boolean {
  return ['bool', 'int', 'uint', 'double', 'string', 'bytes'].includes(name);
}

/** Formats a type for messages: `list(int)`. */
export function formatType({ name, inner }: StaticType): string {
  if (name === 'google.protobuf.Duration') return 'duration';
  if (name === 'google.protobuf.Timestamp') return 'timestamp';
  return inner.length === 0 ? name : `${name}(${inner.map(formatType).join(', ')})`;
}
