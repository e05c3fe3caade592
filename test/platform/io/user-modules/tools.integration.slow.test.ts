/** Debuggers, and Vitest's coverage and fake timers, work with actors in a project that has installed the package. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { type Files, linkPackages, temporaryProject } from './projects.ts';

const counter = `import { AskFailedError, defineActor } from 'threemaster';
import { step } from './step.js';
interface Unused {}
export default defineActor(import.meta.url, ({ actor, sleep }) => {
  let count: number = 0;
  return { asks: {
    simulated() {
      return (count += step());
    },
    async threads() {
      await sleep(1);
      return (count += (await import('./step.js')).step());
    },
    never() {
      return 0;
    },
    fails: () => actor('nobody').ask('anything').catch((error) => error instanceof AskFailedError),
  } };
});`;
const start = `(mode) => Cluster.start({ masters: 1, nodes: 0, controllers: [], ...(mode === 'simulated' && { simulated: { seed: 1 } }) })`;

async function runIn(files: Files, ...args: readonly string[]): Promise<{ folder: string; output: string }> {
  const folder = temporaryProject({
    'package.json': '{ "type": "module" }',
    'src/counter.ts': counter,
    'src/step.ts': 'export function step() {\n  return 2;\n}',
    'vitest.config.js': `export default { test: { testTimeout: 100_000, setupFiles: 'setup.js', server: { deps: { external: [/dist/] } } } };`,
    'setup.js': `import { vi } from 'vitest'; vi.useFakeTimers();`,
    ...files,
  });
  linkPackages(folder, 'threemaster', 'vitest', '@vitest/coverage-v8');
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder }).catch((failure) => {
    throw new Error(failure.stdout + failure.stderr);
  });
  return { folder, output: stdout };
}

test('coverage counts the handlers that have run, in simulation and on threads, under fake timers', async () => {
  const actorTest = `import { expect, test, vi } from 'vitest';
    import { Cluster } from 'threemaster';
    import counter from './src/counter.js';
    test.for(['simulated', 'threads'])('%s', async (mode) => {
      vi.useFakeTimers({ now: 0 });
      const cluster = await (${start})(mode);
      const actor = await cluster.spawn('counter', counter);
      expect([await actor.ask(mode), await actor.ask(mode), await actor.ask('fails')]).toEqual([2, 4, true]);
      await expect(cluster.waitFor('configmap/none', () => true, { timeoutMs: 50 })).rejects.toThrow(/Timed out/);
      await cluster.stop();
      expect(vi.getTimerCount()).toBe(0);
    });`;
  const options = ['--coverage', '--coverage.reporter=lcovonly', '--coverage.include=src/**'];
  const { folder } = await runIn({ 'actor.test.ts': actorTest }, 'node_modules/vitest/vitest.mjs', 'run', ...options);
  const [ofCounter, ofStep] = readFileSync(join(folder, 'coverage/lcov.info'), 'utf8').split('end_of_record');
  expect(ofCounter?.match(/^DA:(8|11|12|15),\d+/gm)).toEqual(['DA:8,2', 'DA:11,2', 'DA:12,2', 'DA:15,0']);
  expect(ofStep).toContain('DA:2,4');
});

test('the start of a cluster does not count towards the timeout of its test', async () => {
  const slowTest = `import { clusterTest } from 'threemaster/vitest';
    let stallMs = 1_100;
    function log() {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
      stallMs = 0;
    }
    const test = clusterTest({ nodes: 0, simulated: { seed: 1 }, log }, { timeoutMs: 1_000 });
    test('runs', ({ expect }) => expect(stallMs).toBe(0));`;
  const { output } = await runIn({ 'slow.test.ts': slowTest }, 'node_modules/vitest/vitest.mjs', 'run');
  expect(output).toContain('1 passed');
});

test('a breakpoint that a debugger sets through the source map stops an actor, in simulation and on threads', async () => {
  const main = `import { Session } from 'node:inspector';
    import { SourceMap } from 'node:module';
    import { Cluster } from 'threemaster';
    /** Returns the handler of a debugger that wants to stop in the second line of step.ts. */
    const debug = (post, name) => ({ method, params }) => {
      if (method === 'Debugger.paused') {
        console.log(name, 'stopped in', params.callFrames[0].functionName);
        post('Debugger.resume');
      }
      if (method !== 'Debugger.scriptParsed' || !params.sourceMapURL?.startsWith('data:')) return;
      const map = new SourceMap(JSON.parse(atob(params.sourceMapURL.split(',')[1])));
      if (map.payload.sources[0] !== import.meta.resolve('./src/step.ts')) return;
      const lineNumber = [...Array(params.endLine).keys()].find((line) => map.findEntry(line, 999).originalLine === 1);
      post('Debugger.setBreakpoint', { location: { scriptId: params.scriptId, lineNumber } });
    };
    const session = new Session();
    session.connect();
    for (const mode of ['simulated', 'threads']) {
      const cluster = await (${start})(mode);
      const actor = await cluster.spawn('counter', './src/counter.ts');
      await actor.ask('never');
      if (mode === 'simulated') {
        const scripts = [];
        const handle = debug((...call) => session.post(...call), mode);
        session.on('Debugger.scriptParsed', (message) => scripts.push(message)).on('Debugger.paused', handle);
        session.post('Debugger.enable');
        scripts.forEach(handle);
      } else {
        await new Promise((isSet) => {
          const poster = (sessionId) => (method, params) =>
            session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method, params }) });
          session.on('NodeWorker.attachedToWorker', ({ params }) => setImmediate(poster(params.sessionId), 'Debugger.enable'));
          session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
            const message = JSON.parse(params.message);
            if (message.result?.breakpointId) isSet();
            setImmediate(debug(poster(params.sessionId), mode), message);
          });
          session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
        });
      }
      await actor.ask('simulated', undefined, { timeoutMs: 60_000 });
      session.post('Debugger.disable');
      await cluster.stop();
    }`;
  const { output } = await runIn({ 'main.js': main }, 'main.js');
  expect(output).toBe('simulated stopped in step\nthreads stopped in step\n');
});
