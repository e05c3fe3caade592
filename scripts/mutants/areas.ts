/** The parts of the cluster that get mutations. A sample has equally many of each. */

export interface Area {
  readonly name: string;
  readonly folders: readonly string[];
  /** Vitest's filters for the unit tests of these folders. */
  readonly tests: readonly string[];
}

const apiServer = 'src/control-plane/apiserver';
const apiServerTests = ['basics', 'deletion', 'lists', 'replica-choice', 'store-feed', 'watch', 'write', 'allocation'];

export const areas: readonly Area[] = [
  { name: 'Raft', folders: ['src/store/raft'], tests: ['unit/raft/', 'script/raft/', 'paper/raft'] },
  {
    name: 'store',
    folders: ['src/store/mvcc', 'src/store/replica'],
    tests: ['unit/store/', 'script/mvcc/', 'paper/mvcc', 'paper/store'],
  },
  {
    name: 'API server',
    folders: [`${apiServer}/objects/cache`, `${apiServer}/objects/storage`, `${apiServer}/requests/watches`],
    tests: apiServerTests.map((name) => `unit/apiserver/${name}`),
  },
  { name: 'informers', folders: ['src/kubernetes/informers'], tests: ['unit/informers/', 'property/informers/'] },
  { name: 'controllers', folders: ['src/control-plane/controllers'], tests: ['unit/controllers/'] },
  { name: 'scheduler', folders: ['src/control-plane/scheduler'], tests: ['unit/scheduler/'] },
  { name: 'kubelet', folders: ['src/node/kubelet'], tests: ['unit/kubelet/'] },
];
