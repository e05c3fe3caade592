/**
 * Creates a pod's claims from their templates. If the pod was created with a node name, it also reserves the claims,
 * which the scheduler does for other pods.
 * Models kubernetes pkg/controller/resourceclaim/controller.go syncPod.
 */

import type { Random } from '../../../base/random.ts';
import {
  annotationsOf,
  controllerReference,
  isBeingDeleted,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { Pod, PodResourceClaim } from '../../../kubernetes/kinds/pod/types.ts';
import {
  canBeUsedBy,
  claimReference,
  isReservedFor,
  ownerProblem,
} from '../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type { ResourceClaim, ResourceClaimTemplate } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { generatedName } from '../generated-name.ts';
import { type ApiCall, create, type EventRecord, mustBeAbsent, nothingToDo, type Plan, patch, plan } from '../plan.ts';
import { podResource, resourceClaimResource, resourceClaimTemplateResource } from '../resources.ts';
import { isPodDone } from './claim.ts';

/** The entry of the pod's spec for which a claim was created. */
const entryAnnotation = 'resource.kubernetes.io/pod-claim-name';
const baseLengthMax = 57;

export interface PodObserved {
  readonly pod: Pod;
  readonly templates: ReadonlyMap<string, ResourceClaimTemplate>;
  readonly claims: ReadonlyMap<string, ResourceClaim>;
}

export function reconcilePod(observed: PodObserved, { random, failure }: ReconcileContext<unknown>): Plan {
  const { pod, templates, claims } = observed;
  if (isBeingDeleted(pod) || isPodDone(pod)) return nothingToDo;
  const made: ResourceClaim[] = [];
  const statuses: object[] = [];
  const missing: [PodResourceClaim, string][] = [];
  for (const entry of pod.spec.resourceClaims ?? []) {
    const templateName = entry.resourceClaimTemplateName;
    if (templateName === undefined || hasClaim(pod, entry, claims)) continue;
    const template = templates.get(templateName);
    const claim =
      orphanOf(pod, entry, claims) ?? (template === undefined ? undefined : newClaim(pod, entry, template, random));
    if (claim === undefined) missing.push([entry, templateName]);
    else statuses.push({ name: entry.name, resourceClaimName: nameOf(claim) });
    if (claim !== undefined && claims.get(nameOf(claim)) === undefined) made.push(claim);
  }
  if (missing.length > 0) return reportMissing(pod, missing);
  const status = { resourceClaimStatuses: statuses };
  const reported = patch(
    podResource,
    pod,
    { metadata: { uid: uidOf(pod) }, status },
    { type: 'strategic', subresource: 'status' },
  );
  const events =
    failure?.write.verb === 'create' ? [failed(pod, `create ResourceClaim: ${failure.status.message ?? ''}`)] : [];
  return plan(
    [
      made.map((claim) => create(resourceClaimResource, claim)),
      statuses.length === 0 ? [] : [reported],
      reservations(pod, claims),
    ],
    { events },
  );
}

function hasClaim(pod: Pod, entry: PodResourceClaim, claims: PodObserved['claims']): boolean {
  const reference = claimReference(pod, entry);
  if (reference.type === 'unneeded') return true;
  const claim = reference.type === 'named' ? claims.get(reference.name) : undefined;
  return claim !== undefined && ownerProblem(pod, claim) === null;
}

/** Returns a claim that was created for the entry but is not in the pod's status yet. */
function orphanOf(pod: Pod, { name }: PodResourceClaim, claims: PodObserved['claims']): ResourceClaim | undefined {
  return [...claims.values()].find(
    (claim) =>
      annotationsOf(claim)[entryAnnotation] === name && !isBeingDeleted(claim) && ownerProblem(pod, claim) === null,
  );
}

function newClaim(
  pod: Pod,
  { name }: PodResourceClaim,
  { spec }: ResourceClaimTemplate,
  random: Random,
): ResourceClaim {
  const { labels, annotations = {} } = spec.metadata ?? {};
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: {
      name: generatedName(baseOf(nameOf(pod), name), random),
      namespace: namespaceOf(pod),
      annotations: { ...annotations, [entryAnnotation]: name },
      ...(labels === undefined ? {} : { labels }),
      ownerReferences: [controllerReference(pod)],
    },
    spec: spec.spec,
  };
}

/**
 * Returns the base of a claim's name. If the names of pod and entry are too long together, both are shortened in
 * proportion.
 */
function baseOf(podName: string, entryName: string): string {
  const base = `${podName}-${entryName}-`;
  if (base.length <= baseLengthMax) return base;
  const cut = (text: string): string => text.slice(0, Math.floor((text.length * baseLengthMax) / base.length));
  return `${cut(podName)}-${cut(entryName)}-`;
}

/**
 * Reports missing templates. No claim is created before all templates exist. The caches may be outdated, so the API is
 * asked before an event is recorded.
 */
function reportMissing(pod: Pod, missing: readonly (readonly [PodResourceClaim, string])[]): Plan {
  const absent = missing.map(([, name]) => mustBeAbsent(resourceClaimTemplateResource, namespaceOf(pod), name, ''));
  const events = missing.map(([{ name }, template]): EventRecord => {
    const cause = `resourceclaimtemplate.resource.k8s.io ${JSON.stringify(template)} not found`;
    const message = `PodResourceClaim ${name}: resource claim template ${JSON.stringify(template)}: ${cause}`;
    return { object: pod, type: 'Warning', reason: 'FailedResourceClaimCreation', message };
  });
  return plan([absent], { events });
}

function failed(pod: Pod, cause: string): EventRecord {
  return { object: pod, type: 'Warning', reason: 'FailedResourceClaimCreation', message: cause, isOfFailure: true };
}

function reservations(pod: Pod, claims: PodObserved['claims']): readonly ApiCall[] {
  if ((pod.spec.nodeName ?? '') === '') return [];
  const consumer = { resource: 'pods', name: nameOf(pod), uid: uidOf(pod) };
  return (pod.spec.resourceClaims ?? []).flatMap((entry) => {
    const reference = claimReference(pod, entry);
    const claim = reference.type === 'named' ? claims.get(reference.name) : undefined;
    if (claim?.status?.allocation === undefined || isReservedFor(claim, uidOf(pod))) return [];
    const isForeign = reference.type === 'named' && reference.isOwn && ownerProblem(pod, claim) !== null;
    if (isForeign || !canBeUsedBy(claim, uidOf(pod))) return [];
    const body = { metadata: { uid: uidOf(claim) }, status: { reservedFor: [consumer] } };
    return [patch(resourceClaimResource, claim, body, { type: 'strategic', subresource: 'status' })];
  });
}
