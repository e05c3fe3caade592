/**
 * The demo: a cluster runs a shop, and a client buys from it all the time. The leading master is killed while the shop
 * is scaled. Then the shop is updated to a new version. The demo checks that a new leader was elected, how long that
 * took, that no acknowledged write was lost, and that no purchase failed.
 */

import type { EtcdOptions } from '../../cluster/options/etcd-options.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { plainLine, warningSink } from '../../cluster/reports/log-lines.ts';
import { Cluster } from '../../platform/cluster/node-platform.ts';
import { busyMachine, Checks, type DemoCheck, NotMetError } from './checks.ts';
import { ordersKept } from './customer.ts';
import {
  disturbedPods,
  isScaled,
  namespace,
  openShop,
  podsOf,
  renewShop,
  replicasAfter,
  type Shop,
  type ShopOptions,
  startShop,
} from './shop.ts';
import { lostWrites, writeThroughKill } from './writes.ts';

export interface DemoOptions extends ShopOptions {
  /** The name of the cluster. */
  readonly name: string;
  readonly masters: number;
  readonly nodes: number;
  readonly registryMirrors: Readonly<Record<string, string>>;
  /** The etcd that has the data. Null: the masters have a store of their own. */
  readonly etcd: EtcdOptions | null;
  /** Is called with a line for each warning and error of an actor. */
  readonly warn: (line: string) => void;
  /** Is called and awaited as soon as the cluster runs. */
  readonly onStarted: (cluster: Cluster) => Promise<void>;
}

/** Fields are missing if a check could not be made. */
interface Findings {
  applicationMs?: number;
  killed?: string;
  leader?: string;
  term?: number;
  /** The time from the kill to the next acknowledged write. */
  failoverMs?: number;
  scaledMs?: number;
  acknowledgedWrites?: number;
  lostWrites?: number;
  /** The address of the shop's page. */
  shop?: string;
  purchases?: number;
  failedPurchases?: number;
}

export interface DemoSummary extends Readonly<Findings> {
  readonly ok: boolean;
  readonly masters: number;
  readonly nodes: number;
  readonly startMs: number;
  readonly checks: readonly DemoCheck[];
}

/** The last warnings are shown only if a check fails, because the kill always causes some. */
const warningsMax = 50;

/** One master is killed, and the others must be a majority. */
const mastersMin = 3;

