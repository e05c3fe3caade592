/**
 * Runs the built-in admission rules for new and for changed objects, in order. Rules may change the object. To add a
 * rule, add a line here.
 */

import { cloneJson } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { Ingress } from '../../../kubernetes/kinds/ingress/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PriorityClass } from '../../../kubernetes/kinds/priorityclass/strategy.ts';
import type { Secret } from '../../../kubernetes/kinds/secret/strategy.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { isSystemComponent } from '../access/internal.ts';
import type { Call } from '../objects/calls/call.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { admitIngress } from './ingress-class.ts';
import { admitClaimLimits, checkPodLimits, setDefaultLimits } from './limit-range.ts';
import { taintNewNode } from './node-taint.ts';
import { addTolerations, admitPod } from './pod-defaults.ts';
import { admitPriorityClass, keepPriority } from './priority.ts';
import { checkOverhead } from './runtime-class.ts';
import { admitAttributesClass, admitClaim, admitResize, admitVolume } from './storage.ts';
import { fillTokenSecret } from './token-secret.ts';

/**
 * Admits a new object in its stored version, and completes it. Throws StatusError Forbidden if a rule refuses the
 * object.
 */
export function* admitNew(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  object: AnyObject,
  call: Call | undefined,
): Flow<void> {
  switch (`${stored.info.group}/${stored.info.resource}`) {
    case '/pods':
      if (object.spec === undefined) return;
      if (isAdmissionOn(environment, 'LimitRanger')) setDefaultLimits(environment, object as Pod);
      yield* admitPod(environment, object as Pod);
      return;
    case '/persistentvolumeclaims':
      admitClaim(environment, object as PersistentVolumeClaim);
      return;
    case '/persistentvolumes':
      if (isAdmissionOn(environment, 'StorageObjectInUseProtection')) admitVolume(object as PersistentVolume);
      return;
    case 'storage.k8s.io/volumeattributesclasses':
      if (isAdmissionOn(environment, 'StorageObjectInUseProtection')) admitAttributesClass(environment, object);
      return;
    case '/nodes':
      // Nodes of the cluster's own kubelets get no not-ready taint: they are ready when they register, and a cluster
      // without controllers would never remove the taint.
      if (call !== undefined && isSystemComponent(call.request)) return;
      if (isAdmissionOn(environment, 'TaintNodesByCondition')) taintNewNode(object as Node);
      return;
    case 'networking.k8s.io/ingresses':
      if (isAdmissionOn(environment, 'DefaultIngressClass')) admitIngress(environment, object as Ingress);
      return;
    case 'threemaster.dev/faultplans':
      environment.admitFaultPlan(object);
  }
}

/** Adds the fields of a new object that depend on its name and uid. */
export function* completeNew(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  object: AnyObject,
): Flow<void> {
  const { group, resource } = stored.info;
  if (group === '' && resource === 'secrets') yield* fillTokenSecret(environment, object as Secret);
}

/** Runs the rules that judge a new object after its validation. Throws StatusError Forbidden. */
export function* checkNew(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  object: AnyObject,
): Flow<void> {
  switch (`${stored.info.group}/${stored.info.resource}`) {
    case '/pods':
      if (isAdmissionOn(environment, 'LimitRanger')) checkPodLimits(environment, object as Pod);
      if (isAdmissionOn(environment, 'RuntimeClass')) yield* checkOverhead(environment, object as Pod);
      return;
    case '/persistentvolumeclaims':
      if (isAdmissionOn(environment, 'LimitRanger')) admitClaimLimits(environment, object as PersistentVolumeClaim);
      return;
    case 'scheduling.k8s.io/priorityclasses':
      if (isAdmissionOn(environment, 'Priority')) admitPriorityClass(environment, object as PriorityClass);
  }
}

/** Completes a changed object in its stored version, before its validation. Not for changes of the status. */
export function completeChange(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  next: AnyObject,
  old: AnyObject,
): void {
  if (stored.info.group !== '' || stored.info.resource !== 'pods' || next.spec === undefined) return;
  addTolerations(environment, next as Pod);
  if (isAdmissionOn(environment, 'Priority')) keepPriority(next as Pod, old as Pod);
}

/**
 * Keeps the status of a pod in a terminal phase if a system component reports another phase. Kubelets patch without a
 * precondition, so a delayed write of a killed kubelet can arrive after the restarted kubelet has ended the pod.
 */
export function keepFinalStatus(
  { stored }: ServedResource,
  call: Call | undefined,
  next: AnyObject,
  old: AnyObject,
): void {
  if (stored.info.group !== '' || stored.info.resource !== 'pods' || call === undefined) return;
  const [phase, former] = [next, old].map((pod) => (pod as Pod).status?.phase);
  const hasEnded = isTerminalPhase(former);
  if (hasEnded && phase !== former && isSystemComponent(call.request))
    Object.assign(next, { status: cloneJson(old.status) });
}

/** Judges a changed object after its validation. Throws StatusError Forbidden. Not for changes of the status. */
export function checkChange(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  next: AnyObject,
  old: AnyObject,
): void {
  const resource = `${stored.info.group}/${stored.info.resource}`;
  if (resource === 'scheduling.k8s.io/priorityclasses' && isAdmissionOn(environment, 'Priority')) {
    if ((old as PriorityClass).globalDefault !== true) admitPriorityClass(environment, next as PriorityClass);
  }
  if (resource !== '/persistentvolumeclaims') return;
  const claim = next as PersistentVolumeClaim;
  const former = old as PersistentVolumeClaim;
  if (isAdmissionOn(environment, 'LimitRanger')) admitClaimLimits(environment, claim, former);
  if (isAdmissionOn(environment, 'PersistentVolumeClaimResize')) admitResize(environment, claim, former);
}
