import { poolLeak } from './pool-leak.mjs';

export default poolLeak(false);
