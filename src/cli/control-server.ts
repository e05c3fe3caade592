/**
 * An HTTP server through which `status`, `kill` and other commands reach a cluster in another process. It listens on
 * loopback and requires a token.
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { rolloutsOf } from '../cluster/api/rollouts.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { EnteredFault } from '../cluster/faults/core/entered-fault.ts';
import { planOfEnteredFault } from '../cluster/faults/core/entered-fault.ts';
import type { FaultPlan } from '../cluster/faults/core/plan.ts';
import { MembershipError } from '../cluster/membership/membership-error.ts';
import { ClusterOptionsError } from '../cluster/options/options.ts';
import { RecoveryError } from '../cluster/recovery/recovery-error.ts';
import { listenHost } from '../cluster/topology/names.ts';
import { isSameText } from '../platform/io/crypto/same-text.ts';
import { actorsWithin } from './core/actors-report.ts';
import { controlBodyMax, controlPath, type PlainCommand, type Pong, parseControlCommand } from './core/control.ts';
import { holdLock } from './lock.ts';

export interface ControlServer {
  readonly url: string;
  readonly token: string;
  close(): void;
}

const keepAliveMs = 10_000;

export interface ControlHooks {
  /** Is called after the response to `stop` has been sent. */
  readonly onStop: () => void;
  /** Is awaited before the response to a command that has added or removed a node. */
  readonly onNodesChanged: () => Promise<void>;
}

