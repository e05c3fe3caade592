/** The language of validation rules and the libraries of Kubernetes, with the examples of their documentation. */
import { describe, expect, test } from 'vitest';
import { type CelOutcome, compileExpression } from '../../../src/kubernetes/api/cel/compile.ts';
import { listOf, mapOf, objectOf, simpleType, string } from '../../../src/kubernetes/api/cel/types.ts';
import { type CelValue, KeyedList } from '../../../src/kubernetes/api/cel/values.ts';

const values: Readonly<Record<string, CelValue>> = {
  text: 'abc',
  list: ['a', 'b'],
  map: new Map([['k', 'v']]),
  objects: [new Map([['x', 'y']]), new Map()],
  set: new KeyedList(['a', 'b'], null),
  other: new KeyedList(['b', 'a'], null),
};
const variables = new Map([
  ['text', string],
  ['list', listOf(string)],
  ['map', mapOf(string, string)],
  ['objects', listOf(objectOf(new Map([['x', string]])))],
  ['set', listOf(string)],
  ['other', listOf(string)],
  ['number', simpleType('int')],
]);

function evaluate(expression: string, units = 100_000): CelOutcome {
  const compiled = compileExpression(expression, variables);
  if (compiled.type === 'malformed') throw new Error(compiled.message);
  return compiled.program.evaluate(values, { units });
}

