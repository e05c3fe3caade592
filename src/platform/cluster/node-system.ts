/** The event loop and the operating system, as Node.js shows them. */

import { AsyncResource } from 'node:async_hooks';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import { pathToFileURL } from 'node:url';
import type { Environment, OperatingSystem } from '../../cluster/options/environment.ts';
import { readAcceptedKeys, readTokenKey } from '../data-directory/token-keys.ts';
import { importModules } from '../io/modules.ts';
import { dataFileProblem } from '../io/output-file.ts';
import { readTextFile } from '../io/text-file.ts';
import { system } from '../system/system.ts';
import { userShell } from '../system/user-shell.ts';

export const nodeSystem: OperatingSystem = {
  hasNamespaces: system.hasNamespaces,
  hasLoopbackNetwork: system.hasLoopbackNetwork,
  pem: {
    checkCertificate: (certificate) => void new X509Certificate(certificate),
    isKeyOf: (certificate, key) => new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key)),
    readTokenKey,
    readAcceptedKeys,
  },
  processors: () => availableParallelism(),
  shell: userShell,
  joinPath: join,
  absolutePath: resolve,
  fileUrl: (path) => pathToFileURL(resolve(path)).href,
  fileType(path) {
    if (!existsSync(path)) return null;
    return statSync(path).isDirectory() ? 'folder' : 'file';
  },
  dataFileProblem,
  readTextFile,
  listenablePort,
};

export const nodeEnvironment: Environment = {
  nextTurn: () => new Promise((done) => setImmediate(done)),
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  activeResources: () => process.getActiveResourcesInfo(),
  captureContext() {
    const context = new AsyncResource('ClientStream');
    return (run) => context.runInAsyncScope(run);
  },
  compileModule: async (specifier) => (await import('../io/user-modules/compile.ts')).compileModule(specifier),
  importModules,
  warn: (text, type) => process.emitWarning(text, type),
  os: nodeSystem,
};

/** Checks the port by listening at it for a moment. */
async function listenablePort(host: string, port: number): Promise<number> {
  const server = createServer();
  try {
    server.listen({ host, port });
    await once(server, 'listening');
    const bound = server.address();
    return typeof bound === 'object' && bound !== null ? bound.port : port;
  } finally {
    server.close();
  }
}
