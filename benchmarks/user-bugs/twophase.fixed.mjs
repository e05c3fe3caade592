import { twophase } from './twophase.mjs';

export default twophase(false);
