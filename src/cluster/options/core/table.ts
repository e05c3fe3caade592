/**
 * The table of cluster options, with one row (row.ts) for each. Everything else is derived from it: the checks and
 * defaults of `Cluster.start`, the flags of the CLI, the options that the CLI saves for the next start, the keys of
 * config files and their schema, the environment variables of envtest, and the tables of the manual (`npm run docs`).
 */
import {
  accepting,
  callback,
  either,
  exactFields,
  exactly,
  fields,
  listOf,
  numberFrom,
  object,
  options,
  pathOrUrl,
  recordOf,
  secret,
  text,
  textMatching,
  wholeNumber,
  withSchema,
} from '../../../base/argument-checks.ts';
import { bugNames } from '../../../base/bugs.ts';
import { masterGroups, mastersMax } from './control-plane.ts';
import { notSimulatedRow } from './not-simulated.ts';
import { readPublishRequest } from './publish-request.ts';
import type { Rows } from './row.ts';
import { shareRow } from './share.ts';
import {
  anyText,
  choice,
  commaList,
  count,
  matching,
  onOrOff,
  path,
  repeated,
  switches,
  type ValueType,
} from './value-types.ts';

export const nodesMax = 5_000;

const seed = wholeNumber(0, Number.MAX_SAFE_INTEGER);
const port = count(1, 65_535);
const token = matching(/^[!-~]{8,256}$/, '8 to 256 visible ASCII characters');
const passwords = accepting(
  'an object with a password for each user name, and no colon in the names',
  (users) => object()(users) === null && Object.entries(users as object).every(isUser),
  { type: 'object', additionalProperties: { type: 'string' } },
);
const registryFields = exactFields(
  {},
  { port: wholeNumber(0, 65_535), users: secret(passwords) },
  'true, false or an object',
);
const publishedPort = exactFields(
  { service: text('the name of a Service') },
  {
    port: wholeNumber(0, 65_535),
    address: text(),
    servicePort: either('a port as a number or name', text(), wholeNumber(1, 65_535)),
    namespace: text(),
  },
  'an object such as { service: "web", port: 8080 }',
);
const manifest = either('a path, a URL, YAML or an object', pathOrUrl, fields({ kind: text() }));
const noSockets = { simulated: 'a simulated cluster has no sockets' };
const ownStore = { etcd: 'with an external etcd, the masters have no store of their own' };

