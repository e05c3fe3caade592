/**
 * Goal: the running actors always equal the planned ones, also if a thread fails while actors are added and removed.
 * Method: a launcher with a fabric that only records calls, and starts threads when the test says so.
 */

import { expect, test } from 'vitest';
import { Faults } from '../../../src/cluster/fabric/faults.ts';
import { LifecycleQueue } from '../../../src/cluster/fabric/lifecycle-queue.ts';
import { areLinked } from '../../../src/cluster/topology/links.ts';
import type { Fabric } from '../../../src/runtime/fabric/fabric.ts';
import { Launcher } from '../../../src/runtime/fabric/launcher.ts';
import type { ThreadDesign } from '../../../src/runtime/fabric/topology.ts';
import type { ActorSpec } from '../../../src/runtime/host/cell.ts';

const never = new Promise<void>(() => {});

/** Threads with the actors that run on them. */
class StandInFabric {
  readonly running = new Map<string, Set<string>>();
  readonly paused = new Set<string>();
  /** What the start of a thread waits for. */
  starting: Promise<void> = Promise.resolve();

  async startThread({ name }: { readonly name: string }): Promise<void> {
    await this.starting;
    this.running.set(name, new Set());
  }

  async startActors(thread: string, specs: readonly ActorSpec[]): Promise<void> {
    for (const { path } of specs) this.#on(thread).add(path);
  }

  async killActor(thread: string, path: string): Promise<void> {
    if (this.paused.has(thread)) return never;
    await Promise.resolve();
    this.#on(thread).delete(path);
  }

  async suspendActor(): Promise<void> {}

  async resumeActor(): Promise<void> {}

  async killThread(name: string): Promise<void> {
    this.running.delete(name);
  }

  async link(): Promise<void> {}

  pauseThread(name: string): void {
    this.paused.add(name);
  }

  resumeThread(name: string): void {
    this.paused.delete(name);
  }

  wallMs(): number {
    return 0;
  }

  isPaused(name: string): boolean {
    return this.paused.has(name);
  }

  crash(name: string, launcher: Launcher): void {
    this.running.delete(name);
    launcher.noteCrash(name);
  }

  runs(thread: string): string[] {
    return [...(this.running.get(thread) ?? [])].toSorted();
  }

  #on(thread: string): Set<string> {
    const actors = this.running.get(thread);
    if (actors === undefined) throw new Error(`no thread ${thread}`);
    return actors;
  }
}

function design(...paths: readonly string[]): ThreadDesign {
  return { name: 'server', entry: 'master', actors: paths.map((path) => ({ path, role: path, args: () => null })) };
}

async function standing(...paths: readonly string[]): Promise<{ fabric: StandInFabric; launcher: Launcher }> {
  const fabric = new StandInFabric();
  const topology = { threads: new Map([['server', design(...paths)]]) };
  const launcher = new Launcher({
    fabric: fabric as unknown as Fabric,
    topology,
    areLinked,
    ownThread: 'main',
    ownPaths: [],
  });
  await launcher.start();
  return { fabric, launcher };
}

test('actors that are added to a thread while it is started again run on it', async () => {
  const { fabric, launcher } = await standing('store');
  fabric.crash('server', launcher);
  let start = (): void => {};
  fabric.starting = new Promise((resolve) => {
    start = resolve;
  });
  const again = launcher.startAgain('server');
  const added = launcher.add(design('apiserver'));
  start();
  await Promise.all([again, added]);
  expect(fabric.runs('server')).toEqual(['apiserver', 'store']);
});

test('actors that are added to a thread that is down start with it', async () => {
  const { fabric, launcher } = await standing('store');
  fabric.crash('server', launcher);
  await launcher.add(design('apiserver'));
  expect(fabric.runs('server')).toEqual([]);
  await launcher.startAgain('server');
  expect(fabric.runs('server')).toEqual(['apiserver', 'store']);
});

