import { meters } from './meters.mjs';

export default meters(false);
