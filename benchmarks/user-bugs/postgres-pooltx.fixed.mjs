import { pooltxTest } from './postgres-pooltx.mjs';

export default pooltxTest(false);
