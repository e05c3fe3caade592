/** Schemas of scalars, each with values that it accepts and values that it refuses. */
import type { Tree } from '../request.ts';

export interface Scalar {
  readonly schema: Tree;
  readonly good: readonly Tree[];
  readonly bad: readonly Tree[];
}

const scalar = (schema: Tree, good: readonly Tree[], bad: readonly Tree[] = []): Scalar => ({ schema, good, bad });
const text = (checks: Tree, good: readonly string[], bad: readonly string[]): Scalar =>
  scalar({ type: 'string', ...checks }, good, bad);
const intOrString = { 'x-kubernetes-int-or-string': true };
const bothTypes = [{ type: 'integer' }, { type: 'string' }];

/** Rules can use these. */
export const plainScalars: readonly Scalar[] = [
  text({ maxLength: 8 }, ['a', 'b', 'web', 'Web-1', '', 'äö', '10Mi', '1.2.3', '10.1.0.1'], ['much too long']),
  text({ minLength: 2, maxLength: 4, pattern: '^[a-z]+$' }, ['ab', 'web'], ['A', 'AB', 'abcde', '']),
  text({ enum: ['red', 'blue'] }, ['red', 'blue'], ['green', '']),
  scalar({ type: 'integer' }, [0, 1, 2, 7, -3], [1.5]),
  scalar({ type: 'integer', format: 'int32', minimum: 0, maximum: 10 }, [0, 1, 5, 10], [-1, 11, 2 ** 31, 0.5]),
  scalar({ type: 'number' }, [0, 1, 2.5, -0.25]),
  scalar({ type: 'boolean' }, [true, false]),
  scalar({ ...intOrString, maxLength: 5 }, [1, 80, 'web', '50%'], [1.5, 'too long']),
  text({ format: 'duration' }, ['1h', '90s', '1h30m', '0'], ['soon', '', '12']),
  text({ format: 'date-time' }, ['2020-01-02T03:04:05Z', '2020-06-01T00:00:00.5+02:00'], ['2020-01-02', 'now']),
  text({ format: 'date' }, ['2020-01-02', '2020-02-29'], ['2020-02-30', '2020-1-2']),
  text({ format: 'byte', maxLength: 12 }, ['YQ==', 'd2Vi'], ['YQ', '', '!!!!']),
];

/** The first value of each format is valid. The others lie on both sides of its border. */
const formats: Readonly<Record<string, readonly string[]>> = {
  bsonobjectid: ['507f1f77bcf86cd799439011', '507f', '507F1F77BCF86CD79943901G'],
  cidr: ['10.1.0.0/16', '10.1.0.1/33', '::1/128', '010.1.0.0/8', '10.1.0.0', '10.1.0.0/08', '/8'],
  creditcard: ['4111 1111 1111 1111', '4111111111111112', '378282246310005', '1234'],
  datetime: [
    '2020-01-02T03:04:05Z',
    '2020-01-02t03:04:05z',
    '2020-01-02 03:04:05Z',
    '2020-01-02T24:00:00Z',
    '2020-01-02T03:04:05',
  ],
  duration: ['1h', '5 days', '1.5h', '-1s', '3 Weeks', '1x', 'in 2 min', '1y', 'h'],
  email: ['a@b.c', 'a@b', 'Ann <a@b.c>', 'a', '@b', 'a@', 'a b@c', 'a..b@c', '"a b"@c', 'a@b@c'],
  hexcolor: ['#fff', 'ABCDEF', '#ffff', 'red'],
  hostname: [
    'a.example',
    'web',
    'my-web',
    'a-b',
    'a.b',
    'a.example.',
    '-a.example',
    'a_b.example',
    '1.2.3.4',
    'ä.example',
    '',
  ],
  ip: ['anything', ''],
  ipv4: ['10.1.0.1', '10.1.0', '256.0.0.1', '010.1.0.1', '::1', '::ffff:10.1.0.1'],
  ipv6: ['::1', '10.1.0.1', 'fe80::1%eth0', '::ffff:10.1.0.1', '1:2:3:4:5:6:7', '2001:DB8::'],
  isbn: ['0321751043', '978-0321751041', '0321751044', '123'],
  isbn10: ['0321751043', '080442957X', '978-0321751041'],
  isbn13: ['978-0321751041', '9780321751042', '0321751043'],
  mac: [
    '00:1a:2b:3c:4d:5e',
    '00-1A-2B-3C-4D-5E',
    '001a.2b3c.4d5e',
    '00:1a:2b:3c:4d',
    '00:1a-2b:3c:4d:5e',
    '00:1a:2b:3c:4d:5e:6f:70',
  ],
  password: ['secret', ''],
  rgbcolor: ['rgb(0, 128,255)', 'rgb(0,0,256)', 'rgb(01,0,0)', 'rgb(0,0)'],
  ssn: ['123-45-6789', '123456789', '123 45 6789'],
  uri: [
    'https://a.example/b?c#d',
    '/path',
    'path',
    'mailto:a@b',
    'http://a b',
    'http://a/b c',
    '//a',
    'http://a:x',
    '/%zz',
    '',
    'a:',
  ],
  uuid: ['123e4567e89b12d3a456426614174000', '123E4567E89B12D3A456426614174000', '123e4567'],
  uuid4: ['123e4567e89b42d3a456426614174000', '123e4567e89b42d31456426614174000', '123e4567e89b12d3a456426614174000'],
};

