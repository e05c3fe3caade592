import { raft } from './raft.mjs';

export default raft(false);
