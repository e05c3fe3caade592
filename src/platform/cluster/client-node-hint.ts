/**
 * A hint for users of @kubernetes/client-node 2 on Node.js 20. Its dependency undici 8 fails there on import, with an
 * error that does not name the cause. The hint is printed when a program imports this package first.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** The first release of Node.js on which undici 8 works. */
const nodeMajorNeeded = 22;

/**
 * Returns the hint. Returns null if the program does not use client-node, or if this version of Node.js can import it.
 * `folder` is the folder of the program.
 */
export function clientNodeHint(nodeVersion: string, folder?: string): string | null {
  if (Number.parseInt(nodeVersion, 10) >= nodeMajorNeeded) return null;
  try {
    const client = createRequire(join(folder ?? process.cwd(), 'program.js')).resolve('@kubernetes/client-node');
    const undici = createRequire(client).resolve('undici/package.json');
    const { version } = JSON.parse(readFileSync(undici, 'utf8')) as { readonly version: string };
    if (Number.parseInt(version, 10) < 8) return null;
    return (
      `@kubernetes/client-node uses undici ${version} here, which needs Node.js ${nodeMajorNeeded} and fails on ${nodeVersion} with "Cannot read properties of ` +
      `undefined (reading 'bind')". Install @kubernetes/client-node@1, or put "overrides": { "undici": "^7" } into package.json, or use a newer Node.js.`
    );
  } catch {
    // client-node is not installed, or the folder has been deleted.
    return null;
  }
}
