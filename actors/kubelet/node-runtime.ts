/**
 * The container runtime of a node. It combines two runtimes in one actor: one for fake containers, which run no
 * process, and one for real programs. The handler of a sandbox determines which of the two runtimes runs it. Later
 * requests go to the runtime that has the sandbox, container or session. If neither has it, the fake runtime refuses
 * the request. This actor itself responds to requests about the whole node, and reports the changes of both runtimes.
 */

import type { NodeRuntimeArgs } from '../../src/cluster/actor-args/kubelet.ts';
import type { ProgramType } from '../../src/kubernetes/ports/programs-port.ts';
import type { RuntimeContainer, RuntimeProtocol, SandboxConfig } from '../../src/kubernetes/protocol/runtime.ts';
import { type RuntimeHandler, runtimeHandlers } from '../../src/kubernetes/protocol/runtime-handlers.ts';
import { FakeContainers } from '../../src/node/containers/fake/fake-containers.ts';
import { noShell } from '../../src/node/containers/fake/fake-shell.ts';
import { type NodeAdditions, noRealRuntime, type RealRuntime } from '../../src/node/containers/node-additions.ts';
import { ProgramRoutes } from '../../src/node/containers/program-routes.ts';
import { failure, reply } from '../../src/node/containers/replies.ts';
import type {
  ContainerRuntime,
  RuntimeAskInput,
  RuntimeEvents,
  RuntimeInput,
  RuntimeResult,
} from '../../src/node/kubelet/container-runtime.ts';
import type { IncarnationContext, StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { ClockReading, StreamId } from '../../src/runtime/actor/input.ts';
import type { ReplyOf } from '../../src/runtime/actor/protocol.ts';

export interface NodeRuntimeState {
  readonly fakes: FakeContainers;
  readonly programs: RealRuntime;
  /** False if real programs cannot run, as in simulation. */
  readonly hasPrograms: boolean;
  readonly handler: RuntimeHandler;
  /** The subscribers to changes. */
  readonly listeners: Set<StreamId>;
  readonly routes: ProgramRoutes;
  /** The uids of the pods that an injected fault keeps down: their containers cannot be created. */
  held: readonly string[];
}

type Asks = RuntimeProtocol['asks'];

const idCharacters = 56;

export function nodeRuntimeMachine(
  additions: NodeAdditions,
): StepMachine<NodeRuntimeArgs | null, NodeRuntimeState, RuntimeProtocol, RuntimeEvents> {
  return { init: (args, context) => init(additions, args, context), step, flush };
}

function init(
  { shell = noShell, openRealRuntime }: NodeAdditions,
  args: NodeRuntimeArgs | null,
  { random, wallMs }: IncarnationContext,
): NodeRuntimeState {
  const handler = args?.handler ?? 'simulated';
  const type: ProgramType = handler === 'simulated' ? 'worker' : handler;
  const newPrefix = (): string => random.text(idCharacters, '0123456789abcdef');
  return {
    fakes: new FakeContainers(args?.profiles ?? {}, newPrefix(), wallMs, shell),
    programs: openRealRuntime?.(newPrefix(), type, args?.programs?.startsAtOnce ?? 1) ?? noRealRuntime,
    hasPrograms: args?.programs !== undefined && openRealRuntime !== undefined,
    handler,
    listeners: new Set(),
    routes: new ProgramRoutes(args?.programs?.proxy),
    held: [],
  };
}

function step(state: NodeRuntimeState, input: RuntimeInput): readonly Effect[] {
  switch (input.type) {
    case 'ask':
      return asked(state, input);
    case 'subscribed':
      if (input.body.type !== 'events') return passTo(ownerOf(state, input.body.request), state, input);
      return addListener(state, input.stream);
    case 'unsubscribed':
      state.listeners.delete(input.stream);
      return passToBoth(state, input);
    case 'tell':
      if (input.body.type === 'setRoutes') return state.routes.set(input.body.message);
      if (input.body.type === 'proxyStarts') return state.routes.proxyStarted();
      return passToBoth(state, input);
    case 'credit':
    case 'timer':
      return passToBoth(state, input);
    case 'io':
      return passTo(state.programs, state, input);
    case 'stop':
      return [{ type: 'stop' }];
    default:
      return [];
  }
}

function flush({ fakes }: NodeRuntimeState, stamp: ClockReading): readonly Effect[] {
  return fakes.flush(stamp);
}

function addListener({ listeners, fakes, programs }: NodeRuntimeState, stream: StreamId): readonly Effect[] {
  listeners.add(stream);
  const hasContainers = fakes.containers().length + programs.containers().length > 0;
  return hasContainers ? [{ type: 'emit', stream, body: null }] : [];
}

function asked(state: NodeRuntimeState, input: RuntimeAskInput): readonly Effect[] {
  const { body } = input;
  switch (body.type) {
    case 'list':
    case 'listImages':
    case 'stats':
      return [...effectsOf(state, state.fakes.advance(input)), ...responseForNode(state, input)];
    case 'runPodSandbox':
      return runSandbox(state, input, body.request.config);
    case 'version':
      return passTo(runtimeFor(state, ''), state, input);
    case 'imageStatus':
      return passTo(runtimeFor(state, body.request.runtimeHandler), state, input);
    case 'pullImage':
      return passTo(runtimeFor(state, body.request.sandbox.runtimeHandler), state, input);
    case 'holdPods':
      state.held = body.request.podUids;
      return passTo(runtimeFor(state, ''), state, input);
    case 'createContainer':
      if (isHeld(state, body.request.sandboxId)) return [failure(input.request, 'held', 'a fault keeps the pod down')];
      return passTo(ownerOf(state, body.request), state, input);
    case 'signalPod':
      return passTo(isFake(state, body.request.podUid) ? state.fakes : state.programs, state, input);
    case 'setVolume':
    case 'removeVolumes':
      if (isFake(state, body.request.podUid)) return passTo(state.fakes, state, input);
      // The volumes of a pod are created before its sandbox, which determines the runtime. Until then, both runtimes
      // keep the volumes, and one of them responds.
      return [...effectsOf(state, state.fakes.changeVolumes(body, input)), ...passTo(state.programs, state, input)];
    default:
      return passTo(ownerOf(state, body.request), state, input);
  }
}

/** Responds to a request about all containers or images of the node. */
function responseForNode(state: NodeRuntimeState, { request, body, ...stamp }: RuntimeAskInput): readonly Effect[] {
  const { fakes, programs } = state;
  switch (body.type) {
    case 'list': {
      const sandboxes = [...fakes.sandboxes(), ...programs.sandboxes()];
      const containers = [...fakes.containers(), ...programs.containers()];
      return [reply(request, { sandboxes, containers } satisfies ReplyOf<Asks['list']>)];
    }
    case 'listImages': {
      const images = [...fakes.images(), ...programs.images()];
      return [reply(request, { type: 'done', images } satisfies ReplyOf<Asks['listImages']>)];
    }
    default: {
      const usage = fakes.usage();
      // The usage of real programs has to be measured first.
      if (programs.containers().length > 0) return effectsOf(state, programs.measure(request, usage, stamp));
      return [reply(request, { type: 'done', ...usage } satisfies ReplyOf<Asks['stats']>)];
    }
  }
}

function runSandbox(state: NodeRuntimeState, input: RuntimeAskInput, config: SandboxConfig): readonly Effect[] {
  const { runtimeHandler, uid } = config;
  const handler = runtimeHandler === '' ? state.handler : runtimeHandler;
  const isKnown = runtimeHandlers.some((known) => known === handler);
  if (!isKnown || (handler !== 'simulated' && !state.hasPrograms)) {
    return [failure(input.request, 'unsupported', `no runtime for "${handler}" is configured`)];
  }
  if (handler === 'simulated') state.programs.disown(uid);
  return passTo(handler === 'simulated' ? state.fakes : state.programs, state, input);
}

function isHeld({ held, fakes, programs }: NodeRuntimeState, sandboxId: string): boolean {
  if (held.length === 0) return false;
  const sandboxes = [...fakes.sandboxes(), ...programs.sandboxes()];
  return sandboxes.some(({ id, config }) => id === sandboxId && held.includes(config.uid));
}

function isFake({ hasPrograms, fakes }: NodeRuntimeState, podUid: string): boolean {
  return !hasPrograms || fakes.sandboxes().some(({ config }) => config.uid === podUid);
}

/** Returns the runtime for a handler. An empty handler stands for the default of the node. */
function runtimeFor({ handler, hasPrograms, fakes, programs }: NodeRuntimeState, asked: string): ContainerRuntime {
  return hasPrograms && (asked === '' ? handler : asked) !== 'simulated' ? programs : fakes;
}

/** Returns the runtime that has the sandbox, container or session of a request. */
function ownerOf({ fakes, programs }: NodeRuntimeState, request: unknown): ContainerRuntime {
  const { containerId, sandboxId, sessionId } = (request ?? {}) as Record<string, string | undefined>;
  return programs.owns(containerId ?? sandboxId ?? sessionId ?? '') ? programs : fakes;
}

function passTo(runtime: ContainerRuntime, state: NodeRuntimeState, input: RuntimeInput): readonly Effect[] {
  return effectsOf(state, runtime.handle(input));
}

function passToBoth(state: NodeRuntimeState, input: RuntimeInput): readonly Effect[] {
  return [...passTo(state.programs, state, input), ...passTo(state.fakes, state, input)];
}

function effectsOf({ listeners, routes }: NodeRuntimeState, { changes, effects }: RuntimeResult): readonly Effect[] {
  return [...changes.flatMap((change) => announce(listeners, change)), ...routes.wanted(effects), ...effects];
}

function announce(listeners: ReadonlySet<StreamId>, change: RuntimeContainer): readonly Effect[] {
  // If a listener has no credit, the host ends its stream. The listener then requests a new list, so it misses nothing.
  return Array.from(listeners, (stream): Effect => ({ type: 'emit', stream, body: change }));
}
