import { votes } from './votes.mjs';

export default votes(false);
