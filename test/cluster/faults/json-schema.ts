/**
 * Checks a value with a JSON schema. Only supports the keywords that our schemas use. Other keywords cause an error.
 */
type Schema = Readonly<Record<string, unknown>>;
type Check = (wanted: never, value: unknown, schema: Schema, root: Schema) => boolean;

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const unless = (isMeant: boolean, holds: () => boolean): boolean => !isMeant || holds();

function isOfType(value: unknown, type: string): boolean {
  if (type === 'integer') return Number.isInteger(value);
  if (type === 'array') return Array.isArray(value);
  return type === 'object' ? isObject(value) : typeof value === type;
}

const checks: Readonly<Record<string, Check>> = {
  $ref: (name: string, value, _schema, root) =>
    fits(value, (root['$defs'] as Record<string, Schema>)[name.replace('#/$defs/', '')] as Schema, root),
  type: (types: string | readonly string[], value) => [types].flat().some((type) => isOfType(value, type)),
  const: (wanted: unknown, value) => value === wanted,
  enum: (values: readonly unknown[], value) => values.includes(value),
  pattern: (pattern: string, value) =>
    unless(typeof value === 'string', () => new RegExp(pattern, 'u').test(value as string)),
  minLength: (min: number, value) => unless(typeof value === 'string', () => (value as string).length >= min),
  minimum: (min: number, value) => unless(typeof value === 'number', () => (value as number) >= min),
  exclusiveMinimum: (min: number, value) => unless(typeof value === 'number', () => (value as number) > min),
  maximum: (max: number, value) => unless(typeof value === 'number', () => (value as number) <= max),
  minItems: (min: number, value) => unless(Array.isArray(value), () => (value as unknown[]).length >= min),
  maxItems: (max: number, value) => unless(Array.isArray(value), () => (value as unknown[]).length <= max),
  items: (items: Schema, value, _schema, root) =>
    unless(Array.isArray(value), () => (value as unknown[]).every((item) => fits(item, items, root))),
  required: (names: readonly string[], value) =>
    unless(isObject(value), () => names.every((name) => name in (value as object))),
  dependentRequired: (needs: Record<string, readonly string[]>, value) =>
    unless(isObject(value), () =>
      Object.entries(needs).every(
        ([name, others]) => !(name in (value as object)) || others.every((other) => other in (value as object)),
      ),
    ),
  properties: (properties: Record<string, Schema>, value, _schema, root) =>
    unless(isObject(value), () =>
      Object.entries(value as object).every(([name, each]) => {
        const schema = properties[name];
        return schema === undefined || fits(each, schema, root);
      }),
    ),
  additionalProperties: (others: Schema | false, value, { properties = {} }, root) =>
    unless(isObject(value), () =>
      Object.entries(value as object).every(
        ([name, each]) => name in (properties as object) || (others !== false && fits(each, others, root)),
      ),
    ),
  not: (schema: Schema, value, _schema, root) => !fits(value, schema, root),
  allOf: (all: readonly Schema[], value, _schema, root) => all.every((schema) => fits(value, schema, root)),
  anyOf: (any: readonly Schema[], value, _schema, root) => any.some((schema) => fits(value, schema, root)),
  oneOf: (any: readonly Schema[], value, _schema, root) =>
    any.filter((schema) => fits(value, schema, root)).length === 1,
};

const notes: ReadonlySet<string> = new Set(['$schema', '$defs', 'title', 'description']);

export function fits(value: unknown, schema: Schema, root: Schema = schema): boolean {
  return Object.entries(schema).every(([keyword, wanted]) => {
    if (notes.has(keyword)) return true;
    const check = checks[keyword];
    if (check === undefined) throw new Error(`unknown keyword ${keyword}`);
    return check(wanted as never, value, schema, root);
  });
}