describe.each([
  [
    'the language',
    [
      '1 + 2 * 3 == 7 && -7 / 2 == -3 && -7 % 2 == -1',
      '9223372036854775807 - 1 == 9223372036854775806',
      '1 < 2.5 && 3u > 2 && 1u + 2u == 3u',
      'dyn(1) == 1.0 && dyn(1) == 1u && dyn("1") != 1',
      '"é".size() == 1 && size("a😀") == 2',
      "text == 'abc' ? true : false",
      'has(map.k) && !has(map.z) && "k" in map && !("z" in map)',
      'has(objects[0].x) && !has(objects[1].x)',
      'size(objects) == 0 || has(objects[0].x)',
      '!has(dyn(null).x) && !has(dyn(1).x) && !has(dyn("a").x)',
      '[1, 2] + [3] == [1, 2, 3] && {"a": 1}["a"] == 1 && {"a": 1}.a == 1',
      '{text: 1, "abc": 2} == {"abc": 2}',
      '"a.b".findAll("a*") == ["a", "", ""]',
      'timestamp(0).getHours("1:00") == 1 && timestamp(0).getHours("Local") == 0',
      '(1 / 0 > 1) || true',
      '!(false && (1 / 0 > 1))',
      '[0, 1].exists(x, 1 / x == 1) && ![0, 1].all(x, 1 / x == 0)',
      "b'abc'.size() == 3 && bytes('abc') == b'abc' && string(b'abc') == 'abc'",
      'int("42") == 42 && int(3.9) == 3 && double("1.5") == 1.5 && string(1.5) == "1.5" && uint(3) == 3u',
      'type(1) == int && type("a") == string && type(null) == null_type',
      'bool("true") && string(true) == "true"',
      'cel.bind(x, 2, x * x) == 4',
    ],
  ],
  [
    'macros',
    [
      '[1, 2, 3].filter(x, x > 1).map(x, x * 2) == [4, 6]',
      '[1, 2, 3].map(x, x > 1, x * 2) == [4, 6]',
      '[1, 2].exists_one(x, x == 1) && map.all(k, map[k] == "v")',
      '[3, 4].all(i, v, v == i + 3) && [3, 4].exists(i, v, i == 1 && v == 4) && [3, 4].existsOne(i, v, i < v - 3 || i == 1)',
      '["a", "b"].transformList(i, v, v + string(i)) == ["a0", "b1"]',
      '["a", "b"].transformList(i, v, i > 0, v) == ["b"]',
      '{"a": 1, "b": 2}.transformMap(k, v, v > 1, v * 10) == {"b": 20}',
      '{"a": "x"}.transformMapEntry(k, v, {v: k}) == {"x": "a"}',
      'map.exists(k, v, k == "k" && v == "v")',
    ],
  ],
  [
    'optional values',
    [
      'map.?k.orValue("x") == "v" && map.?z.orValue("x") == "x" && !map.?z.hasValue()',
      'map[?"k"].value() == "v" && list[?5].orValue("none") == "none"',
      'map.?k.orValue(map.z) == "v" && map.?k.or(optional.of(map.z)).value() == "v"',
      'type(map.?k) == optional_type',
      'optional.of(1).optMap(x, x + 1).value() == 2 && optional.none().or(optional.of(3)).value() == 3',
      'optional.ofNonZeroValue("").hasValue() == false && map.?k.optFlatMap(x, optional.of(x + x)).value() == "vv"',
      '[1, ?optional.none(), ?optional.of(2)] == [1, 2] && {?"a": map.?z, ?"b": map.?k} == {"b": "v"} && list[?0].hasValue()',
      '[optional.of(1), optional.none()].unwrapOpt() == [1] && [1, 2].first().value() == 1 && [1, 2].last().value() == 2',
    ],
  ],
  [
    'lists and sets',
    [
      '[1, 2, 3].isSorted() && !["b", "a"].isSorted() && [1, 3].sum() == 4 && [1.0, 3.0].sum() == 4.0',
      '[1, 3].min() == 1 && [1, 3].max() == 3 && [1, 2, 2].indexOf(2) == 1 && [1, 2, 2].lastIndexOf(2) == 2',
      '[1, 2, 3, 4].slice(1, 3) == [2, 3] && [[[1]], [[2], [3]]].flatten() == [[1], [2], [3]] && [[[1]], [[2]]].flatten(2) == [1, 2]',
      '[3, 1, 2].sort() == [1, 2, 3] && ["bb", "a"].sortBy(x, size(x)) == ["a", "bb"] && lists.range(3) == [0, 1, 2]',
      '[1, 2, 1].distinct() == [1, 2] && [1, 2].reverse() == [2, 1] && [1, 2].includes(2)',
      'sets.contains([1, 2], [2]) && sets.equivalent([1, 2], [2, 1, 1]) && sets.intersects([1], [1, 2]) && !sets.intersects([1], [2])',
      'set == other && set + other == set && size(set + ["c"]) == 3 && list == ["a", "b"] && list != ["b", "a"]',
    ],
  ],
  [
    'strings',
    [
      '"hello".charAt(4) == "o" && "hello".charAt(5) == "" && "hello mellow".indexOf("ello", 2) == 7',
      '"hello mellow".lastIndexOf("ello") == 7 && "hello".indexOf("z") == -1 && ["a", "b"].join("-") == "a-b"',
      '"TacoCat".lowerAscii() == "tacocat" && "TacoCÆt Xii".upperAscii() == "TACOCÆT XII"',
      '"hello hello".replace("he", "we", 1) == "wello hello" && "hello".replace("l", "") == "heo"',
      '"a b c".split(" ") == ["a", "b", "c"] && "a b c".split(" ", 2) == ["a", "b c"] && "ab".split("") == ["a", "b"]',
      '"tacocat".substring(4) == "cat" && "tacocat".substring(0, 4) == "taco" && " \\ttrim\\n ".trim() == "trim"',
      '"ab".replace("", "_") == "_a_b_" && "tacocat".indexOf("a", 30) == -1 && "\\u0085\\u00a0x\\ufeff".trim() == "x\\ufeff"',
      'strings.quote("a\\"b\\n") == "\\"a\\\\\\"b\\\\n\\""',
      '"%s is %d, %.2f, %x, %b%%".format(["x", 5, 1.005, 255, 5]) == "x is 5, 1.00, ff, 101%"',
      '"%s %s".format([[1, 2], {"b": dyn(1), "a": true}]) == \'[1, 2] {"a":true, "b":1}\'',
      `"%s".format([[dyn(1.5), dyn("a\\n"), dyn(b"a"), dyn(duration("1s"))]]) == r'[1.500000, "a\\n", b"a", duration("1s")]'`,
      '"%.0f %.2f %f %f".format([2.5, 0.125, 1234567.891, "-Infinity"]) == "2 0.12 1,234,567.891000 -∞"',
      '"%.2e %s".format([0.5, 1e6]) == "5.000000×10⁻⁰¹ 1e+06" && string(0.00001) == "1e-05" && string(1.0 / 0.0) == "+Inf"',
      'int("+05") == 5 && double("-inf") < -1e308 && uint(1e19) == 10000000000000000000u',
      '"abc".lastIndexOf("a", 3) == -1 && int(timestamp("1969-12-31T23:59:59.5Z")) == -1',
      '"abc 123".find("[0-9]+") == "123" && "123 abc 456".findAll("[0-9]+") == ["123", "456"]',
      '"123 abc 456".findAll("[0-9]+", 1) == ["123"] && "foobar".matches("^foo.*$")',
    ],
  ],
  [
    'times',
    [
      'duration("1h2m3s4ms").getMilliseconds() == 3723004 && type(duration("1s")) == google.protobuf.Duration',
      'string(timestamp("2011-08-18T19:03:37.01+01:00")) == "2011-08-18T19:03:37.01+01:00" && "%e".format([314.0]) == "3.140000×10⁰²"',
      'duration("1h30m") == duration("90m") && duration("1m").getSeconds() == 60 && string(duration("90s")) == "90s"',
      'timestamp("2026-01-01T00:00:00Z") + duration("1h") == timestamp("2026-01-01T01:00:00Z")',
      'timestamp("2026-03-04T05:06:07.890Z").getFullYear() == 2026 && timestamp("2026-03-04T05:06:07Z").getMonth() == 2',
      'timestamp("2026-03-04T05:06:07Z").getDate() == 4 && timestamp("2026-03-04T05:06:07Z").getHours("+02:00") == 7',
      'timestamp("2026-07-01T00:00:00Z").getHours("Europe/Paris") == 2 && timestamp("2026-02-01T00:00:00Z").getDayOfYear() == 31',
      'timestamp("2026-01-02T00:00:00Z") - timestamp("2026-01-01T00:00:00Z") == duration("24h")',
      'string(timestamp("2026-01-01T00:00:00.5+01:00")) == "2026-01-01T00:00:00.5+01:00" && timestamp(0) < timestamp(1)',
    ],
  ],
  [
    'quantities',
    [
      'isQuantity("1.3Gi") && !isQuantity("1,3G") && !isQuantity("Three")',
      'quantity("50k").asInteger() == 50000 && quantity("9999999999999999999999999999999999999G").isInteger() == false',
      'quantity("200M").compareTo(quantity("0.2G")) == 0 && quantity("50Mi").isLessThan(quantity("100Mi"))',
      'quantity("50k").add("20k" == "" ? quantity("1") : quantity("20k")) == quantity("70k") && quantity("50k").sub(20000) == quantity("30k")',
      'quantity("150Mi").isGreaterThan(quantity("100Mi")) && sign(quantity("-1")) == -1 && sign(quantity("0")) == 0',
      'quantity("1500m").asApproximateFloat() == 1.5 && !quantity("1500m").isInteger()',
    ],
  ],
  [
    'addresses',
    [
      'isIP("127.0.0.1") && isIP("::1") && !isIP("127.0.0.256") && !isIP(":::1") && !isIP("01.2.3.4") && !isIP("")',
      '!isIP("::ffff:1.2.3.4") && !isIP("fe80::1%eth0") && isIP("64:ff9b::1.2.3.4")',
      'ip("::1").family() == 6 && ip("127.0.0.1").family() == 4 && string(ip("2001:DB8::ABCD")) == "2001:db8::abcd"',
      'ip.isCanonical("127.0.0.1") && ip.isCanonical("2001:db8::abcd") && !ip.isCanonical("2001:DB8::ABCD")',
      '!ip.isCanonical("2001:db8::0:0:0:abcd") && ip.isCanonical("::") && ip.isCanonical("1:0:0:2::") && ip.isCanonical("1::")',
      'ip("0.0.0.0").isUnspecified() && ip("::").isUnspecified() && ip("127.0.0.1").isLoopback() && ip("::1").isLoopback()',
      'ip("224.0.0.1").isLinkLocalMulticast() && !ip("224.0.1.1").isLinkLocalMulticast() && ip("ff02::1").isLinkLocalMulticast()',
      '!ip("fd00::1").isLinkLocalMulticast() && ip("169.254.169.254").isLinkLocalUnicast() && ip("fe80::1").isLinkLocalUnicast()',
      'ip("192.168.0.1").isGlobalUnicast() && !ip("255.255.255.255").isGlobalUnicast() && !ip("ff00::1").isGlobalUnicast()',
      'ip("2001:db8::abcd").isGlobalUnicast() && ip("::1") == ip("0:0::1") && !isCIDR("192.168.0.0/33") && isCIDR("::1/128")',
      'cidr("192.168.0.0/24").containsIP(ip("192.168.0.1")) && !cidr("192.168.0.0/24").containsIP("192.168.1.1")',
      'cidr("192.168.0.0/16").containsCIDR(cidr("192.168.10.0/24")) && !cidr("192.168.1.0/24").containsCIDR("192.168.2.0/24")',
      'cidr("192.168.0.1/24").masked() == cidr("192.168.0.0/24") && cidr("192.168.0.1/24").ip() == ip("192.168.0.1")',
      'cidr("::1/128").prefixLength() == 128 && cidr("10.0.0.0/8") != cidr("10.0.0.0/9") && !isCIDR("10.0.0.0")',
    ],
  ],
  [
    'addresses of the web',
    [
      'isURL("https://user:pass@example.com:80/path?query=val#fragment") && isURL("/absolute-path") && isURL("mailto:a@b.c")',
      '!isURL("https://a:b:c/") && !isURL("../relative-path") && !isURL("example.com") && !isURL("") && !isURL("http://a b/")',
      'url("https://example.com:80/").getHost() == "example.com:80" && url("https://[::1]:80/").getHostname() == "::1"',
      'url("https://[::1]/").getHost() == "[::1]" && url("https://example.com:80/").getPort() == "80"',
      'url("/path").getScheme() == "" && url("HTTPS://example.com").getScheme() == "https" && url("/path").getHost() == ""',
      'url("https://example.com/path with spaces/").getEscapedPath() == "/path%20with%20spaces/"',
      'url("https://example.com/path?k1=a&k2=b&k2=c").getQuery() == {"k1": ["a"], "k2": ["b", "c"]}',
      'url("https://example.com/path?").getQuery() == {} && url("https://example.com").getEscapedPath() == ""',
    ],
  ],
  [
    'versions',
    [
      'isSemver("1.0.0") && isSemver("0.1.0-alpha.1") && !isSemver("200K") && !isSemver("v1.0") && isSemver("v1.0", true)',
      'semver("v1.0.0", true) == semver("1.0.0") && semver("01.01.01", true) == semver("1.1.1") && !isSemver("1.0-rc", true)',
      'semver("1.2.3").major() == 1 && semver("1.2.3").minor() == 2 && semver("1.2.3").patch() == 3',
      'semver("1.2.3").compareTo(semver("2.0.0")) == -1 && semver("1.0.0").isGreaterThan(semver("1.0.0-rc.1"))',
      'semver("1.0.0-rc.2").isLessThan(semver("1.0.0-rc.10")) && semver("1.0.0-1").isLessThan(semver("1.0.0-a"))',
    ],
  ],
  [
    'formats',
    [
      '!format.dns1123Label().validate("my-label-name").hasValue() && format.dns1123Label().validate("No").hasValue()',
      '!format.dns1123LabelPrefix().validate("my-").hasValue() && format.dns1123Label().validate("my-").hasValue()',
      'format.named("uuid").value().validate("x").value() == ["does not match the UUID format"] && !format.named("nope").hasValue()',
      '!format.datetime().validate("2021-01-01T00:00:00Z").hasValue() && format.date().validate("2021-13-01").hasValue()',
    ],
  ],
])('%s', (_, expressions) => {
  test.each(expressions)('%s', (expression) => {
    expect(evaluate(expression)).toEqual({ type: 'value', value: true });
  });
});

