/** The text of `threemaster --help`, and the headings under which `start --help` lists its flags. */
import type { Command, Option } from 'commander';

/** Everything above "More commands" fits on a screen of 24 lines and 80 columns. */
export const mainHelp = `Usage: threemaster <command> [options]

Run Kubernetes-compatible clusters with several masters, and find failover bugs.

Start a cluster:
  demo          start a shop, kill the leader under load, and check the result
  start         start three masters and three nodes, or as many as you choose
  status        show the members, the leaders and any problems
  delete        stop the cluster, and delete its files

Stress concurrency and failover:
  lab fuzz      search for the faults that break your test, in simulation
  lab replay    replay a failure, and show what led to it
  lab stress    run workloads under a fault plan, and check invariants
  kill          kill a master, a node, a pod or an actor

Experiment with several masters:
  lab compare   compare designs under load, such as masters=3 masters=5
  lab failover  measure each phase of a failover
  playground    write a web page that lets you step through an election

Run "threemaster <command> --help" for the options of a command.

More commands:
  Clusters      list, stop, lock, snapshot, recover, prewarm
  Inspection    why, logs, actors, dashboard
  Faults        restart, pause, slow, resume, partition, disturb, heal, faults
  Membership    add-master, promote-master, remove-master, add-node, remove-node
  Testing       lab operator, lab score, envtest
  Images        image, push
  Machines      token, join
  Other         completion, version, help

Options:
  -v, --version  print the version
  -h, --help     print this help

Examples:
  threemaster start --masters 3 --nodes 5 --detach
  threemaster kill master-0
  threemaster lab fuzz test.mjs --runs 100
  threemaster lab stress --workloads locks --faults leader-killed
  threemaster lab compare masters=3 masters=5 --seeds 10
`;

/** The flags below each heading, in their order. A flag `--no-NAME` follows `NAME`. */
export const startFlagGroups: Readonly<Record<string, string>> = {
  'The cluster:':
    'config name masters nodes node-group apply dedicated-threads detach kubeconfig port token output help',
  'Data:': 'data-dir cut-damaged-log',
  'The Kubernetes API:': 'kubernetes emulated-version feature-gates runtime-config controllers',
  'Failover and Raft:': 'profile fence pre-vote check-quorum read-mode serve-fault-plans bug',
  'Containers and their network:':
    'runtime share-with-pods stages registry registry-mirror publish cni-conf-dir cni-bin-dir',
  'etcd and multi-machine clusters:': 'serve-etcd etcd-servers etcd-cafile etcd-certfile etcd-keyfile etcd-prefix bind',
};

/** Groups the flags of `start`. A flag that no group names keeps its usual heading. */
export function groupStartFlags(command: Command): void {
  const flags = Object.entries(startFlagGroups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ heading, name })),
  );
  const groupItems = <Item extends Command | Option>(
    _all: Item[],
    visible: Item[],
    usualHeading: (item: Item) => string,
  ): Map<string, Item[]> => {
    const indexOf = (item: Item): number => flags.findIndex(({ name }) => name === item.name().replace(/^no-/, ''));
    const grouped = new Map<string, Item[]>();
    for (const item of visible.toSorted((one, other) => indexOf(one) - indexOf(other))) {
      const heading = flags[indexOf(item)]?.heading ?? usualHeading(item);
      grouped.set(heading, [...(grouped.get(heading) ?? []), item]);
    }
    return grouped;
  };
  command.configureHelp({ groupItems });
}
