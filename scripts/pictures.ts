/** Draws the pictures of runs in the manual again, from the examples that they belong to. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { must } from '../src/base/assert.ts';
import { pictureSvg } from '../src/lab/reports/core/picture/picture.ts';
import { blocksOf, pageOf } from '../test/support/report-pages.ts';

/** For each example, the file that it writes, and which of the runs of a page the manual shows. */
const pictures: Readonly<Record<string, readonly [file: string, run?: number]>> = {
  'external-etcd': ['external-etcd.html', 2],
  'load-balancer': ['load-balancer.html', 1],
  locks: ['locks.svg'],
  'pre-vote': ['pre-vote-false.svg'],
  recover: ['recover.svg'],
  'replace-all': ['replace-all.html', 0],
  'rolling-upgrade': ['rolling-upgrade.svg'],
  sites: ['sites.html', 2],
  'split-brain': ['split-brain.html', 0],
};

const folder = mkdtempSync(join(tmpdir(), 'threemaster-pictures-'));
for (const [example, [file, run]] of Object.entries(pictures)) {
  execFileSync(process.execPath, [resolve(`examples/masters/${example}.mjs`)], { cwd: folder, stdio: 'inherit' });
  const written = readFileSync(join(folder, file), 'utf8');
  writeFileSync(`docs/images/${example}.svg`, run === undefined ? written : pictureOn(written, run));
}
rmSync(folder, { recursive: true });

function pictureOn(html: string, run: number): string {
  const runs = blocksOf(pageOf({ toHtml: () => html }), 'runs').flatMap((block) => block.runs);
  return pictureSvg(must(runs[run], 'the page has the run').recording);
}