test.each([
  ['9223372036854775807 + 1 > 0', 'integer overflow'],
  ['1 / 0 == 1', 'division by zero'],
  ['1 % 0 == 1', 'modulus by zero'],
  ['list[5] == "a"', 'index out of bounds: 5'],
  ['map.z == "a"', 'no such key: z'],
  ['ip("127.0.0.256").family() == 4', 'IP Address "127.0.0.256" parse error during conversion from string'],
  ['ip("::ffff:1.2.3.4").family() == 4', 'IPv4-mapped IPv6 address "::ffff:1.2.3.4" is not allowed'],
  ['url("../x").getHost() == ""', 'URL parse error during conversion from string'],
  ['sign(quantity("x")) == 0', 'quantities must match the regular expression'],
  ['dyn(1) + dyn("a") == dyn(1)', 'no such overload'],
  ['dyn([null]).join() == ""', 'no such overload'],
  ['has(dyn([1]).x)', "unsupported index type 'string' in list"],
  ['dyn([1]).x == 1', "unsupported index type 'string' in list"],
  ['dyn("a").all(x, true)', "got 'string', expected iterable type"],
  ['dyn(1).all(x, y, true)', 'unsupported comprehension range type: int'],
  ['"%f".format([dyn(1)]) == ""', 'fixed-point clause can only be used on doubles, was given int'],
  ['"%s %s %s".format(list) == ""', 'index 2 out of range'],
  ['double("0x" + "10") > 1.0', "type conversion error from 'string' to 'double'"],
  ['[].min() == 1', 'min called on empty list'],
])('%s fails: %s', (expression, want) => {
  expect(evaluate(expression)).toEqual({ type: 'failed', message: expect.stringContaining(want) });
});

