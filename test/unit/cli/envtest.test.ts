/** The programs for envtest: their flags, as the real programs read them, and the variables that add to the cluster. */
import { expect, test } from 'vitest';
import { admissionPlugins } from '../../../src/control-plane/apiserver/objects/flag-settings.ts';
import { type ClusterShape, readShape, usualShape } from '../../../src/tools/cli/envtest/cluster-shape.ts';
import { etcdFlags, serverFlags } from '../../../src/tools/cli/envtest/flag-tables.ts';
import { programFiles } from '../../../src/tools/cli/envtest/program-files.ts';
import { type FlagTable, readFlags } from '../../../src/tools/cli/envtest/read-flags.ts';
import {
  effectiveFlags,
  readServerFlags,
  type ServerRequest,
  usualPlugins,
} from '../../../src/tools/cli/envtest/server-request.ts';

const etcdServers = '--etcd-servers=http://127.0.0.1:2379';

function valuesOf(table: FlagTable, ...words: readonly string[]): object {
  const read = readFlags(table, words);
  return read.type === 'flags' ? Object.fromEntries(read.values) : read;
}

function requestOf(...words: readonly string[]): ServerRequest {
  const read = readServerFlags([etcdServers, ...words]);
  if (read.type !== 'serve') throw new Error(JSON.stringify(read));
  return read.request;
}

test('flags have the forms that the libraries of the real programs accept', () => {
  expect(valuesOf(serverFlags, '--secure-port=1', '--secure-port', '2')).toEqual({ 'secure-port': ['1', '2'] });
  expect(valuesOf(serverFlags, '--allow-privileged', '--profiling=F')).toEqual({
    'allow-privileged': ['true'],
    profiling: ['false'],
  });
  expect(valuesOf(serverFlags, '--secure_port=1', '-v=4')).toEqual({ 'secure-port': ['1'], v: ['4'] });
  expect(valuesOf(serverFlags, '-v4')).toEqual({ v: ['4'] });
  expect(valuesOf(etcdFlags, '-name', 'a', '--data-dir=b=c')).toEqual({ name: ['a'], 'data-dir': ['b=c'] });
  expect(valuesOf(etcdFlags, '-h')).toEqual({ type: 'help' });
});

const refusals: readonly (readonly [FlagTable, readonly string[], number, string])[] = [
  [serverFlags, ['--secure-prot=1'], 1, 'Error: unknown flag: --secure-prot\n'],
  [serverFlags, ['-x'], 1, "Error: unknown shorthand flag: 'x' in -x\n"],
  [serverFlags, ['--secure-port'], 1, 'Error: flag needs an argument: --secure-port\n'],
  [serverFlags, ['--profiling=maybe'], 1, 'strconv.ParseBool: parsing "maybe": invalid syntax\n'],
  [serverFlags, ['serve'], 1, 'Error: "kube-apiserver" does not take any arguments, got ["serve"]\n'],
  [etcdFlags, ['--nmae=a'], 2, 'flag provided but not defined: -nmae\n'],
  [etcdFlags, ['--name'], 2, 'flag needs an argument: -name\n'],
];

test.each(refusals)('%o refuses %j', (table, words, exitCode, text) => {
  expect(readFlags(table, words)).toMatchObject({ type: 'refused', exitCode, text: expect.stringContaining(text) });
});

