/**
 * Measures how long one, three and five masters need to recover when the leading master fails. Prints a table, and
 * writes pictures to failover.html.
 */
import { writeFileSync } from 'node:fs';
import { measureFailover } from 'threemaster/lab';

const report = await measureFailover({ masters: [1, 3, 5], rounds: 3, cluster: { simulated: { seed: 1 } } });
console.log(report.text);
writeFileSync('failover.html', report.toHtml());
