/**
 * A Kubelet with a simulated runtime and a virtual clock, without actors, threads or an API server. Calls get their
 * responses at once, and the clock jumps to the next deadline. The test replaces the API server.
 */

import { builtInShell } from '../../../src/additions/shell/fake-containers/built-in-shell.ts';
import { must } from '../../../src/base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import type { KubeObject } from '../../../src/kubernetes/api/object-meta.ts';
import type { Node, NodeSpec, NodeStatus } from '../../../src/kubernetes/kinds/node/strategy.ts';
import type { ContainerStatus, Pod, PodSpec, PodStatus } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { ContainerConfig, SandboxStatus } from '../../../src/kubernetes/protocol/runtime.ts';
import { simulatedRuntimeName } from '../../../src/kubernetes/protocol/runtime-handlers.ts';
import type { ContainerProfile, ImageProfiles } from '../../../src/node/containers/fake/container-profile.ts';
import { type RuntimeStep, SimulatedRuntime } from '../../../src/node/containers/fake/runtime.ts';
import type { KubeletOptions, KubeletWork } from '../../../src/node/kubelet/context/kubelet-work.ts';
import type { NeededResource, ObjectNeed } from '../../../src/node/kubelet/context/object-cache.ts';
import { Kubelet } from '../../../src/node/kubelet/kubelet.ts';
import { type KubeletLimits, kubeletLimits } from '../../../src/node/kubelet/limits.ts';
import type { ClockReading } from '../../../src/runtime/actor/input.ts';

const wallStartMs = 1_700_000_000_000;
/** More turns at one moment mean an endless loop. */
const turnsMax = 10_000;

export class NodeBench {
  readonly runtime: SimulatedRuntime;
  readonly events: string[] = [];
  /** Each status that would have been written, as `describe` puts it, without repetitions. */
  readonly transcript: string[] = [];
  kubelet: Kubelet;
  nowMs = 0;
  /** The lifetime of the tokens that the API server issues. */
  tokenLifetimeMs = 3_600_000;
  /** While it is true, the runtime answers no calls. */
  isRuntimeSilent = false;
  /** While it is true, new watches of objects deliver nothing, until `deliverObjects` is called. */
  areObjectsLate = false;
  readonly #limits: KubeletLimits;
  readonly #node: Partial<KubeletOptions>;
  readonly #podCidr: string;
  /** Objects by resource, namespace and name. */
  readonly #objects = new Map<string, KubeObject>();
  #open: ObjectNeed[] = [];
  #lastToken = 0;
  readonly #pods = new Map<string, Pod>();
  /** Calls to the runtime that have no reply yet: the kubelet that made each, by the number of the request. */
  readonly #asked = new Map<number, { readonly kubelet: Kubelet; readonly id: number }>();
  readonly #noted = new Map<string, string>();
  #lastRequest = 0;

  constructor(
    options: {
      profiles?: ImageProfiles;
      limits?: Partial<KubeletLimits>;
      node?: Partial<KubeletOptions>;
      podCidr?: string;
    } = {},
  ) {
    this.#podCidr = options.podCidr ?? '10.244.0.0/24';
    this.#node = options.node ?? {};
    // Tests compare every status, also those that would soon be outdated.
    this.#limits = { ...kubeletLimits, statusSettlingMs: 0, replacementSettlingMs: 0, ...options.limits };
    this.runtime = new SimulatedRuntime(options.profiles ?? {}, 'c', builtInShell);
    this.kubelet = this.#newKubelet();
    this.#begin();
  }

  // The API server's part ---------------------------------------------------------------------------------------

