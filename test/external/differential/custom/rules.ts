/** Generates CEL rules that fit a schema. Some of them are broken by values, and some fail when they are evaluated. */
import type { Random } from '../../../../src/base/random.ts';
import { choose } from '../built-in/options.ts';
import type { Tree } from '../request.ts';

/** Expressions by the type or the format of their subject `$`. */
const expressions: Readonly<Record<string, readonly string[]>> = {
  string: [
    "$ != 'web'",
    '$.size() > 1',
    "$.startsWith('w') || $.endsWith('b')",
    "$.matches('^[a-z]*$')",
    "$ in ['a', 'red', 'ab']",
    '$.lowerAscii() == $',
    "$.split('-').size() == 1",
    "$.substring(1) != 'eb'",
    "$.charAt(2) != 'b'",
    "$.indexOf('e') < 0",
    "$.replace('e', '').trim().size() != 2",
    "$.find('[0-9]+') == ''",
    "$.findAll('[a-z]').size() < 3",
    'int($) > 0',
    "!isQuantity($) || quantity($).isLessThan(quantity('1Mi'))",
    'sign(quantity($)) > 0',
    '!isIP($) || ip($).family() == 6',
    "cidr('10.0.0.0/8').containsIP($)",
    '!isSemver($) || semver($).major() > 1',
    "isURL('https://' + $) && url('https://' + $).getHost() != 'web'",
    '!format.dns1123Label().validate($).hasValue()',
    "'%s!'.format([$]) != 'a!'",
    "duration($) > duration('1s')",
  ],
  integer: [
    '$ > 0',
    '$ % 2 == 0',
    '10 / $ > 1',
    '$ in [1, 2]',
    'double($) < 2.5',
    "string($) != '1'",
    '[1, 2][$] > 0',
    'uint($) < 5u',
    '$ * 9223372036854775807 != 0',
  ],
  number: ['$ > 0.5', '$ < 2', 'int($) == 0', '1.0 / $ < 3.0', "string($) != '2.5'"],
  boolean: ['$', '!$', '$ ? 1 / 0 > 0 : true'],
  intOrString: ["type($) == string ? $ != 'web' : $ > 1", '$ > 1', "$ == 'web'", '$.size() > 2'],
  duration: ["$ < duration('1h')", '$.getMinutes() != 60', "string($) != '90s'"],
  'date-time': [
    "$ < timestamp('2020-03-01T00:00:00Z')",
    '$.getHours() == 3',
    "($ + duration('24h')).getDayOfWeek() != 5",
  ],
  date: ['$.getMonth() == 0', '$.getDayOfYear() < 9'],
  byte: ['$.size() > 1', "$ != b'web'", "string($) == 'a'"],
  array: [
    '$.size() < 2',
    '$.size() > 0',
    '$.all(a, $.exists_one(b, a == b))',
    '$[0] == $[1]',
    '$.all(i, a, i < 1)',
    '($ + $).size() != 2',
    '$.map(a, 1).sum() != 2',
    '$[?1].hasValue()',
  ],
  map: [
    "'a' in $",
    "$.all(key, key != 'b.c')",
    '$.size() < 2',
    "$['a'] == $['b']",
    'has($.a)',
    "$.exists(key, value, key == 'a')",
  ],
  object: ['$ == $', '[$].size() == 2'],
};
const transitions = ['self == oldSelf', 'self != oldSelf', 'oldSelf == oldSelf'];
const messageExpressions = ["'computed'", "'two\\nlines'", "' '", 'string(1 / 0)', "'%d of %s'.format([1, 'a'])"];

function subjectType(schema: Tree): string {
  if (schema['x-kubernetes-int-or-string'] === true) return 'intOrString';
  if (typeof schema.additionalProperties === 'object') return 'map';
  return schema.type === 'string' ? (schema.format ?? 'string') : schema.type;
}

/** Returns undefined if there is no expression for the schema, or if its cost has no bound. */
function expression(random: Random, schema: Tree, subject: string): string | undefined {
  const type = subjectType(schema);
  const [name, inner] = random.pick([...Object.entries<Tree>(schema.properties ?? {}), []]);
  if (type === 'object' && name !== undefined) {
    const escaped = name === 'if' ? '__if__' : name.replace('-', '__dash__');
    const field = `${subject}.${escaped}`;
    const own = expression(random, inner, field);
    return own && random.pick([own, `!has(${field}) || (${own})`, `!has(${field}) || (${own})`, `has(${field})`]);
  }
  if (type === 'array' && random.chance(0.4)) {
    const own = expression(random, schema.items, 'item');
    return own && `${subject}.${random.pick(['all', 'exists'])}(item, ${own})`;
  }
  const isBounded = type !== 'string' || schema.maxLength !== undefined || schema.enum !== undefined;
  const choices = isBounded ? expressions[type] : undefined;
  return (
    choices &&
    random
      .pick(choices)
      .replaceAll('$.', `${subject}.`)
      .replace(/\$(?!')/g, subject)
  );
}

/** `hasOld`: the values of the schema can be matched with those before an update. */
export function generateRules(random: Random, schema: Tree, hasOld: boolean): Tree[] {
  return Array.from({ length: random.pick([1, 1, 2]) }).flatMap(() => {
    const rule = expression(random, schema, 'self');
    if (rule === undefined) return [];
    const isOpen = JSON.stringify(schema).includes('preserve-unknown');
    const transition = random.chance(0.3)
      ? { rule: `!oldSelf.hasValue() ? (${rule}) : oldSelf.value() == self`, optionalOldSelf: true }
      : { rule: random.pick(transitions) };
    const fields = Object.keys(schema.properties ?? {}).map((name) => random.pick([`.${name}`, `['${name}']`]));
    const fieldPaths = subjectType(schema) === 'map' ? ["['b.c']", '.a'] : fields;
    const rest = choose(random, {
      message: [0.3, 'is not allowed', ' padded '],
      messageExpression: [0.2, ...messageExpressions],
      reason: [0.2, 'FieldValueInvalid', 'FieldValueForbidden', 'FieldValueRequired', 'FieldValueDuplicate'],
      fieldPath: [fieldPaths.length > 0 ? 0.3 : 0, ...fieldPaths],
    });
    return [{ ...(hasOld && !isOpen && random.chance(0.2) ? transition : { rule }), ...rest }];
  });
}
