/** The programs for envtest: their flags, as the real programs read them, and the variables that add to the cluster. */
import { expect, test } from 'vitest';
import {
  defaultEnvtestOptions,
  type EnvtestOptions,
  readEnvtestOptions,
} from '../../../../src/additions/operators/envtest/core/envtest-options.ts';
import { etcdFlags, serverFlags } from '../../../../src/additions/operators/envtest/core/flag-tables.ts';
import {
  effectiveFlags,
  ineffectiveEtcdFlags,
} from '../../../../src/additions/operators/envtest/core/ineffective-flags.ts';
import { optionalPlugins, usualPlugins } from '../../../../src/additions/operators/envtest/core/plugin-tables.ts';
import { programFiles } from '../../../../src/additions/operators/envtest/core/program-files.ts';
import { type FlagTable, readFlags } from '../../../../src/additions/operators/envtest/core/read-flags.ts';
import {
  readServerFlags,
  type ServerRequest,
} from '../../../../src/additions/operators/envtest/core/server-request.ts';
import { assetsFolder, readVersion } from '../../../../src/additions/operators/envtest/core/versions.ts';
import {
  admissionPlugins,
  optionalPlugins as serverOptionalPlugins,
} from '../../../../src/control-plane/apiserver/objects/flag-settings.ts';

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
    enabledAdmission: [],
    serviceRanges: ['10.1.0.0/24'],
    notReadyTolerationSeconds: 300,
    unreachableTolerationSeconds: 300,
    omitsEndpoints: false,
    ineffective: ['--disable-admission-plugins=CertificateApproval'],
    features: { featureGates: {}, runtimeConfig: {}, refusesPrivileged: true },
    serving: {},
    etcd: { servers: ['http://127.0.0.1:2379'], prefix: '/registry' },
  });
  expect(requestOf().allowsAll).toBe(true);
});

test.each([
  [
    ['--event-ttl=1h', '--v=2'],
    ['--event-ttl', '--v'],
  ],
  [['--enable-admission-plugins=AlwaysPullImages,PodSecurity'], ['--enable-admission-plugins=AlwaysPullImages']],
  [['--request-timeout=2m'], ['--request-timeout=2m']],
  [['--audit-log-path=a.log'], ['--audit-log-path=a.log']],
  [['--audit-log-path=-', '--audit-policy-file=p'], ['--audit-log-path=-']],
  [['--audit-log-path=a', '--audit-policy-file=p', '--audit-log-format=legacy'], ['--audit-log-format']],
  [['--audit-log-path=a', '--audit-policy-file=p', '--audit-log-format=json', '--allow-privileged', ''], []],
])('of %j, %j have no effect', (words, ineffective) => {
  expect(requestOf(...words).ineffective).toEqual(ineffective);
});

test('flags for requests and connections are read and refused as in kube-apiserver', () => {
  expect(requestOf('--request-timeout=1.5s')).toMatchObject({ serving: { requestTimeoutMs: 1_500 }, ineffective: [] });
  const refusalOf = (flag: string): string => JSON.stringify(readServerFlags([etcdServers, flag]));
  expect(refusalOf('--request-timeout=-1s')).toContain('--request-timeout can not be negative value');
  const { serving, ineffective } = requestOf('--shutdown-delay-duration=1m10s', '--goaway-chance=.001');
  expect([serving, ineffective]).toEqual([{ shutdownDelayMs: 70_000, goawayChance: 0.001 }, []]);
  expect(refusalOf('--shutdown-delay-duration=-1s')).toContain('--shutdown-delay-duration can not be negative value');
  expect(refusalOf('--goaway-chance=0.03')).toContain('--goaway-chance can not be less than 0 or greater than 0.02');
  expect(refusalOf('--goaway-chance=x')).toContain('strconv.ParseFloat');
  expect(refusalOf('--request-timeout=5')).toContain('time: missing unit in duration');
});

