import { cursorTest } from './postgres-cursor.mjs';

export default cursorTest(false);
