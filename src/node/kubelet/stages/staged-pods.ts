/**
 * Manages the pods of a node that KWOK Stages simulate, instead of running their containers. A Stage is a rule such as
 * "one second after a pod is created, patch its status to Running". For each new version of a pod, a stage is chosen
 * and then applied ("played") after its delay, unless the pod changes first. The kubelet actor plays the stages that
 * `takePlays` returns (play-stage.ts), and calls `played` after each.
 *
 *   waiting for a change -> waiting for the delay -> playing -> waiting for a change
 *
 * Versions that come while a stage is played wait for its end; those from before its last write are ignored.
 * Models kwok pkg/kwok/controllers/stage_controller.go preprocess and playStage. Deviates: a pod that no stage matches
 * any more cancels the delay.
 */

import { assert } from '../../../base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import { type CancelTimer, TimerQueue } from '../../../base/timer-queue.ts';
import { nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import { isMirror } from '../context/critical-pod.ts';
import type { AddressPool } from '../node/address-pool.ts';
import { chooseStage, delayOf } from './choose-stage.ts';
import type { TemplateData } from './render-stage.ts';
import type { Stage } from './stage.ts';

export interface StagedPodsOptions {
  /** Only stages for pods. */
  readonly stages: readonly Stage[];
  /** Pods without a RuntimeClass follow stages, too. */
  readonly isDefault: boolean;
  readonly nodeName: string;
  readonly nodeIp: string;
  readonly startedMs: WallMs;
  /** Returns the addresses of the node's pods; null while the node has no range of them. */
  readonly addresses: () => AddressPool | null;
}

/** A stage that has to be played now. */
export interface StagePlay {
  readonly uid: string;
  readonly stage: Stage;
  readonly pod: Pod;
}

/** `pod`: as the last write left it; null when nothing was written. */
export interface PlayResult {
  readonly pod: Pod | null;
}

interface StagedPod {
  pod: Pod;
  /** The pod's address; null until a template needs it. */
  address: string | null;
  chosen: Stage | null;
  isPlaying: boolean;
  /** The resourceVersion for which a stage was chosen last. */
  consideredRevision: number;
  /** The resourceVersion of the last write; older versions are ignored. */
  leastRevision: number;
  cancelDelay: CancelTimer;
}

/** The RuntimeClass of fake pods. */
const simulatedClass = 'simulated';
const noDelay: CancelTimer = () => {};

export class StagedPods {
  readonly #options: StagedPodsOptions;
  readonly #random: Random;
  readonly #pods = new Map<string, StagedPod>();
  readonly #delays = new TimerQueue<string>();
  /** Uids of pods whose stage is due, but has to wait until the node has addresses. */
  #waiting = new Set<string>();
  #due: StagePlay[] = [];

  constructor(options: StagedPodsOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  get hasStages(): boolean {
    return this.#options.stages.length > 0;
  }

  /** Tells whether a pod follows stages. That never changes for a pod. */
  owns(pod: Pod): boolean {
    const { stages, isDefault } = this.#options;
    if (stages.length === 0 || isMirror(pod)) return false;
    const { runtimeClassName = '' } = pod.spec;
    return runtimeClassName === '' ? isDefault : runtimeClassName === simulatedClass;
  }

  has(namespace: string, name: string): boolean {
    return [...this.#pods.values()].some(({ pod }) => nameOf(pod) === name && namespaceOf(pod) === namespace);
  }

  podSet(pod: Pod, moment: ClockReading): void {
    const uid = uidOf(pod);
    const revision = revisionOf(pod);
    const known = this.#pods.get(uid);
    if (known !== undefined && revision <= revisionOf(known.pod)) return;
    const entry = known ?? freshEntry(pod);
    entry.pod = pod;
    this.#pods.set(uid, entry);
    this.#reserve(pod);
    this.#consider(uid, entry, moment);
  }

  podDeleted(pod: Pod): void {
    const uid = uidOf(pod);
    const entry = this.#pods.get(uid);
    if (entry === undefined) return;
    entry.cancelDelay();
    this.#pods.delete(uid);
    this.#waiting.delete(uid);
    const pool = this.#options.addresses();
    for (const address of [entry.address, entry.pod.status?.podIP]) if (address) pool?.release(address, uid);
  }

  /** To be called when the node may have got its range of addresses. */
  addressesChanged(): void {
    if (this.#options.addresses() === null || this.#waiting.size === 0) return;
    const waiting = this.#waiting;
    this.#waiting = new Set();
    for (const { pod } of this.#pods.values()) this.#reserve(pod);
    for (const uid of waiting) this.#play(uid);
  }

  /** When `wake` has to be called; undefined when nothing is due. */
  nextAtMs(): MonotonicMs | undefined {
    return this.#delays.nextAtMs();
  }

  wake(moment: ClockReading): void {
    for (;;) {
      const uid = this.#delays.takeDue(moment.monotonicMs);
      if (uid === undefined) return;
      this.#play(uid);
    }
  }

  /** Returns the stages that became due since the last call. */
  takePlays(): readonly StagePlay[] {
    const due = this.#due;
    this.#due = [];
    return due;
  }

  /** A stage has been played. */
  played({ uid, stage }: StagePlay, { pod }: PlayResult, moment: ClockReading): void {
    const entry = this.#pods.get(uid);
    if (entry === undefined) return;
    entry.isPlaying = false;
    if (pod !== null) {
      entry.leastRevision = revisionOf(pod);
      if (stage.isImmediate && revisionOf(pod) > revisionOf(entry.pod)) entry.pod = pod;
    }
    this.#consider(uid, entry, moment);
  }

  /** Returns the data for the templates of a stage. The pod gets its address when a template needs it. */
  templateDataOf(play: StagePlay, nowMs: WallMs): TemplateData {
    const { nodeName, nodeIp, startedMs } = this.#options;
    return { nodeName, nodeIp, podIp: () => this.#addressOf(play), startedMs, nowMs };
  }

  #addressOf({ uid, pod }: StagePlay): string {
    const entry = this.#pods.get(uid);
    if (entry === undefined) return pod.status?.podIP ?? '';
    entry.address ??= pod.status?.podIP ?? this.#options.addresses()?.allocate(uid) ?? null;
    return entry.address ?? '';
  }

  #consider(uid: string, entry: StagedPod, moment: ClockReading): void {
    const revision = revisionOf(entry.pod);
    if (entry.isPlaying || revision <= entry.consideredRevision || revision < entry.leastRevision) return;
    entry.consideredRevision = revision;
    entry.cancelDelay();
    entry.cancelDelay = noDelay;
    this.#waiting.delete(uid);
    entry.chosen = chooseStage(this.#options.stages, entry.pod, this.#random);
    if (entry.chosen === null) return;
    const delayMs = delayOf(entry.chosen, entry.pod, moment.wallMs, this.#random);
    if (delayMs === 0) this.#play(uid);
    else entry.cancelDelay = this.#delays.add((moment.monotonicMs + delayMs) as MonotonicMs, uid);
  }

  #play(uid: string): void {
    const entry = this.#pods.get(uid);
    if (entry === undefined || entry.chosen === null) return;
    if (this.#options.addresses() === null) {
      this.#waiting.add(uid);
      return;
    }
    assert(!entry.isPlaying, 'a pod plays one stage at a time', { uid });
    this.#due.push({ uid, stage: entry.chosen, pod: entry.pod });
    entry.isPlaying = true;
    entry.chosen = null;
  }

  #reserve(pod: Pod): void {
    const { podIP } = pod.status ?? {};
    if (podIP !== undefined) this.#options.addresses()?.reserve(podIP, uidOf(pod));
  }
}

function freshEntry(pod: Pod): StagedPod {
  return {
    pod,
    address: null,
    chosen: null,
    isPlaying: false,
    consideredRevision: 0,
    leastRevision: 0,
    cancelDelay: noDelay,
  };
}

function revisionOf(pod: Pod): number {
  return Number(pod.metadata.resourceVersion ?? 0);
}
