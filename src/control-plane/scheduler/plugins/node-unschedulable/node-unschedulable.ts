/**
 * NodeUnschedulable: a cordoned node is feasible only for pods that tolerate the taint
 * `node.kubernetes.io/unschedulable`.
 * Models plugins/nodeunschedulable/node_unschedulable.go.
 */
import type { Taint } from '../../../../kubernetes/kinds/pod/scheduling-types.ts';
import { tolerates } from '../../../../kubernetes/kinds/pod/toleration.ts';
import { type FilterPlugin, judging, skip } from '../../plugin.ts';
import { success, unresolvable } from '../../plugin-status.ts';

const cordoned = unresolvable('node(s) were unschedulable');
const cordonTaint: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export const nodeUnschedulable: FilterPlugin = {
  name: 'NodeUnschedulable',
  events: ['nodeAdded', 'nodeTaintsChanged'],
  mayHelp: (_pod, event) =>
    (event.type !== 'nodeAdded' && event.type !== 'nodeTaintsChanged') || !event.node.isCordoned,
  prepare({ pod }) {
    if ((pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, cordonTaint))) return skip;
    return judging(({ isCordoned }) => (isCordoned ? cordoned : success));
  },
};
