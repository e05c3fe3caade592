/**
 * Kubeconfig files as users write them: with comments, anchors, several clusters and other line ends. A cluster that is
 * added and removed again leaves no trace, and everything else keeps its bytes.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { readDocument } from '../../../src/kubernetes/api/yaml/read-document.ts';
import { kubeconfig, mergeKubeconfig, removeFromKubeconfig } from '../../../src/kubernetes/http/kubeconfig.ts';

const config = (server: string) => kubeconfig({ name: 'own', server, userName: 'admin', token: 't' });
const own = { clusters: [{ name: 'own' }], users: [{ name: 'own-admin' }], contexts: [{ name: 'own' }] };

const comment = fc.constantFrom('', '', '', ' # why', '  #', ' ');
const between = fc.constantFrom('', '', '', '\n', '# a note\n', '  # an indented note\n\n', '#- name: old\n');
const value = fc.constantFrom(
  'a',
  '"a"',
  "'it''s'",
  'https://a:6443 ',
  '"012"',
  '1_000',
  '~',
  '&x yes',
  '!!str 12',
  '[]',
  '{}',
);
const blockValue = fc.constantFrom(
  '|\n    one\n\n    two',
  '>-\n    one\n    two',
  '"one\n    two"',
  '\n    b: 1 # c\n    c:\n    - d',
);
/** The fields of an entry. The second one is indented like the first one. */
const entry = (kind: string) =>
  fc.oneof(
    fc
      .tuple(fc.constantFrom('x', '"no"', 'a.b/c', '012'), value, comment, fc.boolean(), fc.boolean())
      .map(([name, inner, end, isFirst, isLong]) => {
        const fields = [
          `name: ${name}${end}`,
          isLong
            ? `${kind}:\n    server: ${inner}${end}\n    # inside\n    d: e`
            : `${kind}: {server: ${inner.trim()}}${end}`,
        ];
        return (isFirst ? fields : fields.toReversed()).join('\n  ');
      }),
    fc.tuple(value, comment).map(([inner, end]) => `{name: y, ${kind}: {a: ${inner.trim()}}}${end}`),
    blockValue.map((inner) => `name: z\n  ${kind}:\n    a: b\n  extra: ${inner}`),
  );

const list = (name: string, kind: string) =>
  fc.oneof(
    {
      weight: 1,
      arbitrary: fc.constantFrom(
        `${name}: []`,
        `${name}:`,
        `${name}: null # none`,
        `${name}: [{name: a, ${kind}: {}}, {name: b}]`,
        `${name}: [\n  {name: a},\n  {name: b}\n  ]`,
        '',
      ),
    },
    {
      weight: 4,
      arbitrary: fc
        .tuple(
          fc.array(fc.tuple(between, entry(kind)), { minLength: 1, maxLength: 3 }),
          fc.constantFrom('', '  ', '      '),
          comment,
        )
        .map(([items, indent, end]) => {
          const text = items.map(([before, item]) => `${before}- ${item}`).join('\n');
          return `${name}:${end}\n${text.replaceAll(/^(?=.)/gm, indent)}`;
        }),
    },
  );

const file = fc
  .tuple(
    fc.constantFrom('', '---\n', '# mine\n\n', '%YAML 1.1\n---\n'),
    fc.shuffledSubarray(
      ['apiVersion: v1', 'kind: Config', 'preferences: {}', 'current-context: x # now', 'other: &o {a: 1}\nmore: *o'],
      { minLength: 1 },
    ),
    fc.tuple(list('clusters', 'cluster'), list('users', 'user'), list('contexts', 'context')),
    fc.array(between, { minLength: 10, maxLength: 10 }),
    fc.constantFrom('', '\n', '\n\n', '\n# the end', '\n...\n'),
    fc.constantFrom('\n', '\n', '\r\n'),
  )
  .chain(([head, fields, lists, notes, end, lineEnd]) =>
    fc.shuffledSubarray([...fields, ...lists], { minLength: fields.length + 3 }).map((parts) => {
      const body = parts
        .filter((part) => part !== '')
        .map((part, index) => `${notes[index]}${part}`)
        .join('\n');
      return `${head}${body}${end}`.replaceAll('\n', lineEnd);
    }),
  );

test('only the own entries of a kubeconfig change', async () => {
  const property = fc.property(file, (text) => {
    const before = readDocument(text).tree as JsonObject;
    const merged = mergeKubeconfig(mergeKubeconfig(text, config('https://one')), config('https://two'));
    const after = readDocument(merged).tree as JsonObject;
    expect(after).toMatchObject({ 'current-context': 'own' });
    const added = config('https://two');
    const former = before['current-context'];
    if (former !== undefined)
      added.contexts[0].context.extensions = [
        { name: 'threemaster.dev/former-context', extension: { context: former } },
      ];
    for (const name of ['clusters', 'users', 'contexts'] as const) {
      const expected = [...((before[name] ?? []) as []), ...added[name]];
      expect(after[name]).toHaveLength(expected.length);
      expect(after[name]).toEqual(expect.arrayContaining(expected));
    }
    const lines = merged.split(/\r?\n/);
    const isKept = (line: string): boolean => {
      const place = lines.indexOf(line);
      return place >= 0 && lines.splice(0, place + 1).length > 0;
    };
    const changed = text.split(/\r?\n/).filter((line) => !isKept(line));
    // Lists without entries and lists in brackets are changed in their own lines.
    expect(changed.filter((line) => !/^(current-context|clusters|users|contexts):|^ *\{name: b\}/.test(line))).toEqual(
      [],
    );
    if (text.includes('\r\n')) expect(merged.replaceAll('\r\n', '')).not.toContain('\n');
    const removed = removeFromKubeconfig(merged, own);
    const left = readDocument(removed).tree as JsonObject;
    const emptied = Object.keys(own).map((name) => [name, before[name] ?? []]);
    expect(left).toMatchObject({
      ...before,
      ...Object.fromEntries(emptied.filter(([name]) => left[name as string] !== undefined)),
      'current-context': before['current-context'] ?? '',
    });
  });
  await fc.assert(property, { numRuns: 150, seed: 1 });
});
