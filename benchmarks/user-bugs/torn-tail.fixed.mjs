import { tornTail } from './torn-tail.mjs';

export default tornTail(false);
