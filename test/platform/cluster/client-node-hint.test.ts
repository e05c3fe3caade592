/** The hint for client-node's error "reading 'bind'". Only programs with this problem get it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientNodeHint } from '../../../src/platform/cluster/client-node-hint.ts';

test.each([
  ['8.14.1', '20.20.2', true],
  ['8.14.1', '22.19.0', false],
  ['7.30.2', '20.20.2', false],
  [null, '20.20.2', false],
])('undici %s on Node.js %s: %s', (undici, nodeVersion, isTold) => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-hint-'));
  try {
    if (undici !== null) {
      install(folder, '@kubernetes/client-node', '2.0.1');
      install(folder, 'undici', undici);
    }
    const hint = clientNodeHint(nodeVersion, folder);
    expect(hint === null ? null : hint.includes('"overrides": { "undici": "^7" }')).toBe(isTold ? true : null);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

function install(folder: string, name: string, version: string): void {
  const place = join(folder, 'node_modules', name);
  mkdirSync(place, { recursive: true });
  writeFileSync(join(place, 'package.json'), JSON.stringify({ name, version }));
  writeFileSync(join(place, 'index.js'), '');
}