/** Serves commands for `cluster`. */
export async function serveControl(cluster: Cluster, hooks: ControlHooks): Promise<ControlServer> {
  const token = randomBytes(24).toString('base64url');
  const server = createServer((request, response) => {
    // A client can give up while this process is frozen, so that its request cannot be read.
    respond(cluster, token, request, response, hooks).catch(() => response.destroy());
  });
  server.listen(0, listenHost);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://${listenHost}:${port}${controlPath}`,
    token,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function respond(
  cluster: Cluster,
  token: string,
  request: IncomingMessage,
  response: ServerResponse,
  { onStop, onNodesChanged }: ControlHooks,
): Promise<void> {
  if (!isSameText(request.headers.authorization ?? '', `Bearer ${token}`))
    return end(response, 401, { error: 'wrong token' });
  if (request.method !== 'POST' || request.url !== controlPath) return end(response, 404, { error: 'not found' });
  const body = await readBody(request);
  if (body === null) return end(response, 413, { error: `a command has at most ${controlBodyMax} bytes` });
  const parsed = parseControlCommand(body);
  if (parsed.type === 'malformed') return end(response, 400, { error: parsed.message });
  if (parsed.command.type === 'runFaults' || parsed.command.type === 'injectFault')
    return runFaults(cluster, parsed.command, response);
  if (parsed.command.type === 'holdLock') return holdLock(cluster, parsed.command, response);
  if (parsed.command.type === 'ping') return end(response, 200, pong(cluster));
  try {
    const result = await withWarnings(cluster, carryOut(cluster, parsed.command));
    if (parsed.command.type === 'addNode' || parsed.command.type === 'removeNode') await onNodesChanged();
    end(response, 200, result);
  } catch (error) {
    end(response, statusOf(error), { error: (error as Error).message });
  }
  if (parsed.command.type === 'stop') onStop();
}

/**
 * Runs a fault plan while the client is connected. Sends a space from time to time, because clients time out when they
 * receive nothing.
 */
async function runFaults(
  cluster: Cluster,
  asked: { readonly plan: object } | EnteredFault,
  response: ServerResponse,
): Promise<void> {
  const disconnected = new AbortController();
  response.on('close', () => disconnected.abort());
  const keepAlive = setInterval(() => response.write(' '), keepAliveMs);
  try {
    const plan = 'plan' in asked ? (asked.plan as FaultPlan) : planOfEnteredFault(asked);
    const report = await cluster.faults.run(plan, { signal: disconnected.signal });
    response.end(JSON.stringify(report));
  } catch (error) {
    response.end(JSON.stringify({ error: (error as Error).message }));
  } finally {
    clearInterval(keepAlive);
  }
}

/** Adds the warnings about faults that are logged during a command to its result. */
async function withWarnings(cluster: Cluster, work: Promise<object>): Promise<object> {
  const warnings: string[] = [];
  const logged = cluster.logs$.subscribe(({ actor, level, message }) => {
    if (actor === 'main/faults' && level === 'warn') warnings.push(message);
  });
  const result = await work.finally(() => logged.unsubscribe());
  return warnings.length === 0 ? result : { ...result, warnings };
}

function statusOf(error: unknown): number {
  if (error instanceof MembershipError || error instanceof RecoveryError) return 409;
  return error instanceof ClusterOptionsError ? 400 : 500;
}

async function carryOut(cluster: Cluster, command: PlainCommand): Promise<object> {
  switch (command.type) {
    case 'status':
      return readStatus(cluster, command.rollouts === true);
    case 'actors':
      return { actors: actorsWithin(await cluster.actors(), command.path) };
    case 'why': {
      const { object, namespace, sinceMs } = command;
      const options = { ...(namespace === null ? {} : { namespace }), ...(sinceMs === null ? {} : { sinceMs }) };
      return cluster.why(object, options);
    }
    case 'kill':
      await cluster.kill(command.member);
      return {};
    case 'pause':
      await cluster.pause(command.member, command.forMs === null ? {} : { forMs: command.forMs });
      return {};
    case 'slow': {
      const { member, runMs, ofMs, forMs } = command;
      await cluster.slow(member, { runMs, ofMs, ...(forMs !== null && { forMs }) });
      return {};
    }
    case 'resume':
      await cluster.resume(command.member);
      return {};
    case 'restart':
      await cluster.restart(command.member);
      return {};
    case 'partition':
      await cluster.partition(...command.groups);
      return {};
    case 'disturb':
      // A program can define faults for members that do not exist yet. On the command line, an unknown name is more
      // likely a typing error.
      for (const name of command.rules.flatMap(({ from, to }) => [from, to])) if (name !== '*') cluster.member(name);
      await cluster.disturb(...command.rules);
      return {};
    case 'heal':
      await cluster.heal();
      return {};
    case 'addMaster':
      return { member: (await cluster.addMaster({ learner: command.learner === true })).name };
    case 'promoteMaster':
      await cluster.promoteMaster(command.member);
      return {};
    case 'removeMaster':
      await cluster.removeMaster(command.member);
      return {};
    case 'recover':
      return cluster.recover(command.options);
    case 'addNode':
      return { member: (await cluster.addNode(command.group === null ? {} : { group: command.group })).name };
    case 'removeNode':
      await cluster.removeNode(command.member);
      return {};
    case 'dashboard': {
      const { url, fingerprint } = await cluster.dashboard(command.port === null ? {} : { port: command.port });
      return { url, fingerprint };
    }
    case 'joinToken':
      return { token: await cluster.joinToken(), url: cluster.access.machineUrl ?? '' };
    case 'saveSnapshot':
      return { ...(await cluster.saveSnapshot(command.path)) };
    case 'stop':
      return {};
  }
}

async function readStatus(cluster: Cluster, hasRollouts: boolean): Promise<object> {
  const { options, observer } = cluster.inspection;
  if (hasRollouts)
    return { ...(await cluster.status()), rollouts: options.kubernetes ? await rolloutsOf(observer.api) : [] };
  // The time of a paused cluster stands still, so the response would come only after `resume`. A watch can wait.
  if (!cluster.inspection.faults.isClusterPaused) return cluster.status();
  throw new ClusterOptionsError(pausedText(cluster));
}

function pong(cluster: Cluster): Pong {
  const { faults, roster } = cluster.inspection;
  if (faults.isClusterPaused) return { obstacle: pausedText(cluster) };
  const stopped = roster.members().filter((master) => faults.partsOf(master).some((path) => faults.isStopped(path)));
  if (2 * stopped.length < roster.members().length) return {};
  const are = stopped.length === 1 ? 'is' : 'are';
  return { obstacle: `${stopped.join(', ')} ${are} paused or down; see: threemaster status --name ${cluster.name}` };
}

function pausedText({ name }: Cluster): string {
  return `the whole cluster is paused; resume it with: threemaster resume cluster --name ${name}`;
}

/** Returns null if the body is too long. */
async function readBody(request: IncomingMessage): Promise<string | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > controlBodyMax) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

function end(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'Content-Type': 'application/json', Connection: 'close' });
  response.end(JSON.stringify(body));
}
