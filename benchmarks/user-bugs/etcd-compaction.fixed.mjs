import { compactionTest } from './etcd-compaction.mjs';

export default compactionTest(false);