/** Runs the demo on a new cluster. The caller gets the running cluster and must stop it, also if checks have failed. */
export async function runDemo(
  options: DemoOptions,
): Promise<{ readonly cluster: Cluster; readonly summary: DemoSummary }> {
  const { name, masters, nodes, registryMirrors, etcd, print, warn, onStarted } = options;
  if (masters < mastersMin)
    throw new ClusterOptionsError(
      `the demo kills a master, so it needs at least ${mastersMin} masters, not ${masters}`,
    );
  print(`starting ${masters} masters and ${nodes} ${nodes === 1 ? 'node' : 'nodes'}`);
  const started = performance.now();
  const warnings: string[] = [];
  let isOver = false;
  const log = warningSink((line) => (isOver ? warn(line) : warnings.push(line)), plainLine);
  const given = { name, masters, nodes, registryMirrors, log };
  const cluster = await Cluster.start({ ...given, ...(etcd === null ? {} : { etcd }) });
  const startMs = performance.now() - started;
  print(`ready after ${startMs.toFixed(0)} ms at ${cluster.access.url}`);
  try {
    await onStarted(cluster);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  const checks = new Checks(print);
  const findings = await show(cluster, options, checks);
  isOver = true;
  if (!checks.ok) {
    for (const line of warnings.slice(-warningsMax)) warn(line);
    const busy = busyMachine();
    if (busy !== null) print(busy);
  }
  const summary = { ok: checks.ok, masters, nodes, startMs: Math.round(startMs), ...findings, checks: checks.all };
  return { cluster, summary };
}

async function show(cluster: Cluster, options: DemoOptions, checks: Checks): Promise<Findings> {
  const findings: Findings = {};
  let shop: Shop;
  const startedMs = cluster.nowMs();
  try {
    options.print(await startShop(cluster, options));
    findings.applicationMs = Math.round(cluster.nowMs() - startedMs);
    shop = await openShop(cluster);
  } catch (error) {
    checks.fail('the shop started', error as Error);
    return findings;
  }
  findings.shop = shop.url;
  options.print(`the shop runs at ${shop.url}, and a client places orders continuously`);
  try {
    await failOver(cluster, options.print, checks, findings);
    await checkShop(cluster, shop, checks, findings);
  } catch (error) {
    checks.fail('the leader was killed', error as Error);
  } finally {
    await shop.customer.leave();
  }
  return findings;
}

/** Kills the leader while the shop is scaled. */
async function failOver(
  cluster: Cluster,
  print: (line: string) => void,
  checks: Checks,
  findings: Findings,
): Promise<void> {
  const before = await podsOf(cluster);
  const killed = await cluster.leader();
  findings.killed = killed.name;
  print(`scaling the frontend to ${replicasAfter} pods, and killing ${killed.name}, which leads the store`);
  const scaledAt = cluster.nowMs();
  await cluster.api.scale('deployment/frontend', replicasAfter, { namespace });
  const writing = await writeThroughKill(cluster, () => killed.kill());
  await checks.make('a new leader was elected', async () => {
    const leader = await cluster.leader();
    const { term = 0 } = (await cluster.storeStatuses()).find(({ name }) => name === leader.name) ?? {};
    Object.assign(findings, { leader: leader.name, term });
    if (leader.name === killed.name) throw new NotMetError(`${leader.name} still leads`);
    return `${leader.name}, in term ${term}`;
  });
  await checks.make('writes continued', async () => {
    if (writing.failoverMs === undefined) throw new NotMetError('no write was acknowledged after the kill');
    findings.failoverMs = Math.round(writing.failoverMs * 10) / 10;
    return `the next write was acknowledged ${writing.failoverMs.toFixed(1)} ms after the kill`;
  });
  await checks.make('scaling continued', async () => {
    await cluster.waitFor('deployment/frontend', isScaled, { namespace });
    findings.scaledMs = Math.round(cluster.nowMs() - scaledAt);
    return `${replicasAfter} frontend pods were ready after ${findings.scaledMs} ms`;
  });
  await checks.make('no acknowledged write was lost', async () => {
    const lost = (await lostWrites(cluster, writing)).length;
    Object.assign(findings, { acknowledgedWrites: writing.acknowledged.length, lostWrites: lost });
    return unless(lost > 0, `${writing.acknowledged.length} acknowledged, ${lost} lost`);
  });
  await checks.make('running pods kept running', async () => {
    const disturbed = disturbedPods(before, await podsOf(cluster));
    const others = disturbed.map((name) => `, ${name} did`).join('');
    const kept = before.length - disturbed.length;
    return unless(disturbed.length > 0, `${kept} of ${before.length} did not restart${others}`);
  });
  await checks.make('the killed master was restarted', async () => {
    await killed.restart();
    await cluster.ready();
    return `${killed.name} has caught up`;
  });
}

/** Updates the shop while the client buys, and checks its orders. */
async function checkShop(cluster: Cluster, shop: Shop, checks: Checks, findings: Findings): Promise<void> {
  await checks.make('the shop was updated', async () => {
    await renewShop(cluster);
    return 'all frontend pods run version 2';
  });
  await checks.make('no purchase failed', async () => {
    const { made, failures } = await shop.customer.leave();
    Object.assign(findings, { purchases: made, failedPurchases: failures.length });
    const [first] = failures;
    const why = first === undefined ? '' : `; first error: ${first}`;
    const counts = `${made} succeeded during the kill and an update of the shop, ${failures.length} failed`;
    return unless(failures.length > 0, `${counts}${why}`);
  });
  await checks.make('no order was lost', async () => {
    const { made } = await shop.customer.leave();
    const kept = await ordersKept(shop.url);
    return unless(kept < made, `${kept} orders are on the volume`);
  });
}

function unless(isWrong: boolean, detail: string): string {
  if (isWrong) throw new NotMetError(detail);
  return detail;
}
