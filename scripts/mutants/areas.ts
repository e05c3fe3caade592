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
  { name: 'Raft', folders: ['src/store/raft'], tests: ['test/store/raft/'] },
  {
    name: 'store',
    folders: ['src/store/mvcc', 'src/store/replica'],
    tests: ['test/store/replica/', 'test/store/mvcc/', 'test/store/coordination/', 'test/actors/store/'],
  },
  {
    name: 'API server',
    folders: [`${apiServer}/objects/cache`, `${apiServer}/objects/storage`, `${apiServer}/requests/watches`],
    tests: apiServerTests.map((name) => `test/control-plane/apiserver/${name}`),
  },
  { name: 'informers', folders: ['src/kubernetes/informers'], tests: ['test/kubernetes/informers/'] },
  { name: 'controllers', folders: ['src/control-plane/controllers'], tests: ['test/control-plane/controllers/'] },
  { name: 'scheduler', folders: ['src/control-plane/scheduler'], tests: ['test/control-plane/scheduler/'] },
  { name: 'kubelet', folders: ['src/node/kubelet'], tests: ['test/node/kubelet/'] },
];
