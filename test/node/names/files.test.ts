/** The files by which machines and pods resolve names. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { HostsFile } from '../../../src/node/names/hosts-file.ts';
import { formatResolverFile, namesToTry, parseResolverFile } from '../../../src/node/names/resolver-file.ts';

test('a hosts file supports forward and reverse lookups, ignoring comments and case', () => {
  const hosts = new HostsFile('127.0.0.1 localhost\n10.0.0.1\tdb Store # the old one\n#10.0.0.2 db\n\n10.0.0.3 db');
  expect(hosts.addressesOf('DB')).toEqual(['10.0.0.1', '10.0.0.3']);
  expect(hosts.addressesOf('store')).toEqual(['10.0.0.1']);
  expect(hosts.addressesOf('the')).toEqual([]);
  expect(hosts.namesOf('10.0.0.1')).toEqual(['db', 'Store']);
});

test('a resolver file uses all nameserver lines, and the last line of other directives', () => {
  const text = '; old\nnameserver 10.0.0.1\nsearch a b.\noptions ndots:2\nnameserver ::1\nsearch c . \n# options x\n';
  expect(parseResolverFile(text)).toEqual({ servers: ['10.0.0.1', '::1'], searches: ['c', '.'], options: ['ndots:2'] });
  expect(parseResolverFile('')).toEqual({ servers: [], searches: [], options: [] });
});

test('a written file parses to the same values', async () => {
  const word = fc.stringMatching(/^[a-z0-9:]+$/);
  const settings = fc.record({ servers: fc.array(word), searches: fc.array(word), options: fc.array(word) });
  await fc.assert(
    fc.property(settings, (each) => {
      expect(parseResolverFile(formatResolverFile(each))).toEqual(each);
    }),
    { numRuns: 100 },
  );
});

test.each([
  ['a short name', 'web', ['web.ns.svc', 'web.svc', 'web']],
  ['a name with enough dots', 'a.b.c', ['a.b.c', 'a.b.c.ns.svc', 'a.b.c.svc']],
  ['a whole name', 'web.', ['web']],
])('%s is tried in its order', (_, name, expected) => {
  const settings = { servers: [], searches: ['ns.svc', 'svc', '.'], options: ['rotate', 'ndots:2'] };
  expect(namesToTry(name, settings)).toEqual(expected);
});
