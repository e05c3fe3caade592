import { backup } from './backup.mjs';

export default backup(false);