  add(name: string, spec: Partial<PodSpec> = {}, profile: Partial<ContainerProfile> = {}): void {
    const containers = spec.containers ?? [{ name: 'main', image: 'app', imagePullPolicy: 'IfNotPresent' }];
    this.set({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: 'default', uid: `uid-${name}`, generation: 1, annotations: annotationsOf(profile) },
      spec: { restartPolicy: 'Always', terminationGracePeriodSeconds: 30, nodeName: 'node-0', ...spec, containers },
      status: { phase: 'Pending' },
    });
  }

  set(pod: Pod): void {
    this.#pods.set(pod.metadata.uid ?? '', pod);
    this.kubelet.podSet(pod, this.#moment);
    this.#exchange();
  }

  /** An object that is no pod changes or, with null, is gone. */
  setObject(resource: NeededResource, name: string, object: object | null, namespace = 'default'): void {
    const key = `${resource}/${namespace}/${name}`;
    const metadata = { name, namespace };
    const made = object === null ? null : ({ apiVersion: 'v1', kind: 'Any', metadata, ...object } as KubeObject);
    if (made === null) this.#objects.delete(key);
    else this.#objects.set(key, made);
    for (const need of this.#open) if (concerns(need, key)) this.kubelet.objectSet(need, name, made, this.#moment);
    this.#exchange();
  }

  setNode(status: NodeStatus, spec: NodeSpec = {}): void {
    const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-0' }, spec, status };
    this.kubelet.nodeSet(node, this.#moment);
    this.#exchange();
  }

  /** The objects that are watched, as `resource/namespace/name`, sorted. */
  get watched(): readonly string[] {
    return this.#open.map((need) => `${need.resource}/${need.namespace}/${need.name}`).sort();
  }

  /** The text of a file of a volume in the runtime. */
  file(pod: string, volume: string, path: string): string | undefined {
    const content = this.runtime.volume(`uid-${pod}`, volume);
    const found = content?.type === 'files' ? content.files.find((file) => file.path === path) : undefined;
    return found === undefined ? undefined : utf8Text(found.bytes);
  }

  /** Sets the RuntimeClasses of the cluster. */
  classes(handlers: Readonly<Record<string, string>>): void {
    this.kubelet.handlersKnown(new Map(Object.entries(handlers)), this.#moment);
    this.#exchange();
  }

  /** Asks for deletion, as `kubectl delete` does. */
  delete(name: string, graceSeconds = 30): void {
    const pod = this.pod(name);
    const metadata = {
      ...pod.metadata,
      deletionTimestamp: '2026-01-01T00:00:00Z',
      deletionGracePeriodSeconds: graceSeconds,
    };
    this.set({ ...pod, metadata });
  }

  /** The object is gone, as after `kubectl delete --force`. */
  remove(name: string): void {
    const pod = this.pod(name);
    this.#pods.delete(pod.metadata.uid ?? '');
    this.kubelet.podDeleted(pod, this.#moment);
    this.#exchange();
  }

  has(name: string): boolean {
    return this.#pods.has(`uid-${name}`);
  }

  pod(name: string): Pod {
    const pod = this.#pods.get(`uid-${name}`);
    if (pod === undefined) throw new Error(`no pod ${name}`);
    return pod;
  }

  status(name: string): PodStatus {
    return this.pod(name).status ?? {};
  }

  container(name: string, index = 0): ContainerStatus {
    const status = this.status(name).containerStatuses?.[index];
    if (status === undefined) throw new Error(`no status of ${name}`);
    return status;
  }

  /** The configuration of the current instance of a container. */
  config(name: string, container = 'main'): ContainerConfig {
    const id = this.kubelet.find('default', name, '')?.container(container)?.instance?.id ?? '';
    return must(this.runtime.container(id, this.#moment.wallMs), `no container of ${name}`).config;
  }

  /** The sandbox of a pod in the runtime. */
  sandbox(name: string): SandboxStatus {
    const ask = { type: 'list', request: null } as const;
    this.#lastRequest += 1;
    const { replies } = this.runtime.handle(this.#lastRequest, ask, this.#moment.monotonicMs, this.#moment.wallMs);
    const { sandboxes } = must(replies[0], 'a list').body as { readonly sandboxes: readonly SandboxStatus[] };
    return must(
      sandboxes.find(({ config }) => config.name === name),
      `no sandbox of ${name}`,
    );
  }

  /** The memory that pods use is measured: bytes by name. */
  measure(usedBytes: Readonly<Record<string, number>>): void {
    const byUid = new Map(Object.entries(usedBytes).map(([name, bytes]) => [`uid-${name}`, bytes]));
    this.kubelet.memoryMeasured(byUid, this.#moment);
    this.#exchange();
  }

  /** Ends a container in the runtime, as somebody with a shell on the machine would. */
  killContainer(name: string, container = 'main'): void {
    const containerId = this.kubelet.find('default', name, '')?.container(container)?.instance?.id ?? '';
    this.ask({ type: 'stopContainer', request: { containerId, graceMs: 0 } });
    this.#exchange();
  }

  /** Calls the runtime without the kubelet; returns its immediate answer. */
  ask(request: Parameters<SimulatedRuntime['handle']>[1]): unknown {
    this.#lastRequest += 1;
    const step = this.runtime.handle(this.#lastRequest, request, this.#moment.monotonicMs, this.#moment.wallMs);
    this.#told(step);
    return step.replies.find((reply) => reply.request === this.#lastRequest)?.body;
  }

  // Time and faults ---------------------------------------------------------------------------------------------

  /** Delivers changes that the runtime has sent earlier. */
  deliverLate(changes: RuntimeStep['changes']): void {
    this.#told({ changes, replies: [] });
    this.#exchange();
  }

  runFor(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const dueMs = Math.min(this.kubelet.nextAtMs() ?? Infinity, this.runtime.nextAtMs() ?? Infinity);
      if (dueMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, dueMs);
      this.#told(this.runtime.advance(this.#moment.monotonicMs, this.#moment.wallMs));
      this.kubelet.wake(this.#moment);
      this.#exchange();
    }
    this.nowMs = endMs;
  }

  /**
   * Restarts the kubelet: another one starts with only what the API and the runtime have. The
   * API has `earlier` in place of its pod if the last writes of the former kubelet were lost.
   */
  restartKubelet(earlier?: Pod): void {
    if (earlier !== undefined) this.#pods.set(earlier.metadata.uid ?? '', earlier);
    this.kubelet = this.#newKubelet();
    this.#begin();
  }

  get #moment(): ClockReading {
    return { monotonicMs: this.nowMs as MonotonicMs, wallMs: (wallStartMs + this.nowMs) as WallMs };
  }

  #newKubelet(): Kubelet {
    const allocatable = { cpu: '4', memory: '8Gi', pods: '110' };
    const options = { nodeName: 'node-0', hostIp: '192.168.0.10', limits: this.#limits, allocatable };
    return new Kubelet({ ...options, ...this.#node });
  }

  #begin(): void {
    this.#open = [];
    this.kubelet.runtimeNamed(simulatedRuntimeName);
    for (const pod of this.#pods.values()) this.kubelet.podSet(pod, this.#moment);
    this.kubelet.cidrSet(this.#podCidr, this.#moment);
    this.kubelet.begin(this.#moment);
    this.#exchange();
  }

  /** Passes calls and answers on until there are no more at this moment. */
  #exchange(): void {
    for (let turn = 0; turn < turnsMax; turn += 1) {
      const work = this.kubelet.takeWork();
      for (const { error } of work.exceptions) throw error;
      for (const { event } of work.events) this.events.push(`${event.reason}: ${event.message}`);
      for (const uid of work.changed) this.#write(uid);
      if (work.wantsList) this.#list();
      this.#watch(work);
      for (const { id } of work.tokens) this.#issueToken(id);
      for (const { id, type, request } of work.calls) this.#ask(id, structuredClone({ type, request }) as never);
      const { calls, changed, tokens, opened } = work;
      if (calls.length + changed.size + tokens.length + opened.length === 0 && !work.wantsList) return;
    }
    throw new Error('kubelet and runtime do not come to rest');
  }

  #watch({ opened, closed }: KubeletWork): void {
    this.#open = this.#open.filter((need) => !closed.includes(need)).concat(opened);
    if (!this.areObjectsLate) this.#deliver(opened);
  }

  deliverObjects(): void {
    this.#deliver(this.#open);
    this.#exchange();
  }

  #deliver(needs: readonly ObjectNeed[]): void {
    for (const need of needs) {
      for (const [key, object] of this.#objects) {
        if (concerns(need, key)) this.kubelet.objectSet(need, object.metadata.name ?? '', object, this.#moment);
      }
      this.kubelet.objectsKnown(need, this.#moment);
    }
  }

  #issueToken(id: number): void {
    this.#lastToken += 1;
    const reply = { type: 'issued', token: `token-${this.#lastToken}`, lifetimeMs: this.tokenLifetimeMs };
    this.kubelet.replied(id, reply, this.#moment);
  }

  #write(uid: string): void {
    const wanted = this.kubelet.desired(uid);
    const pod = this.#pods.get(uid);
    if (wanted === null || pod === undefined) return;
    const next = { ...pod, status: wanted.status };
    this.#pods.set(uid, next);
    this.#note(describe(next));
    if (!wanted.deletable) return;
    this.#note(`${pod.metadata.name} deleted`);
    this.#pods.delete(uid);
    this.kubelet.podDeleted(next, this.#moment);
  }

  /** Writes a line, unless the pod's last line was the same. */
  #note(line: string): void {
    const name = line.slice(0, line.indexOf(' '));
    if (this.#noted.get(name) !== line) this.transcript.push(`${this.nowMs / 1000}s ${line}`);
    this.#noted.set(name, line);
  }

  #list(): void {
    this.#lastRequest += 1;
    const moment = this.#moment;
    const { replies } = this.runtime.handle(
      this.#lastRequest,
      { type: 'list', request: null },
      moment.monotonicMs,
      moment.wallMs,
    );
    const { sandboxes, containers } = must(replies[0], 'a list is answered at once').body as {
      sandboxes: [];
      containers: [];
    };
    this.kubelet.listed(sandboxes, containers, moment);
  }

  #ask(id: number, ask: Parameters<SimulatedRuntime['handle']>[1]): void {
    if (this.isRuntimeSilent) return;
    this.#lastRequest += 1;
    this.#asked.set(this.#lastRequest, { kubelet: this.kubelet, id });
    this.#told(this.runtime.handle(this.#lastRequest, ask, this.#moment.monotonicMs, this.#moment.wallMs));
  }

  #told({ changes, replies }: RuntimeStep): void {
    for (const change of changes) this.kubelet.containerChanged(change, this.#moment);
    for (const { request, body } of replies) {
      const asker = this.#asked.get(request);
      this.#asked.delete(request);
      if (asker?.kubelet === this.kubelet) this.kubelet.replied(asker.id, body, this.#moment);
    }
  }
}

function concerns({ resource, namespace, name }: ObjectNeed, key: string): boolean {
  return name === '' ? key.startsWith(`${resource}/${namespace}/`) : key === `${resource}/${namespace}/${name}`;
}

/** One line per status: `web Running ready main=running#1`. */
function describe({ metadata, status = {} }: Pod): string {
  const ready = status.conditions?.find(({ type }) => type === 'Ready')?.status === 'True' ? ' ready' : '';
  const all = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const containers = all.map(({ name, state = {}, restartCount }) => {
    const { waiting, terminated } = state;
    const what = waiting?.reason ?? (terminated === undefined ? 'running' : `exit${terminated.exitCode}`);
    return `${name}=${what}#${restartCount}`;
  });
  return `${metadata.name} ${status.phase}${ready} ${containers.join(' ')}`;
}

function annotationsOf(profile: Partial<ContainerProfile>): Record<string, string> {
  const names: Partial<Record<keyof ContainerProfile, string>> = {
    pullLatencyMs: 'pull-latency-ms',
    pullError: 'pull-error',
    startLatencyMs: 'start-latency-ms',
    startError: 'start-error',
    readyDelayMs: 'ready-delay-ms',
    unreadyAfterMs: 'unready-after-ms',
    runMs: 'run-ms',
    exitCode: 'exit-code',
    stopLatencyMs: 'stop-latency-ms',
    ignoresStop: 'ignore-stop',
  };
  return Object.fromEntries(
    Object.entries(profile).map(([field, value]) => [
      `threemaster.dev/${names[field as keyof ContainerProfile] ?? field}`,
      String(value),
    ]),
  );
}