export const otherScalars: readonly Scalar[] = [
  ...Object.entries(formats).map(([format, [first = '', ...rest]]) => text({ format }, [first], rest)),
  text({ maxLength: 1 }, ['', 'ä', '😀'], ['ab']),
  text({ pattern: '(?i)^\\pL+\\d*$' }, ['a', 'Ä1'], ['1', 'a\n']),
  text({ anyOf: [{ format: 'ipv4' }, { format: 'ipv6' }] }, ['::1', '10.1.0.1'], ['web']),
  text({ oneOf: [{ pattern: '^a' }, { minLength: 3 }] }, ['a', 'web'], ['abc', 'b']),
  text({ allOf: [{ pattern: '^a' }, { maxLength: 2 }], not: { enum: ['aa'] } }, ['a', 'ab'], ['aa', 'abc', 'web']),
  scalar({ type: 'integer', format: 'int64', multipleOf: 5 }, [0, 5, -10], [3, 2.5]),
  scalar({ type: 'integer', minimum: 0, exclusiveMinimum: true, maximum: 5, exclusiveMaximum: true }, [1, 4], [0, 5]),
  scalar({ type: 'integer', enum: [1, 2] }, [1, 2], [3]),
  scalar({ type: 'integer', format: 'uint8', maximum: 2.5 }, [], [1, 3]),
  scalar({ type: 'integer', oneOf: [{ minimum: 10 }, { multipleOf: 2 }] }, [2, 11], [1, 12]),
  scalar({ type: 'number', minimum: 0.5, maximum: 1.5 }, [0.5, 1, 1.5], [0, 0.25, 2, 1.75]),
  scalar({ type: 'number', format: 'float', multipleOf: 0.25 }, [0.5, 1.25], [0.3, 2]),
  scalar({ type: 'number', format: 'double', enum: [0.5, 2] }, [0.5, 2], [1]),
  scalar({ type: 'boolean', enum: [true] }, [true], [false]),
  scalar({ ...intOrString, anyOf: bothTypes, pattern: '^\\d+m?$' }, [1, '100m'], ['x', 0.5]),
  scalar({ ...intOrString, allOf: [{ anyOf: bothTypes }, { minimum: 1 }] }, [1, 'x'], [0]),
  scalar({ 'x-kubernetes-preserve-unknown-fields': true }, [1, 'a', [1, { a: null }], { a: { b: 1 } }, { c: [] }, {}]),
];

/** Values of all types, for any field. */
export const strayValues: readonly Tree[] = [null, null, null, 'x', '', 3, 1.5, true, [], ['x'], [null], {}, { x: 1 }];
