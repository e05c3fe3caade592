/**
 * The part of a node's container runtime that manages the sandboxes of pods with real programs. A sandbox is ready when
 * the volumes of its pod are created. "The port" is the Programs port, which does the I/O that this class asks for.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import type { RuntimeProtocol, SandboxConfig, SandboxStatus } from '../../../kubernetes/protocol/runtime.ts';
import type { Completion, PortCalls } from '../../../node/containers/port-calls.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { ReplyOf, RequestOf } from '../../../runtime/actor/protocol.ts';
import { DeferredVolumes } from './deferred-volumes.ts';

type Asks = RuntimeProtocol['asks'];
type Reply<Type extends keyof Asks> = (reply: ReplyOf<Asks[Type]>) => void;

export class ProgramSandboxes {
  readonly #calls: PortCalls;
  readonly #push: (effects: readonly Effect[]) => void;
  readonly #sandboxes = new Map<string, SandboxStatus>();
  /** The functions that respond to requests for sandboxes in preparation, by attempt and the pod's uid. */
  readonly #making = new Map<string, Reply<'runPodSandbox'>[]>();
  readonly #volumes = new DeferredVolumes();
  /** The sandboxes that the port has created: those with Linux containers, and those with host ports. */
  readonly #ofPort = new Set<string>();

  /** `push` adds effects to those of the current step. */
  constructor(calls: PortCalls, push: (effects: readonly Effect[]) => void) {
    this.#calls = calls;
    this.#push = push;
  }

  get(id: string): SandboxStatus | undefined {
    return this.#sandboxes.get(id);
  }

  all(): readonly SandboxStatus[] {
    return [...this.#sandboxes.values()];
  }

  /**
   * Creates a sandbox. If an equal request has created it before, responds with the existing one. `wallMs` returns the
   * time when it is ready.
   */
  run(
    config: SandboxConfig,
    newId: () => string,
    wallMs: () => WallMs,
    type: ProgramType,
    respond: Reply<'runPodSandbox'>,
  ): readonly Effect[] {
    const known = this.all().find(
      (sandbox) =>
        sandbox.config.uid === config.uid && sandbox.config.attempt === config.attempt && sandbox.state === 'ready',
    );
    const key = `${config.attempt} ${config.uid}`;
    const waiting = this.#making.get(key);
    if (known !== undefined) respond(madeAs(known.id, known.config));
    else waiting?.push(respond);
    if (known !== undefined || waiting !== undefined) return [];
    this.#making.set(key, [respond]);
    const id = newId();
    const finish = (error: string | null, address: string | null = null): void => {
      const own = address === null || config.podIp === null ? {} : { podIp: address, poolIp: config.podIp };
      const made = { ...config, ...own };
      if (error === null) this.#sandboxes.set(id, { id, config: made, state: 'ready', createdAtMs: wallMs() });
      for (const each of this.#making.get(key) ?? []) {
        each(error === null ? madeAs(id, made) : { type: 'failed', code: 'startFailed', message: error });
      }
      this.#making.delete(key);
    };
    if (type !== 'containers' && (config.portMappings ?? []).length === 0) return this.#makeVolumes(config.uid, finish);
    return this.#makeVolumes(config.uid, (error) => {
      if (error === null) this.#push([this.#makeAtPort(id, type, config, finish)]);
      else finish(error);
    });
  }

  /** Returns whether the port has created the sandbox, and must now remove it. */
  stopped(id: string): boolean {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox !== undefined) this.#sandboxes.set(id, { ...sandbox, state: 'stopped' });
    return this.#ofPort.delete(id);
  }

  remove(id: string): void {
    this.#sandboxes.delete(id);
  }

  setVolume({ podUid, name, content }: RequestOf<Asks['setVolume']>, respond: Reply<'setVolume'>): readonly Effect[] {
    if (!this.#volumes.set(podUid, name, content)) {
      respond({ type: 'done' });
      return [];
    }
    const onCompletion = (completion: Completion): void => {
      if (completion.type === 'failed') respond({ type: 'failed', code: 'startFailed', message: completion.message });
      else respond({ type: 'done' });
    };
    return [this.#calls.call({ type: 'setVolume', podUid, name, content }, onCompletion)];
  }

  readVolumeFile(
    { sandboxId, volume, path }: RequestOf<Asks['readVolumeFile']>,
    respond: Reply<'readVolumeFile'>,
  ): readonly Effect[] {
    const podUid = this.#sandboxes.get(sandboxId)?.config.uid ?? '';
    const onCompletion = (completion: Completion): void => {
      if (completion.type === 'text') respond({ type: 'done', text: completion.text });
      else
        respond({ type: 'failed', code: 'notFound', message: completion.type === 'failed' ? completion.message : '' });
    };
    return [this.#calls.call({ type: 'readVolumeFile', podUid, volume, path }, onCompletion)];
  }

  removeVolumes(podUid: string, respond: Reply<'removeVolumes'>): readonly Effect[] {
    this.#volumes.forget(podUid);
    return [this.#calls.call({ type: 'removeVolumes', podUid }, () => respond({ type: 'done' }))];
  }

  /** Removes the volumes of a pod that belongs to another runtime. */
  disown(podUid: string): void {
    this.#volumes.forget(podUid);
  }

  #makeAtPort(
    sandbox: string,
    type: ProgramType,
    config: SandboxConfig,
    finish: (error: string | null, address: string | null) => void,
  ): Effect {
    const { uid: podUid, hostname, podIp: address, namespaces = {}, portMappings = [], namespace, name } = config;
    const spec = { type, podUid, hostname, address, namespaces, portMappings, pod: { namespace, name } };
    return this.#calls.call({ type: 'makeSandbox', sandbox, spec }, (completion) => {
      if (completion.type !== 'failed') this.#ofPort.add(sandbox);
      const chosen = completion.type === 'sandbox' ? completion.address : null;
      finish(completion.type === 'failed' ? completion.message : null, chosen);
    });
  }

  #makeVolumes(podUid: string, finish: (error: string | null) => void): readonly Effect[] {
    const volumes = this.#volumes.take(podUid);
    let left = volumes.length;
    let error: string | null = null;
    if (left === 0) finish(null);
    return volumes.map(([name, content]) =>
      this.#calls.call({ type: 'setVolume', podUid, name, content }, (completion) => {
        if (completion.type === 'failed') error ??= completion.message;
        left -= 1;
        if (left === 0) finish(error);
      }),
    );
  }
}

function madeAs(sandboxId: string, { podIp, poolIp }: SandboxConfig): ReplyOf<Asks['runPodSandbox']> {
  return { type: 'done', sandboxId, ...(poolIp === undefined || podIp === null ? {} : { podIp }) };
}
