import { revocations } from './revocations.mjs';

export default revocations(false);