test('etcd knows the flags of 3.6, and names those without effect', () => {
  const read = readFlags(etcdFlags, ['--data-dir=d', '--feature-gates=A=true', '--watch-progress-notify-interval=5s']);
  expect(read.type === 'flags' && ineffectiveEtcdFlags(read.values)).toEqual([
    'etcd --feature-gates',
    'etcd --watch-progress-notify-interval',
  ]);
});

test('versions, gates and APIs have the forms that kube-apiserver accepts', () => {
  const { features, nodePortRange } = requestOf(
    '--emulated-version=kube=1.34',
    '--feature-gates=A=true, B=0',
    '--feature-gates=kube:A=false',
    '--runtime-config=api/beta,apps/v1=false',
    '--service-node-port-range=100+9',
    '--allow-privileged',
  );
  expect(features).toEqual({
    emulatedVersion: '1.34',
    featureGates: { A: false, B: false },
    runtimeConfig: { 'api/beta': true, 'apps/v1': false },
    refusesPrivileged: false,
  });
  expect(nodePortRange).toEqual([100, 109]);
});

test.each([
  ['1.34', 'k8s/1.34.0-linux-amd64'],
  ['1.34.x', 'k8s/1.34.0-linux-amd64'],
  ['v1.33.5', 'k8s/1.33.5-linux-amd64'],
  ['34', null],
])('the version %s has the folder %s', (text, folder) => {
  const asked = readVersion(text);
  expect(asked && assetsFolder(asked, 'linux', 'x64')).toBe(folder);
});

test.each([
  [['--etcd-servers='], '--etcd-servers must be specified'],
  [[etcdServers, '--secure-port=x'], 'strconv.ParseInt: parsing "x": invalid syntax'],
  [[etcdServers, '--secure-port=0'], 'must be between 1 and 65535'],
  [[etcdServers, '--disable-admission-plugins=ServiceAcount'], 'plugin "ServiceAcount" is unknown'],
  [[etcdServers, '--feature-gates=ImageVolume'], 'missing bool value for ImageVolume'],
  [[etcdServers, '--feature-gates=ImageVolume=yes'], 'invalid value of ImageVolume=yes'],
  [[etcdServers, '--feature-gates=wardle:A=true'], 'component not registered: wardle'],
  [[etcdServers, '--runtime-config=apps/v1=no'], 'invalid value of apps/v1: no'],
  [[etcdServers, '--service-node-port-range=9-1'], 'a range such as 30000-32767'],
  [[etcdServers, '--enable-admission-plugins=Priority', '--disable-admission-plugins=Priority'], 'overlapped'],
  [[etcdServers, '--authorization-mode=rbac'], 'authorization-mode "rbac" is not a valid mode'],
])('%j is refused', (words, text) => {
  expect(readServerFlags(words)).toMatchObject({ type: 'refused', exitCode: 1, text: expect.stringContaining(text) });
});

test('the tables know the flags with an effect, and the plugins that an API server can leave out', () => {
  const known = new Set([...serverFlags.switches, ...serverFlags.valued]);
  expect([...effectiveFlags].filter((name) => !known.has(name))).toEqual([]);
  expect([...usualPlugins].sort()).toEqual([...admissionPlugins].sort());
  expect([...optionalPlugins]).toEqual(serverOptionalPlugins);
});

const alone = defaultEnvtestOptions;

test.each<readonly [Record<string, string>, EnvtestOptions | string]>([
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
  [{ THREEMASTER_MASTERS: 'three' }, 'THREEMASTER_MASTERS must be an integer from 1 to 7, not "three"'],
  [
    { THREEMASTER_NAME: 'My test' },
    'THREEMASTER_NAME must be 1 to 40 lower-case letters, digits or dashes, not "My test"',
  ],
])('the variables %j', (variables, shape) => {
  expect(readEnvtestOptions(variables)).toEqual(shape);
});

test('the folder has the programs of envtest, and paths with quotes are safe', () => {
  const files = programFiles({
    node: '/n',
    program: "/it's/p.cjs",
    folder: '/f',
    version: '1.0.0',
    release: '1.34',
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
