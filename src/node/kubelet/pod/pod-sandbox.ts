/**
 * The sandbox of one pod: it is created when the pod's volumes are set up, and stopped when all containers have ended.
 * If the runtime loses the sandbox, the pod gets another with the same address.
 *
 *   absent -> starting -> ready -> stopping -> stopped
 *      ^---------+----------'          the start failed, or the runtime lost the sandbox
 */

import { assert } from '../../../base/assert.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { SandboxConfig, SandboxStatus } from '../../../kubernetes/protocol/runtime.ts';
import { judgeDevices } from '../context/device-claims.ts';
import type { NodeFacts } from '../context/pod-context.ts';
import { podResolverOf } from '../context/pod-resolver.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { sandboxConfigOf } from './sandbox-config.ts';

type SandboxState =
  | { readonly type: 'absent' }
  | { readonly type: 'starting'; readonly config: SandboxConfig }
  | { readonly type: 'ready' | 'stopping' | 'stopped'; readonly id: string; readonly config: SandboxConfig };

export class PodSandbox {
  readonly #facts: NodeFacts;
  readonly #ids = new Set<string>();
  #state: SandboxState = { type: 'absent' };
  #attempt = 0;
  /** When the next call to the runtime may be made. */
  #retryAtMs = 0;
  #poolIp: string | null = null;

  constructor(facts: NodeFacts) {
    this.#facts = facts;
  }

  /** The address that the node's pool gave to the pod, or null. */
  get poolIp(): string | null {
    return this.#poolIp;
  }

  /** The address of the pod: that of the pool, unless a CNI plugin has chosen another one. */
  get podIp(): string | null {
    return this.#state.type === 'absent' ? this.#poolIp : this.#state.config.podIp;
  }

  /** The ids of all sandboxes that the pod has had, as far as known. */
  get ids(): readonly string[] {
    return [...this.#ids];
  }

  get isAbsent(): boolean {
    return this.#state.type === 'absent';
  }

  /** The runtime has created it; it may be stopped by now. */
  get wasMade(): boolean {
    return this.#state.type !== 'absent' && this.#state.type !== 'starting';
  }

  /** No container runs in it. */
  get isOver(): boolean {
    return this.#state.type === 'absent' || this.#state.type === 'stopped';
  }

  /** The sandbox in which containers can run; null while there is none. */
  get ready(): { readonly id: string; readonly config: SandboxConfig } | null {
    return this.#state.type === 'ready' ? this.#state : null;
  }

  /**
   * Takes the sandboxes that the runtime has of this pod; returns false when the pod's sandbox is lost. `hasRun`:
   * containers of the pod have run, so there must be one. `isEnding`: the pod is being stopped, so a stopped sandbox is
   * expected.
   */
  observe(sandboxes: readonly SandboxStatus[], hasRun: boolean, isEnding: boolean): boolean {
    const newest = sandboxes.toSorted((left, right) => right.config.attempt - left.config.attempt)[0];
    const { type } = this.#state;
    if (newest === undefined) return type === 'starting' || (type === 'absent' && !hasRun) || this.#lose();
    for (const { id } of sandboxes) this.#ids.add(id);
    const { id, config, state } = newest;
    this.#attempt = Math.max(this.#attempt, config.attempt);
    if (type === 'stopping') return true;
    if (state !== 'ready' && !isEnding) return this.#lose();
    this.#state = { type: state === 'ready' ? 'ready' : 'stopped', id, config };
    if (state === 'ready') this.#poolIp = config.poolIp ?? config.podIp;
    return true;
  }

  #lose(): false {
    this.#state = { type: 'absent' };
    this.#attempt += 1;
    return false;
  }

