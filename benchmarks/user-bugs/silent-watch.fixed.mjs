import { silentWatch } from './silent-watch.mjs';

export default silentWatch(false);
