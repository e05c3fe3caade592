/** The headings under which `--help` lists the commands, and the flags of `start`. */
import type { Command, Option } from 'commander';

/** The names below each heading, in their order. A flag `--no-NAME` follows `NAME`. */
type Groups = Readonly<Record<string, string>>;

export const commandGroups: Groups = {
  'Start and use a cluster:': 'demo start status actors why logs list stop delete envtest',
  'Stress concurrency and failover:': 'lab kill restart pause slow resume partition disturb heal faults lock',
  'Experiment with several masters:':
    'playground dashboard add-master promote-master remove-master add-node remove-node recover snapshot',
  'Images and multi-machine clusters:': 'image push token join',
  'Other commands:': 'standby completion version help',
};

export const startFlagGroups: Groups = {
  'The cluster:':
    'config name masters nodes node-group apply dedicated-threads detach kubeconfig port token output help',
  'Data:': 'data-dir cut-damaged-log',
  'The Kubernetes API:': 'kubernetes emulated-version feature-gates runtime-config controllers',
  'Failover and Raft:': 'profile fence pre-vote check-quorum read-mode serve-fault-plans bug',
  'Containers and their network:': 'runtime stages registry registry-mirror publish cni-conf-dir cni-bin-dir',
  'etcd and multi-machine clusters:': 'serve-etcd etcd-servers etcd-cafile etcd-certfile etcd-keyfile etcd-prefix bind',
};

/** Groups the help of a command. What no group names keeps its usual heading. */
export function groupHelp(command: Command, groups: Groups): void {
  const isCommand = command.commands.length > 0;
  const places = Object.entries(groups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ heading, name })),
  );
  const groupItems = <Item extends Command | Option>(
    _all: Item[],
    visible: Item[],
    usualHeading: (item: Item) => string,
  ): Map<string, Item[]> => {
    const placeOf = (item: Item): number =>
      'flags' in item === isCommand ? -1 : places.findIndex(({ name }) => name === item.name().replace(/^no-/, ''));
    const grouped = new Map<string, Item[]>();
    for (const item of visible.toSorted((one, other) => placeOf(one) - placeOf(other))) {
      const heading = places[placeOf(item)]?.heading ?? usualHeading(item);
      grouped.set(heading, [...(grouped.get(heading) ?? []), item]);
    }
    return grouped;
  };
  command.configureHelp({ groupItems });
}
