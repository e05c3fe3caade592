import { paxos } from './paxos.mjs';

export default paxos(false);