  /** Creates the sandbox, unless something is not known yet that it needs, or the last attempt failed a moment ago. */
  make(pod: Pod, pass: SyncPass): void {
    assert(this.#state.type === 'absent', 'a pod has one sandbox at a time', { state: this.#state.type });
    if (this.#mustWait(pass) || !this.#hasDevices(pod, pass)) return;
    const runtimeHandler = this.#runtimeHandler(pod, pass);
    if (runtimeHandler === null) return;
    const isHostNetwork = pod.spec.hostNetwork === true;
    if (!isHostNetwork) this.#poolIp ??= this.#facts.allocateAddress(uidOf(pod));
    // No address is available, usually because the node has no podCIDR yet. The pod is synced again when it gets one.
    if (!isHostNetwork && this.#poolIp === null) return;
    const { nodeName, resolver } = this.#facts;
    const names = resolver === undefined ? null : podResolverOf(pod, resolver);
    for (const problem of names?.problems ?? []) pass.event('Warning', 'DNSConfigForming', problem);
    const location = {
      nodeName,
      podIp: isHostNetwork ? null : this.#poolIp,
      runtimeHandler,
      ...(names === null ? {} : { resolver: names.settings }),
    };
    const verdict = sandboxConfigOf(pod, location, this.#attempt);
    if (verdict.type === 'impossible') this.#failed(verdict.message, this.#facts.limits.configRetryMs, pass);
    else this.#run(verdict.config, pass);
  }

  #run(config: SandboxConfig, pass: SyncPass): void {
    const starting: SandboxState = { type: 'starting', config };
    this.#state = starting;
    pass.call('runPodSandbox', { config }, (reply, later) => {
      if (this.#state !== starting) return;
      if (reply.type === 'done') {
        const { sandboxId: id, podIp } = reply;
        const chosen = podIp === undefined || config.podIp === null ? {} : { podIp, poolIp: config.podIp };
        this.#state = { type: 'ready', id, config: { ...config, ...chosen } };
        this.#ids.add(reply.sandboxId);
        return;
      }
      this.#state = { type: 'absent' };
      this.#retryAtMs = later.nowMs + this.#facts.limits.runtimeRetryMs;
      later.wantsList = true;
      if (reply.type === 'failed') reportFailure(reply.message, later);
    });
  }

  /** Stops the sandbox; nothing runs in it any more. */
  stop(pass: SyncPass): void {
    const ready = this.#state;
    assert(ready.type === 'ready', 'only a sandbox that is ready is stopped', { state: ready.type });
    if (this.#mustWait(pass)) return;
    const { id, config } = ready;
    const stopping: SandboxState = { type: 'stopping', id, config };
    this.#state = stopping;
    pass.call('stopPodSandbox', { sandboxId: id }, (reply, later) => {
      if (this.#state !== stopping) return;
      const isStopped = reply.type === 'done' || (reply.type === 'failed' && reply.code === 'notFound');
      this.#state = { type: isStopped ? 'stopped' : 'ready', id, config };
      if (isStopped) return;
      this.#retryAtMs = later.nowMs + this.#facts.limits.runtimeRetryMs;
      later.wantsList = true;
    });
  }

  #mustWait(pass: SyncPass): boolean {
    if (this.#retryAtMs <= pass.nowMs) return false;
    pass.wakeAt(this.#retryAtMs);
    return true;
  }

  /** Tells whether the pod may use the devices of its ResourceClaims. It is synced again when a claim changes. */
  #hasDevices(pod: Pod, pass: SyncPass): boolean {
    const verdict = judgeDevices(pod, this.#facts.objects);
    if (verdict.type === 'refused') {
      pass.event('Warning', 'FailedPrepareDynamicResources', verdict.message);
      this.#retryLater(this.#facts.limits.configRetryMs, pass);
    }
    return verdict.type === 'ready';
  }

  /**
   * Returns the handler of the pod's RuntimeClass, empty for the default runtime; null when the class does not exist or
   * is not known yet.
   */
  #runtimeHandler({ spec }: Pod, pass: SyncPass): string | null {
    const { runtimeClassName = '' } = spec;
    if (runtimeClassName === '') return '';
    const handler = this.#facts.handlerOf(runtimeClassName);
    if (handler === null) {
      const message = `runtimeclass.node.k8s.io "${runtimeClassName}" not found`;
      this.#failed(message, this.#facts.limits.pullBackoffMinMs, pass);
    }
    // The pod is synced again when the classes are known.
    return handler ?? null;
  }

  #failed(message: string, retryMs: number, pass: SyncPass): void {
    reportFailure(message, pass);
    this.#retryLater(retryMs, pass);
  }

  #retryLater(retryMs: number, pass: SyncPass): void {
    this.#retryAtMs = pass.nowMs + retryMs;
    pass.wakeAt(this.#retryAtMs);
  }
}

function reportFailure(message: string, pass: SyncPass): void {
  pass.event('Warning', 'FailedCreatePodSandBox', `Failed to create pod sandbox: ${message}`);
}
