/** The maximum cost of expressions that select devices. The values are those in the tests of Kubernetes. */
import { expect, test } from 'vitest';
import { compileSelector, selectorCost } from '../../../src/kubernetes/kinds/devices/selector.ts';

const own = 'device.attributes["dra.example.com"]';
const ten = '[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]';
const nested = ['x', 'y', 'z', 'z2', 'z3', 'z4', 'z5'].reduceRight(
  (body, name) => `${ten}.all(${name}, ${body})`,
  "int('1'.find('[0-9]*')) < 100",
);

test.each<[string, number]>([
  ['true', 0],
  ['"no-such-domain" in device.attributes', 3],
  ['device.driver == ""', 2],
  ['device.driver == "dra.example.com"', 4],
  ['device.allowMultipleAllocations == true', 3],
  [`${own}.name`, 4],
  [`${own}["name"]`, 4],
  [`cel.bind(dra, ${own}, dra.name)`, 15],
  [`${own}.name > 0`, 5],
  [`${own}.name == "fish"`, 5],
  [`${own}.name.isGreaterThan(semver("0.0.1"))`, 6],
  [`${own}.name.isGreaterThan(semver("v0.0.1", true)) && isSemver("v1.0.0", true)`, 7],
  ['device.capacity["dra.example.com"].name.isGreaterThan(quantity("1Ki"))', 6],
  [
    '!("name" in device.capacity["dra.example.com"]) || device.capacity["dra.example.com"].name.isGreaterThan(quantity("1Ki"))',
    11,
  ],
  ['device.attributes.exists_one(x, x == "dra.example.com")', 164],
  [`${own}.exists_one(x, x == "services")`, 133],
  [`${own}.services.split("example").size() >= 2`, 19],
  [`${own}.services.matches("[^a]?sym")`, 18],
  ['device.capacity.exists_one(x, x == "dra.example.com")', 164],
  ['device.capacity["dra.example.com"].exists_one(x, x == "memory")', 133],
  [nested, 85_555_551],
])('%s', (expression, cost) => {
  const compiled = compileSelector(expression);
  if (compiled.type === 'malformed') expect.fail(compiled.message);
  expect(selectorCost(compiled.program)).toBe(cost);
});
