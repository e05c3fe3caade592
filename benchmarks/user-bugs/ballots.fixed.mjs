import { ballots } from './ballots.mjs';

export default ballots(false);