/** The options of `Cluster.start`, in the order of the manual. */
export const clusterOptions = {
  masters: {
    ...count(1, mastersMax),
    default: 1,
    help: `the number of masters that each run a store replica, 1 to ${mastersMax}`,
    flag: { usage: '--masters <count>', default: 3 },
    variable: { name: 'THREEMASTER_MASTERS', default: 1, help: 'with 3, a master can fail while your operator runs' },
  },
  learners: {
    check: wholeNumber(0, mastersMax - 1),
    default: 0,
    help: 'the number of non-voting masters. Writes do not wait for them',
    excludes: ownStore,
  },
  controlPlane: {
    check: masterGroups,
    help: 'groups of masters with chosen `parts`, `replicas` and `emulatedVersion`, such as an external etcd topology or an arbiter. Up to 12 masters, of which up to 7 have a store',
    page: 'control-planes.md',
  },
  loadBalancer: {
    check: options({
      healthPath: textMatching(
        /^\/(healthz|livez|readyz)(\/ping|\?[\w=&/-]+)?$/,
        '/readyz, /livez or /healthz, also with /ping or ?exclude=etcd',
      ),
      intervalMs: wholeNumber(10, 60_000),
      failures: wholeNumber(1, 100),
      successes: wholeNumber(1, 100),
      connections: wholeNumber(0, 10_000),
    }),
    help: 'a load balancer like HAProxy in front of the API servers: `healthPath`, `intervalMs`, `failures`, `successes` and `connections`',
    page: 'control-planes.md#the-load-balancer',
  },
  nodes: {
    ...count(0, nodesMax),
    default: 1,
    help: `the number of worker nodes, 0 to ${nodesMax}`,
    flag: { usage: '--nodes <count>', default: 3 },
    variable: { name: 'THREEMASTER_NODES', default: 0, help: 'adds nodes and a scheduler, so that pods start' },
  },
  threadsPerMaster: {
    check: wholeNumber(1, 3),
    help: 'the number of threads per master. The default depends on the number of CPUs',
    page: '../concepts/actors-and-threads.md',
  },
  mastersPerThread: {
    check: wholeNumber(1, mastersMax),
    default: 1,
    help: 'the number of masters that share a thread. 3 halves the CPU time of three masters on few CPUs',
  },
  nodesPerThread: {
    check: wholeNumber(1, nodesMax),
    help: 'the number of nodes that share a thread. The default depends on the number of CPUs',
  },
  dedicatedThreads: {
    ...onOrOff,
    default: false,
    help: 'gives every node and every controller a thread of its own, so that one that never yields stops no other',
    page: '../concepts/actors-and-threads.md',
    flag: {
      usage: '--dedicated-threads',
      negation: { value: false, help: 'lets nodes and controllers share threads' },
    },
  },
  machines: {
    check: listOf(object(), 'a list of profiles'),
    default: [],
    help: 'CPUs, memory, zone, kernel, runtime and static pods of the nodes',
  },
  nodeGroups: {
    check: listOf(object(), 'a list of { name, min, max }'),
    parse: repeated(readNodeGroup),
    form: 'NAME:MIN:MAX, such as workers:0:5',
    default: [],
    help: 'groups of nodes that grow when pods cannot be scheduled, and shrink when nodes are idle',
    flag: { usage: '--node-group <name:min:max>', isRepeatable: true },
  },
  name: {
    ...matching(/^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/, '1 to 40 lower-case letters, digits or dashes'),
    default: 'default',
    help: 'the name of the cluster',
    variable: { name: 'THREEMASTER_NAME', default: 'envtest', help: 'the name of the cluster in `threemaster list`' },
  },
  port: {
    ...port,
    help: 'the port of the API on loopback (default: the one in the data directory, or a free port)',
    flag: { usage: '--port <port>', isTransient: true },
  },
  adminToken: {
    ...anyText,
    check: secret(token.check),
    help: "the administrator's bearer token (default: the one in the data directory, or a random one)",
    flag: {
      usage: '--token <token>',
      help: "the administrator's bearer token. To hide it from other users of the machine, set THREEMASTER_TOKEN instead",
      isTransient: true,
    },
  },
  dataDirectory: {
    ...path,
    help: 'the data directory, which persists every acknowledged write. Without it, the data is lost when the cluster stops',
    excludes: { simulated: 'the disks of a simulated cluster are simulated too' },
    flag: { usage: '--data-dir <folder>' },
  },
  cutDamagedLog: {
    ...onOrOff,
    default: false,
    help: 'starts a single-master cluster whose log is damaged by truncating the log at the damage; later writes are lost',
    page: 'data-directories.md#damaged-data-directories',
    excludes: ownStore,
    flag: { usage: '--cut-damaged-log', isTransient: true },
  },
  bugs: {
    ...commaList(choice(bugNames)),
    default: [],
    help: 'injects known control-plane bugs into the masters; `threemaster lab score` lists them',
    page: 'workloads.md#known-bugs',
    excludes: { etcd: 'most of the bugs are in the store of the masters' },
    flag: { usage: '--bugs, --bug <names>', isTransient: true },
  },
  profile: {
    ...choice(['fast', 'kubernetes']),
    default: 'fast',
    help: '`fast` recovers from faults in under a second; `kubernetes` has the timeouts and errors of real Kubernetes',
    page: 'profiles.md',
    flag: { usage: '--profile <timing>', default: 'fast' },
  },
  timing: {
    check: object(),
    default: {},
    help: 'overrides timings of the profile, such as `electionTimeoutMs` and `roleLeaseSeconds`',
    page: 'profiles.md#timing',
  },
  fence: {
    ...onOrOff,
    default: true,
    help: 'the store rejects late writes of former controller and scheduler leaders, which Kubernetes accepts',
    page: 'profiles.md#the-fence',
    flag: { usage: '--fence', negation: { value: false, help: 'accepts late writes of former leaders' } },
  },
  preVote: {
    ...onOrOff,
    help: 'Raft PreVote: a master checks that it could win before it starts an election (default: true)',
    page: 'control-planes.md#raft',
    excludes: ownStore,
    flag: { usage: '--pre-vote', negation: { value: false, help: 'disables Raft PreVote' } },
  },
  checkQuorum: {
    ...onOrOff,
    help: 'Raft CheckQuorum: a leader steps down when it loses its quorum, and its followers ignore other candidates (default: true)',
    page: 'control-planes.md#raft',
    excludes: ownStore,
    flag: { usage: '--check-quorum', negation: { value: false, help: 'disables Raft CheckQuorum' } },
  },
  readMode: {
    ...choice(['readIndex', 'lease', 'local']),
    help: 'how the store serves reads: confirmed by a quorum (`readIndex`, the default), under the leader `lease`, or from the `local` replica, which may be stale',
    page: 'control-planes.md#raft',
    excludes: ownStore,
    flag: { usage: '--read-mode <mode>' },
  },
  kubernetes: {
    ...onOrOff,
    default: true,
    help: '`false` starts only the store replicas, for actors, locks, elections and the etcd API',
    page: 'library.md#without-kubernetes',
    flag: {
      usage: '--kubernetes',
      help: 'runs Kubernetes on the store (default)',
      negation: {
        value: false,
        help: 'starts only the store replicas; with --serve-etcd, they act as an etcd cluster',
      },
    },
  },
  controllers: {
    ...commaList({ ...anyText, parse: (name) => (name === 'all' ? '*' : name) }),
    help: "the controllers that run, such as `['*', '-job-controller']` (default: all). With `[]` and `nodes: 0` only the API runs",
    flag: {
      usage: '--controllers <list>',
      help: "the controllers that run, separated by commas: `'*'` for all (default), NAME for one, -NAME to leave one out",
    },
    variable: {
      name: 'THREEMASTER_CONTROLLERS',
      default: [],
      help: '`all`, or names such as `garbage-collector-controller,namespace-controller`. With them, namespaces disappear and owned objects are deleted',
    },
  },
  scheduler: {
    check: either('false or a configuration', object(), exactly(false)),
    default: {},
    help: 'profiles of KubeSchedulerConfiguration v1, modules with plugins, or `false` for none',
  },
  apiServer: {
    check: secret(object()),
    default: {},
    help: 'certificates, keys and other settings that kube-apiserver takes as flags',
  },
  emulatedVersion: {
    ...matching(/^1\.\d+$/, 'a release of Kubernetes such as 1.34'),
    help: 'the Kubernetes version whose APIs and default feature gates are emulated, 1.33 to 1.36 (default)',
    page: 'versions.md',
    flag: { usage: '--emulated-version <version>' },
  },
  featureGates: {
    ...switches('MaxUnavailableStatefulSet=true'),
    help: 'turns feature gates of the API servers on or off, such as `MaxUnavailableStatefulSet`',
    page: 'versions.md#feature-gates',
    flag: { usage: '--feature-gates <name=true,...>', isRepeatable: true },
  },
  runtimeConfig: {
    ...switches('resource.k8s.io/v1beta2=true'),
    help: 'turns APIs on or off, such as `resource.k8s.io/v1beta2` or `api/beta`',
    page: 'versions.md#api-versions',
    flag: { usage: '--runtime-config <api=true,...>', isRepeatable: true },
  },
  runtime: {
    ...choice(['simulated', 'worker', 'process', 'containers']),
    default: 'simulated',
    help: 'how pods without a RuntimeClass run: as fakes (`simulated`), as a `worker` thread, as a `process`, or as Linux `containers`',
    page: 'runtimes.md',
    flag: { usage: '--runtime <handler>' },
  },
  images: {
    check: recordOf(pathOrUrl, 'an object with the module of each image'),
    default: {},
    help: 'the folder, Dockerfile or module of each image, for the runtime `worker`',
    page: 'runtimes.md',
  },
  shareWithPods: shareRow,
  notSimulated: notSimulatedRow,
  registry: {
    ...(port as ValueType<number | boolean>),
    check: withSchema({ ...registryFields.schema, type: ['boolean', 'object'] }, (value) =>
      typeof value === 'boolean' ? null : registryFields(value),
    ),
    default: false,
    help: 'serves an image registry on loopback, at the given port or any free one',
    page: 'images.md',
    excludes: noSockets,
    flag: { usage: '--registry [port]', negation: { value: false, help: 'stops serving the image registry' } },
  },
  registryMirrors: {
    check: recordOf(text('a registry such as 127.0.0.1:5000')),
    parse: addMirror,
    form: 'FROM=TO, such as docker.io=127.0.0.1:5000',
    default: {},
    help: 'tries this mirror first when pulling from a registry',
    page: 'images.md#mirrors',
    flag: {
      usage: '--registry-mirror <from=to>',
      isRepeatable: true,
      negation: { value: {}, help: 'removes all mirrors' },
    },
  },
  cni: {
    check: exactFields({ confDir: path.check }, { binDir: path.check }),
    help: 'connects Linux containers to a network of CNI plugins',
    page: 'network.md#a-network-of-your-own',
    fieldFlags: {
      confDir: {
        ...path,
        isRequired: true,
        help: 'connects Linux containers to the network of the first CNI configuration in this folder, such as /etc/cni/net.d',
        flag: { usage: '--cni-conf-dir <folder>', negation: { value: null, help: 'uses the built-in network again' } },
      },
      binDir: {
        ...path,
        help: 'the folder with the CNI plugins (default: where packages install them)',
        flag: { usage: '--cni-bin-dir <folder>' },
      },
    },
  },
  stages: {
    check: either('a YAML string or a list of Stage objects', text(), listOf(object())),
    default: [],
    help: 'Stage objects of KWOK, which define the behaviour of fake pods',
    page: 'simulated-containers.md#stages',
  },
  apply: {
    check: either('a manifest or a folder, or a list of them', manifest, listOf(manifest)),
    parse: repeated(path.parse),
    form: 'a path',
    isPath: true,
    default: [],
    help: 'manifests, or folders with manifests, that are applied at each start',
    page: 'options.md#manifests',
    flag: { usage: '--apply <path>', isRepeatable: true, negation: { value: [], help: 'applies no manifests' } },
  },
  publish: {
    check: listOf(publishedPort),
    parse: repeated(readPublishRequest),
    form: 'PORT:SERVICE or PORT:SERVICE:PORT, such as 8080:web:80',
    default: [],
    help: "publishes Services on ports of 127.0.0.1, such as `[{ service: 'web', port: 8080 }]`",
    page: 'network.md#published-ports',
    excludes: noSockets,
    flag: {
      usage: '--publish <port:service:port>',
      help: 'publishes a Service on a port of 127.0.0.1, as `[ADDRESS:]PORT:[NAMESPACE/]SERVICE[:PORT]`',
      isRepeatable: true,
    },
  },
  serveFaultPlans: {
    ...onOrOff,
    default: false,
    help: 'serves the kind FaultPlan, so that kubectl and other clients can inject faults',
    page: 'faults.md#plans-as-objects',
    excludes: { simulated: 'call cluster.faults.run' },
    flag: { usage: '--serve-fault-plans', negation: { value: false, help: 'stops serving the kind FaultPlan' } },
  },
  serveEtcd: {
    ...onOrOff,
    default: false,
    help: "serves etcd's API on loopback and to pods, for etcdctl and other clients of etcd",
    page: 'etcd-api.md',
    excludes: ownStore,
    flag: { usage: '--serve-etcd', negation: { value: false, help: "stops serving etcd's API" } },
  },
  etcd: {
    check: secret(object()),
    help: 'stores the data in an external etcd',
    page: 'external-etcd.md',
    fieldFlags: {
      servers: {
        ...commaList(matching(/^https?:\/\/[^/]/, 'a URL such as https://10.0.0.1:2379')),
        isRequired: true,
        help: "stores the data in an external etcd: URLs such as https://10.0.0.1:2379, separated by commas, or '' for none",
        flag: { usage: '--etcd-servers <urls>' },
      },
      caFile: { ...path, help: 'the CA certificate for etcd', flag: { usage: '--etcd-cafile <file>' } },
      certFile: { ...path, help: 'the client certificate for etcd', flag: { usage: '--etcd-certfile <file>' } },
      keyFile: { ...path, help: 'the client key for etcd', flag: { usage: '--etcd-keyfile <file>' } },
      prefix: {
        ...anyText,
        default: '/registry',
        help: 'the prefix of all keys of the cluster in etcd',
        flag: { usage: '--etcd-prefix <path>' },
      },
    },
  },
  bind: {
    // The cluster itself listens at 127.0.0.1.
    ...matching(
      /^(?!0\.0\.0\.0$|127\.0\.0\.1$)((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/,
      'an IPv4 address at which other machines reach this one, such as 10.0.0.1',
    ),
    help: 'also listens on this IPv4 address, so that other machines can connect. With an external etcd, they can also join',
    page: '../guides/several-machines.md',
    excludes: noSockets,
    flag: { usage: '--bind <address>' },
  },
  store: {
    check: options({
      quotaBytes: numberFrom(1),
      formerQuotaBytes: numberFrom(1),
      segmentBytesMax: numberFrom(1),
      snapshotEveryEntries: numberFrom(1),
      snapshotEveryBytes: numberFrom(1),
      catchUpEntries: numberFrom(0),
      catchUpBytes: numberFrom(0),
      requestTimeoutMs: numberFrom(1),
      leaseCheckpointMs: numberFrom(1),
      historyMs: numberFrom(1),
    }),
    default: {},
    help: 'sizes of the store: quota, snapshots and segments. It keeps old revisions for `historyMs` (default: five minutes)',
    excludes: ownStore,
  },
  seed: { check: seed, help: 'determines all random choices except keys and tokens' },
  simulated: {
    check: exactFields({ seed }),
    help: '`{ seed }` runs the cluster on a simulated clock, network and disk, on the calling thread',
    page: 'library.md#simulated-clusters',
    excludes: { etcd: noSockets.simulated },
    isForPrograms: true,
  },
  log: { check: callback, help: 'a function that receives the log entries of the actors', isForPrograms: true },
  progress: {
    check: callback,
    default: (): void => {},
    help: 'a callback that reports what startup is waiting for',
    isForPrograms: true,
  },
} as const satisfies Rows;

/** The options of `threemaster start`: those of the library, and its own. */
export const startOptions = {
  config: {
    ...path,
    help: 'reads options from a YAML or JSON file. They replace those of earlier starts, and flags override them',
    page: 'options.md#config-file',
    flag: { usage: '--config <file>', isTransient: true },
  },
  ...clusterOptions,
  stagesFile: {
    ...anyText,
    isPath: true,
    help: "a YAML file with Stage objects of KWOK, which define the behaviour of fake pods, or '' for none",
    page: 'simulated-containers.md#stages',
    flag: { usage: '--stages <file>' },
  },
  kubeconfigFile: {
    ...path,
    help: 'also adds the cluster to this kubeconfig file, and makes it the current context',
    flag: { usage: '--kubeconfig <file>' },
  },
} as const satisfies Rows;

function readNodeGroup(
  given: string,
): { readonly name: string; readonly min: number; readonly max: number } | undefined {
  const [, name, min, max] = /^([a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?):(\d{1,4}):(\d{1,4})$/.exec(given) ?? [];
  return name === undefined || Number(min) > Number(max) ? undefined : { name, min: Number(min), max: Number(max) };
}

type Mirrors = Readonly<Record<string, string>>;

function addMirror(given: string, former: Mirrors = {}): Mirrors | undefined {
  const [, from, to] = /^([^=/]+)=([^=]+)$/.exec(given) ?? [];
  return from === undefined || to === undefined ? undefined : { ...former, [from]: to };
}

function isUser([name, password]: readonly [string, unknown]): boolean {
  return /^[^:]+$/.test(name) && typeof password === 'string' && password !== '';
}
