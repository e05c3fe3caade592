import { relistenTest } from './postgres-relisten.mjs';

export default relistenTest(false);
