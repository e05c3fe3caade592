import { credits } from './credits.mjs';

export default credits(false);
