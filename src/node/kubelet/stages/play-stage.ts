/**
 * Applies ("plays") one KWOK Stage to a pod: runs its steps in order (patch, event, finalizers, delete), and retries
 * each write until an API server responds. Templates see the pod as it was when the stage was chosen.
 * Models kwok pkg/utils/lifecycle/next.go doStageSteps and pkg/kwok/controllers/stage_controller.go playStage.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import type { Json } from '../../../kubernetes/api/json/json.ts';
import { finalizersOf, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, ApiServerClient, RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { causeIn, removalOf, stayVisible } from '../context/pod-removal.ts';
import { renderPatch, renderText, type TemplateData } from './render-stage.ts';
import type { StageEvent, StageFinalizers, StageStep } from './stage.ts';
import type { PlayResult, StagePlay } from './staged-pods.ts';

export interface PlayContext {
  readonly api: ApiServerClient;
  readonly retryMs: number;
  readonly wallMs: () => WallMs;
  readonly templateDataOf: (nowMs: WallMs) => TemplateData;
  /** Records an event about the pod. */
  readonly recordEvent: (pod: Pod, type: StageEvent['type'], reason: string, message: string) => void;
}

type StepEnd =
  | { readonly type: 'done'; readonly pod: Pod | null }
  /** The pod is gone, or has changed meanwhile. */
  | { readonly type: 'outdated' }
  | { readonly type: 'failed'; readonly message: string };

const pods: GroupVersionResource = { group: '', version: 'v1', resource: 'pods' };
/** The reason in the event about a stage that cannot be played. */
const failedReason = 'StageFailed';

export function* playStage(play: StagePlay, context: PlayContext): Flow<PlayResult> {
  let written: Pod | null = null;
  let isDeleted = false;
  for (const step of play.stage.steps) {
    if (isDeleted && step.type !== 'event') continue;
    const end: StepEnd = yield* takeStep(step, play, context);
    if (end.type === 'failed') {
      context.recordEvent(play.pod, 'Warning', failedReason, `stage ${play.stage.name}: ${end.message}`);
    }
    if (end.type !== 'done') return { pod: written };
    if (end.pod !== null) written = end.pod;
    if (step.type === 'delete') isDeleted = true;
  }
  return { pod: written };
}

function* takeStep(step: StageStep, { pod }: StagePlay, context: PlayContext): Flow<StepEnd> {
  const target = { resource: pods, namespace: namespaceOf(pod), name: nameOf(pod), because: causeIn(pod) };
  const data = context.templateDataOf(context.wallMs());
  switch (step.type) {
    case 'event': {
      const { type, reason, message } = step.event;
      const rendered = renderText(message, pod, data);
      if (rendered.type === 'faulty') return { type: 'failed', message: `message of its event: ${rendered.message}` };
      context.recordEvent(pod, type, reason, rendered.value);
      return { type: 'done', pod: null };
    }
    case 'finalizers': {
      const body = finalizersPatch(step.finalizers, pod);
      if (body === null) return { type: 'done', pod: null };
      return yield* write({ ...target, verb: 'patch', patch: 'merge', body }, context);
    }
    case 'delete': {
      yield* stayVisible(pod);
      const end = yield* write(removalOf(pod), context);
      return end.type === 'done' ? { type: 'done', pod: null } : end;
    }
    case 'patch': {
      const { subresource, patch } = step.patch;
      const rendered = renderPatch(step.patch, pod, data);
      if (rendered.type === 'faulty') return { type: 'failed', message: `template, ${rendered.message}` };
      return yield* write({ ...target, verb: 'patch', patch, subresource, body: rendered.value }, context);
    }
  }
}

/**
 * Returns a patch that replaces all finalizers, provided that the pod has not changed; null when they stay the same.
 */
function finalizersPatch({ add, remove, empty }: StageFinalizers, pod: Pod): Json {
  const present = finalizersOf(pod);
  const kept = empty ? [] : present.filter((name) => !remove.includes(name));
  const finalizers = [...kept, ...add.filter((name) => !kept.includes(name))];
  if (finalizers.length === present.length && finalizers.every((name, index) => name === present[index])) return null;
  return { metadata: { uid: uidOf(pod), resourceVersion: pod.metadata.resourceVersion ?? '', finalizers } };
}

function* write(subject: RequestSubject, { api, retryMs }: PlayContext): Flow<StepEnd> {
  for (;;) {
    const reply: ApiOutcome = yield* api.call(subject);
    if (reply.type === 'done') return { type: 'done', pod: reply.object as Pod };
    if (reply.type === 'refused') {
      const { code, message } = reply.status;
      if (code === 404 || code === 409) return { type: 'outdated' };
      if (code !== 429 && code < 500) return { type: 'failed', message: message ?? '' };
    }
    yield* sleep(retryMs);
  }
}
