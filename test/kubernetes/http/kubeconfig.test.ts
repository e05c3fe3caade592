/** The user's kubeconfig file, which also contains other clusters. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  formatKubeconfig,
  kubeconfig,
  mergeKubeconfig,
  removeFromKubeconfig,
} from '../../../src/kubernetes/http/kubeconfig.ts';

const config = (server: string) => kubeconfig({ name: 'threemaster-a', server, userName: 'admin', token: 't' });
const entries = {
  clusters: [{ name: 'threemaster-a' }],
  users: [{ name: 'threemaster-a-admin' }],
  contexts: [{ name: 'threemaster-a' }],
};
const others = `apiVersion: v1
kind: Config
preferences: { colors: true }
clusters: [{ name: other, cluster: { server: https://other } }]
users: [{ name: someone, user: { token: x } }]
contexts: [{ name: other, context: { cluster: other, user: someone } }]
current-context: other
`;

test('adding a cluster keeps the others and makes it current, and adding it again replaces it', () => {
  const once = mergeKubeconfig(others, config('https://one'));
  const twice = parse(mergeKubeconfig(once, config('https://two')));
  expect(twice['current-context']).toBe('threemaster-a');
  expect(twice.preferences).toEqual({ colors: true });
  expect(twice.clusters.map(({ name }: { name: string }) => name)).toEqual(['other', 'threemaster-a']);
  expect(twice.clusters[1].cluster.server).toBe('https://two');
  expect(twice.users.map(({ name }: { name: string }) => name)).toEqual(['someone', 'threemaster-a-admin']);
});

test('removing a cluster keeps the other entries and their current context', () => {
  const after = parse(removeFromKubeconfig(mergeKubeconfig(others, config('https://one')), entries));
  expect(after).toEqual(parse(others));
  expect(removeFromKubeconfig(others, entries)).toBe(others);
});

test.each([
  ['+a +b -b', 'a'],
  ['+a +b -a', 'b'],
  ['+a +b -a -b', 'other'],
  ['+a +b -b -a', 'other'],
  ['+a +a -a', 'other'],
  ['+a +b +a -a', 'b'],
  ['+a +b +a -a -b', 'other'],
  ['+a +b +c +b -c -b -a', 'other'],
])('after the starts and deletions %s, the current context is %s', (steps, current) => {
  const text = steps.split(' ').reduce((file, [sign, name]) => {
    const own = kubeconfig({ name, server: 'https://one', userName: 'admin', token: 't' });
    return sign === '+' ? mergeKubeconfig(file, own) : removeFromKubeconfig(file, own);
  }, others);
  expect(parse(text)['current-context']).toBe(current);
});

const written = `# mine
apiVersion: v1
kind: Config
clusters:
- name: "no"   # Norway
  cluster: {server: https://no, extra: 1_000}

- cluster:
    server: https://other
  name: other
users:
  - name: ci
    user: {token: 7e12345}
contexts:
    # the usual one
    - {name: other, context: {namespace: "012", cluster: "no", user: ci}}
current-context: other # for now
`;

test.each([
  ['lists in block style', written],
  ['other line ends', written.replaceAll('\n', '\r\n')],
  ['no line feed at the end', written.trimEnd()],
  ['lists in brackets', others],
  ['JSON', JSON.stringify(parse(others))],
  ['JSON in lines', JSON.stringify(parse(others), null, 2)],
])('the rest of the file is preserved byte for byte: %s', (_, text) => {
  const merged = mergeKubeconfig(mergeKubeconfig(text, config('https://one')), config('https://two'));
  expect(parse(merged)).toMatchObject({
    clusters: expect.arrayContaining([
      { name: 'threemaster-a', cluster: expect.objectContaining({ server: 'https://two' }) },
    ]),
    'current-context': 'threemaster-a',
  });
  expect(removeFromKubeconfig(merged, entries)).toBe(text.replace('"current-context":"', '"current-context": "'));
});

test.each(['kind: Config', 'clusters: []\r\nusers:\r\ncontexts: null # none\r\n', '{}', '# nothing\n'])(
  'lists that are missing are added: %j',
  (text) => {
    const { clusters, users, contexts } = config('https://one');
    expect(parse(mergeKubeconfig(text, config('https://one')))).toMatchObject({ clusters, users, contexts });
    expect(mergeKubeconfig(text, config('https://one'))).toContain(/#.*/.exec(text)?.[0] ?? '');
  },
);

test('an empty file is treated like a new one', () => {
  expect(parse(mergeKubeconfig('', config('https://one')))).toEqual(parse(formatKubeconfig(config('https://one'))));
});

test.each([
  ['kind: Pod', 'it is no kubeconfig: kind is not Config'],
  ['kind: Config\nclusters: {}', 'it is no kubeconfig: clusters is no list'],
  ['just text', 'it is no kubeconfig: kind is not Config'],
])('%j is left alone', (text, message) => {
  expect(() => mergeKubeconfig(text, config('https://one'))).toThrow(message);
});
