/**
 * The differences from kube-controller-manager 1.34 that are known and stay. docs/reference/differences.md has the
 * reasons.
 */
import { edited, type Tree } from '../request.ts';

const absent = [
  ['metadata', 'annotations', 'deprecated.daemonset.template.generation'],
  ['metadata', 'labels', 'pod-template-generation'],
  ['metadata', 'annotations', 'endpoints.kubernetes.io/last-change-trigger-time'],
];

/** Returns an object of either server without the parts that differ for a listed reason. */
export function withoutListed(object: Tree): Tree {
  // Since 1.36, a suspended Job has no start time.
  const isSuspended = object.kind === 'Job' && object.spec.suspend === true;
  const paths = isSuspended ? [...absent, ['status', 'startTime']] : absent;
  return edited(
    object,
    paths.map((path) => ({ path })),
  );
}