test.each([
  ['text.size( == 1', 'Syntax error'],
  ['nobody == 1', "ERROR: <input>:1:1: undeclared reference to 'nobody' (in container '')\n | nobody == 1\n | ^"],
  ['objects[0].y == "a"', "undefined field 'y'"],
  ['text + 1 == ""', "found no matching overload for '_+_' applied to '(string, int)'"],
  ['number == null', "applied to '(int, null_type)'"],
  ['[1, "a"].size() == 2', "expected type 'int' but found 'string'"],
  ['duration("1d") == duration("24h")', '<input>:1:10: invalid duration argument'],
  ['timestamp("1000-00-00T00:00:00Z") == timestamp(0)', 'invalid timestamp argument'],
  ['text.matches("(")', 'invalid matches argument'],
  ['["a", "b"].sum() == "c"', "found no matching overload for 'sum' applied to 'list(string).()'"],
  ['"%s".format([[objects[0]]])', '1:22: error during formatting: string clause can only be used on strings, bools'],
  [
    '"%d".format([1.5])',
    '1:14: error during formatting: decimal clause can only be used on integers, was given double',
  ],
  ['"%s".format([1, 2])', '1:12: too many arguments supplied to string.format (expected 1, got 2)'],
  ['"%z".format([1])', 'could not parse formatting clause: unrecognized formatting clause "z"'],
  ['text.all(x, true)', 'cannot be range of a comprehension'],
  ['list.all(x, x)', "expected type 'bool' but found 'string'"],
  ['list.nonsense()', "undeclared reference to 'nonsense'"],
  ['text.startsWith(1)', "found no matching overload for 'startsWith' applied to 'string.(int)'"],
])('%s does not compile: %s', (expression, want) => {
  expect(compileExpression(expression, variables)).toEqual({
    type: 'malformed',
    message: expect.stringContaining(want),
  });
});

test('evaluation stops at its step limit, even inside operators that absorb errors', () => {
  const loop = 'lists.range(1000).exists(x, lists.range(1000).exists(y, x + y < 0) || false) || true';
  expect(evaluate(loop).type).toBe('exhausted');
});
