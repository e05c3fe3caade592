import { archive } from './archive.mjs';

export default archive(false);
