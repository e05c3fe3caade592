/**
 * Your own scheduler plugins. Copy this file into your project, then:
 *
 *     await Cluster.start({
 *       nodes: 3,
 *       scheduler: {
 *         modules: [new URL('./scheduler-plugins.ts', import.meta.url)],
 *         profiles: [
 *           {}, // The default scheduler without changes.
 *           {
 *             schedulerName: 'thrifty',
 *             plugins: { multiPoint: { enabled: [{ name: 'TeamNodes' }, { name: 'Cheapest', weight: 100 }] } },
 *             pluginConfig: [{ name: 'TeamNodes', args: { label: 'team' } }],
 *           },
 *         ],
 *       },
 *     });
 *
 * The second profile schedules pods with `schedulerName: thrifty`. The module runs on the scheduler's thread, so it
 * must not wait. In a simulated cluster, it must also not read the clock or use random numbers, so that runs are
 * repeatable. Errors of a plugin are reported in the pod's FailedScheduling event and in the log.
 */
import type { PluginStatus, SchedulerPlugins } from 'threemaster/scheduler';

const fits: PluginStatus = { type: 'success' };

export const plugins: SchedulerPlugins = {
  /** Allows pods with a team only on nodes of that team. */
  TeamNodes({ label = 'team' }) {
    if (typeof label !== 'string') throw new Error('label must be a string');
    const foreign: PluginStatus = {
      type: 'unschedulableAndUnresolvable',
      reasons: [`node(s) belonged to another ${label}`],
    };
    return {
      name: 'TeamNodes',
      // The only events after which a rejected pod might fit.
      events: ['nodeAdded', 'nodeLabelsChanged'],
      prepare({ labels }) {
        const team = labels[label];
        if (team === undefined) return { type: 'skip' };
        return { type: 'nodes', names: null, judge: (node) => (node.labels[label] === team ? fits : foreign) };
      },
    };
  },

  /** Prefers nodes with a lower price. A node without a price is free. */
  Cheapest() {
    const priceOf = (labels: Readonly<Record<string, string>>): number =>
      Number(labels['example.com/price'] ?? '0') || 0;
    return {
      name: 'Cheapest',
      scorer(_pod, nodes) {
        const highest = Math.max(...nodes.map(({ labels }) => priceOf(labels)));
        if (highest <= 0) return null;
        return { score: ({ labels }) => Math.round(100 * (1 - priceOf(labels) / highest)) };
      },
    };
  },
};
