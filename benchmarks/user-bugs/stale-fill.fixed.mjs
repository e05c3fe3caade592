import { staleFill } from './stale-fill.mjs';

export default staleFill(false);