test('what envtest passes becomes the settings of an API server', () => {
  const request = requestOf(
    '--bind-address=127.0.0.1',
    '--cert-dir=/certs',
    '--client-ca-file=/certs/ca.crt',
    '--disable-admission-plugins=ServiceAccount,CertificateApproval',
    '--authorization-mode=RBAC',
    '--secure-port=7000',
    '--service-account-issuer=https://127.0.0.1:7000/',
    '--service-account-key-file=/certs/sa.crt',
    '--service-account-signing-key-file=/certs/sa.key',
    '--service-cluster-ip-range=10.1.0.0/24',
  );
  expect(request).toEqual({
    host: '127.0.0.1',
    port: 7000,
    certFolder: '/certs',
    clientCaFile: '/certs/ca.crt',
    tokenKeyFile: '/certs/sa.key',
    acceptedKeyFiles: ['/certs/sa.crt'],
    tokenIssuer: 'https://127.0.0.1:7000/',
    apiAudiences: [],
    allowsAll: false,
    refusesAnonymous: false,
    disabledAdmission: ['ServiceAccount'],
    serviceNetwork: '10.1',
    features: { featureGates: {}, runtimeConfig: {}, refusesPrivileged: true },
    etcd: { servers: ['http://127.0.0.1:2379'], prefix: '/registry' },
  });
  expect(requestOf().allowsAll).toBe(true);
});

test('one line names everything that has no effect', () => {
  const words = [etcdServers, '--event-ttl=1h', '--v=2', '--enable-admission-plugins=AlwaysPullImages,PodSecurity'];
  expect(readServerFlags(words)).toMatchObject({
    warning: 'warning: without effect here: --event-ttl, --v, AlwaysPullImages',
  });
  expect(readServerFlags([etcdServers, '--allow-privileged'])).toMatchObject({ warning: null });
});

test.each([
  [['--etcd-servers='], '--etcd-servers must be specified'],
  [[etcdServers, '--secure-port=x'], 'strconv.ParseInt: parsing "x": invalid syntax'],
  [[etcdServers, '--secure-port=0'], 'must be between 1 and 65535'],
  [[etcdServers, '--disable-admission-plugins=ServiceAcount'], 'plugin "ServiceAcount" is unknown'],
  [[etcdServers, '--authorization-mode=rbac'], 'authorization-mode "rbac" is not a valid mode'],
])('%j is refused', (words, text) => {
  expect(readServerFlags(words)).toMatchObject({ type: 'refused', exitCode: 1, text: expect.stringContaining(text) });
});

test('the tables know the flags with an effect, and the plugins that an API server can leave out', () => {
  const known = new Set([...serverFlags.switches, ...serverFlags.valued]);
  expect([...effectiveFlags].filter((name) => !known.has(name))).toEqual([]);
  expect([...usualPlugins].sort()).toEqual([...admissionPlugins].sort());
});

const alone = usualShape;

test.each<readonly [Record<string, string>, ClusterShape | string]>([
  [{}, alone],
  [
    { THREEMASTER_MASTERS: '3', THREEMASTER_NODES: '' },
    { ...alone, masters: 3 },
  ],
  [{ THREEMASTER_CONTROLLERS: 'all' }, { ...alone, controllers: ['*'] }],
  [
    { THREEMASTER_CONTROLLERS: 'garbage-collector-controller,namespace-controller' },
    { ...alone, controllers: ['garbage-collector-controller', 'namespace-controller'] },
  ],
  [{ THREEMASTER_MASTERS: 'three' }, 'THREEMASTER_MASTERS must be a whole number from 1 to 7, not "three"'],
  [
    { THREEMASTER_NAME: 'My test' },
    'THREEMASTER_NAME must be 1 to 40 lower-case letters, digits or dashes, not "My test"',
  ],
])('the variables %j', (variables, shape) => {
  expect(readShape(variables)).toEqual(shape);
});

test('the folder has the programs of envtest, and paths with quotes are safe', () => {
  const files = programFiles({
    node: '/n',
    program: "/it's/p.cjs",
    folder: '/f',
    sockets: '/s',
    key: 'k',
    version: '1.0.0',
  });
  expect(files.filter(({ isProgram }) => isProgram).map(({ name }) => name)).toEqual([
    'etcd',
    'kube-apiserver',
    'kubectl',
  ]);
  expect(files[0]?.text).toContain(`exec /n '/it'\\''s/p.cjs' etcd "$@"`);
  const help = files.find(({ name }) => name === 'kube-apiserver.help')?.text ?? '';
  expect(help).toMatch(/^ {6}--secure-port value$/m);
});