test('replacing a thread keeps a killed actor down until its restart, and resets a suspended one', async () => {
  const { fabric, launcher } = await standing('store', 'apiserver', 'gateway');
  await launcher.killActors('server', ['store']);
  await launcher.suspendActors('server', ['gateway']);
  fabric.crash('server', launcher);
  await launcher.startAgain('server');
  expect(fabric.runs('server')).toEqual(['apiserver', 'gateway']);
  expect(['store', 'gateway'].map((path) => launcher.isActorDown(path))).toEqual([true, false]);
  await launcher.startActorsAgain('server', ['store']);
  expect(launcher.isActorDown('store')).toBe(false);
  expect(fabric.runs('server')).toEqual(['apiserver', 'gateway', 'store']);
});

test('restarting one actor of a killed thread leaves the others down until they are restarted', async () => {
  const { fabric, launcher } = await standing('store', 'apiserver');
  await launcher.killActors('server', ['store']);
  await launcher.kill('server');
  await launcher.killActors('server', ['store']);
  await launcher.startActorsAgain('server', ['store']);
  expect(fabric.runs('server')).toEqual(['store']);
  expect(launcher.isActorDown('apiserver')).toBe(true);
  await launcher.startActorsAgain('server', ['apiserver']);
  expect(fabric.runs('server')).toEqual(['apiserver', 'store']);
});

test('a part of a thread that crashed comes back with the others', async () => {
  const { fabric, launcher } = await standing('store', 'apiserver');
  fabric.crash('server', launcher);
  await launcher.startActorsAgain('server', ['store']);
  expect(fabric.runs('server')).toEqual(['apiserver', 'store']);
});

test('resume does not restart killed actors, and suspend has no effect on a dead thread', async () => {
  const { launcher } = await standing('store', 'apiserver');
  await launcher.killActors('server', ['store']);
  await launcher.resumeActors('server', ['store']);
  expect(launcher.isActorDown('store')).toBe(true);
  await launcher.kill('server');
  await launcher.suspendActors('server', ['apiserver']);
  expect(launcher.isActorDown('apiserver')).toBe(false);
});

test('two concurrent removals both take effect permanently', async () => {
  const { fabric, launcher } = await standing('a', 'b', 'c');
  await Promise.all([launcher.removeActors('server', ['a']), launcher.removeActors('server', ['b'])]);
  expect(fabric.runs('server')).toEqual(['c']);
  fabric.crash('server', launcher);
  await launcher.startAgain('server');
  expect(fabric.runs('server')).toEqual(['c']);
});

test('a thread ends when all its actors are removed at once', async () => {
  const { fabric, launcher } = await standing('a', 'b');
  await Promise.all([launcher.removeActors('server', ['a']), launcher.removeActors('server', ['b'])]);
  expect(fabric.running.has('server')).toBe(false);
  expect(launcher.topology.threads.size).toBe(0);
});

test('removing an actor from a paused thread neither blocks nor affects its neighbours', async () => {
  const { fabric, launcher } = await standing('a', 'b');
  fabric.paused.add('server');
  await launcher.removeDesigns([design('a')]);
  expect(launcher.holds('b')).toBe(true);
  expect(launcher.holds('a')).toBe(false);
  expect(fabric.running.has('server')).toBe(true);
});

test('a thread ends when its last actor is removed', async () => {
  const { fabric, launcher } = await standing('a', 'b');
  await launcher.removeDesigns([design('a'), design('b'), design('b')]);
  expect(fabric.running.has('server')).toBe(false);
  expect(launcher.topology.threads.size).toBe(0);
});

test('a paused target is resumed by the same name after the actors on its thread have changed', async () => {
  const { fabric, launcher } = await standing('store', 'apiserver');
  const faults = new Faults({
    queue: new LifecycleQueue(fabric as unknown as Fabric),
    fabric: fabric as unknown as Fabric,
    launcher,
    emit: () => {},
    hasReplicas: true,
    clients: new Map(),
    roster: { isRetired: () => false },
    isPod: () => false,
    masters: () => [],
    etcdServers: () => ({}),
    nodes: () => [],
    tcpMembers: () => [],
    planned: () => [],
  });
  await faults.pause('store');
  await launcher.removeDesigns([design('apiserver')]);
  expect(faults.isRunning('store')).toBe(false);
  await faults.resume('store');
  expect(faults.isRunning('store')).toBe(true);

  await faults.pause('store');
  await launcher.add(design('apiserver'));
  expect(faults.isRunning('store')).toBe(false);
  await faults.resume('store');
  expect(faults.isRunning('store')).toBe(true);
});
