/** One process of the benchmark `actors`: `run.ts [CROWD]`. Prints its figures as JSON. */
import { measureAsks } from './asks.ts';
import { type Crowd, measureCrowd } from './crowd.ts';

const [crowd] = process.argv.slice(2);
const figures = await (crowd === undefined ? measureAsks() : measureCrowd(JSON.parse(crowd) as Crowd));
process.stdout.write(JSON.stringify(figures), () => process.exit(0));
