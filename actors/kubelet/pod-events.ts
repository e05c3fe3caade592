/**
 * Records the events of a node's pods for users. They are written one after another, so that many events at once do not
 * delay the updates of statuses.
 */
import { type Observable } from 'rxjs';
import { RingBuffer } from '../../src/base/ring-buffer.ts';
import type { ApiServerClient } from '../../src/kubernetes/client/api-client.ts';
import { recordEvents } from '../../src/kubernetes/client/event-flow.ts';
import { TaskGroup } from '../../src/kubernetes/informers/task-group.ts';
import { EventRecorder, type EventWrite } from '../../src/kubernetes/kinds/event/event-recorder.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { PodEvent } from '../../src/node/kubelet/context/sync-pass.ts';
import { type KubeletLimits, pendingEventsMax } from '../../src/node/kubelet/limits.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

export class PodEvents {
  readonly #api: ApiServerClient;
  readonly #retryMs: number;
  readonly #context: StreamContext;
  readonly #recorder: EventRecorder;
  readonly #pending = new RingBuffer<EventWrite>(pendingEventsMax);
  readonly #tasks = new TaskGroup();

  constructor(nodeName: string, api: ApiServerClient, { apiRetryMs }: KubeletLimits, context: StreamContext) {
    this.#api = api;
    this.#retryMs = apiRetryMs;
    this.#context = context;
    this.#recorder = new EventRecorder({ component: 'kubelet', host: nodeName }, context.random.fork('events'));
  }

  /** Records an event. If no API server accepts events for a long time, the oldest ones are dropped. */
  record(pod: Pod, event: PodEvent): void {
    // Objects of a watch do not always contain their kind, but events need it.
    const object = pod.kind === 'Pod' ? pod : { ...pod, apiVersion: 'v1', kind: 'Pod' };
    const write = this.#recorder.record({ object, ...event }, this.#context.now().wallMs);
    if (write === null) return;
    if (this.#pending.isFull()) this.#pending.shift();
    this.#pending.push(write);
    const next = (): EventWrite | undefined => this.#pending.shift();
    this.#tasks.start('write', () => this.#context.run$(() => recordEvents(this.#api, next, this.#retryMs)));
  }

  /** Writes the recorded events. Never completes. */
  get writes$(): Observable<never> {
    return this.#tasks.running$;
  }
}
