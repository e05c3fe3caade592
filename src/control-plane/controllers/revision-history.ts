/**
 * The former templates of a DaemonSet or StatefulSet, as ControllerRevisions: one for each template, numbered in the
 * order in which they came into use. The name of a revision contains a hash of its template, so a second creation fails
 * instead of creating a duplicate.
 * Models kubernetes pkg/controller/history/controller_history.go and pkg/controller/daemon/update.go constructHistory.
 */

import { assert } from '../../base/assert.ts';
import { equalSemantic, type JsonObject, sortedJson } from '../../kubernetes/api/json/json.ts';
import {
  controllerReference,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  type StringMap,
} from '../../kubernetes/api/object-meta.ts';
import type { ControllerRevision } from '../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { PodTemplateSpec } from '../../kubernetes/kinds/pod/types.ts';
import { templateHash } from './deployment/template.ts';
import { type ApiCall, create, remove, update } from './plan.ts';
import { controllerRevisionResource } from './resources.ts';

/** The data from which a revision is made: the owner's template, and the label that the owner's kind has. */
export interface RevisionSource {
  readonly owner: KubeObject;
  readonly template: PodTemplateSpec;
  /** The label that holds the hash. */
  readonly hashLabel: string;
  /** Counts collisions of names. It is part of the hash. */
  readonly collisionCount: number;
}

export interface RevisionHistory {
  /**
   * The revision of the current template, which may still have to be created by `writes`. Null if another object has
   * its name; then `collisionCount` is higher by one.
   */
  readonly updateRevision: ControllerRevision | null;
  /** All other revisions, ascending. */
  readonly others: readonly ControllerRevision[];
  readonly writes: readonly ApiCall[];
  readonly collisionCount: number;
}

/**
 * Finds the revision of the current template among `revisions`. If the template was used before, its revision gets the
 * highest number. If there is no revision, it is created.
 */
export function revisionHistory(
  source: RevisionSource,
  revisions: readonly ControllerRevision[],
  isNameTaken: (name: string) => boolean,
): RevisionHistory {
  const { collisionCount } = source;
  const sorted = [...revisions].sort(byRevision);
  const data = templatePatch(source.template);
  const found = sorted.findLast((revision) => equalSemantic(revision.data, data));
  const next = (sorted.at(-1)?.revision ?? 0) + 1;
  if (found !== undefined) {
    const others = sorted.filter((revision) => revision !== found);
    if (found === sorted.at(-1)) return { updateRevision: found, others, writes: [], collisionCount };
    const updateRevision = { ...found, revision: next };
    return { updateRevision, others, writes: [update(controllerRevisionResource, updateRevision)], collisionCount };
  }
  const made = newRevision(source, data, next);
  if (isNameTaken(nameOf(made))) {
    return { updateRevision: null, others: sorted, writes: [], collisionCount: collisionCount + 1 };
  }
  return { updateRevision: made, others: sorted, writes: [create(controllerRevisionResource, made)], collisionCount };
}

/** Returns the deletions of the oldest unused revisions beyond `limit`. */
export function prunedRevisions(
  { updateRevision, others }: RevisionHistory,
  isUsed: (revision: ControllerRevision) => boolean,
  limit: number,
): readonly ApiCall[] {
  const isKept = updateRevision === null || !others.includes(updateRevision);
  assert(isKept, 'the present revision is never pruned', { name: updateRevision?.metadata.name });
  const unused = others.filter((revision) => !isUsed(revision) && !isBeingDeleted(revision));
  return unused
    .slice(0, Math.max(0, unused.length - limit))
    .map((revision) => remove(controllerRevisionResource, revision));
}

/** Returns the template in a revision. */
export function templateOf({ data }: ControllerRevision): PodTemplateSpec | undefined {
  const spec = data?.['spec'] as { readonly template?: PodTemplateSpec } | undefined;
  if (spec?.template === undefined) return undefined;
  const template = { ...spec.template } as PodTemplateSpec & { $patch?: string };
  delete template.$patch;
  return template;
}

/** Returns a patch that replaces the whole template. Its fields are sorted, because clients compare it as text. */
function templatePatch(template: PodTemplateSpec): JsonObject {
  const patch = { spec: { template: { ...template, $patch: 'replace' } } };
  return JSON.parse(sortedJson(patch));
}

function newRevision(source: RevisionSource, data: JsonObject, revision: number): ControllerRevision {
  const { owner, template, hashLabel, collisionCount } = source;
  const hash = templateHash(template, collisionCount);
  const labels: StringMap = { ...template.metadata?.labels, [hashLabel]: hash };
  const { annotations } = owner.metadata;
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name: `${nameOf(owner)}-${hash}`,
      namespace: namespaceOf(owner),
      labels,
      ...(annotations === undefined ? {} : { annotations }),
      ownerReferences: [controllerReference(owner)],
    },
    data,
    revision,
  };
}

function byRevision(left: ControllerRevision, right: ControllerRevision): number {
  if (left.revision !== right.revision) return left.revision - right.revision;
  const leftTime = left.metadata.creationTimestamp ?? '';
  const rightTime = right.metadata.creationTimestamp ?? '';
  if (leftTime !== rightTime) return leftTime < rightTime ? -1 : 1;
  return nameOf(left) < nameOf(right) ? -1 : 1;
}
