import { scanner } from './scanner.mjs';

export default scanner(false);
