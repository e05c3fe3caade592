/**
 * Writes docs/reference/limits.md with the values of the sources. A test checks that the page is up to date. `npm run
 * docs`.
 */
import { writeFileSync } from 'node:fs';
import * as faults from '../src/cluster/faults/core/limits.ts';
import { faultPlanSchema } from '../src/cluster/faults/core/schema.ts';
import { mastersMax } from '../src/cluster/options/core/control-plane.ts';
import { nodesMax } from '../src/cluster/options/core/table.ts';
import * as api from '../src/control-plane/apiserver/objects/limits.ts';
import { webhookResponseBytesMax } from '../src/control-plane/apiserver/objects/webhooks/limits.ts';
import * as images from '../src/node/images/limits.ts';
import { podsPerNodeMax } from '../src/node/kubelet/limits.ts';
import * as forwarding from '../src/platform/io/forwarding/limits.ts';
import * as programs from '../src/platform/io/programs/limits.ts';
import * as shell from '../src/programs/shell/limits.ts';
import { journalActsMax } from '../src/runtime/sim/limits.ts';
import { quotaBytesDefault } from '../src/store/mvcc/limits.ts';
import * as store from '../src/store/replica/limits.ts';
import { markdownTable } from './markdown-table.ts';

const count = (value: number): string => value.toLocaleString('en');
const seconds = (ms: number): string => `${ms / 1_000} s`;
const size = (bytes: number): string => (bytes >= 2 ** 30 ? `${bytes / 2 ** 30} GiB` : `${bytes / 2 ** 20} MiB`);

const limits = [
  ['masters of a process', count(mastersMax), 'refused'],
  ['nodes of a process', count(nodesMax), 'refused'],
  ['pods of a node', count(podsPerNodeMax), 'further pods are not scheduled there'],
  ['data of the store, with its history', size(quotaBytesDefault), 'writes are refused. `store.quotaBytes` changes it'],
  ['an object, or a write to the store', size(store.requestBytesMax), 'refused'],
  ['operations of a transaction', count(store.operationsPerTransactionMax), 'refused'],
  ['body of a request', size(api.bodyBytesMax), 'status 413'],
  ['operations of a JSON patch', count(api.jsonPatchOperationsMax), 'status 413'],
  ['time of a request, except a watch', seconds(api.requestTimeoutMs), 'status 504'],
  ['events that wait for a slow watcher', count(api.watchQueueEventsMax), 'its watch ends'],
  ['size of these events', size(api.watchQueueBytesMax), 'its watch ends'],
  ['age of an Event', seconds(api.eventTtlSeconds * 1_000), 'it is deleted'],
  ['answer of a webhook', size(webhookResponseBytesMax), 'the call fails'],
  ['connections to an address of a Service', count(forwarding.connectionsMax), 'further ones are closed'],
  ['time for an endpoint to accept a connection', seconds(forwarding.endpointConnectMs), 'the next one is tried'],
  ['silence of a half-closed connection', seconds(forwarding.halfOpenSilenceMs), 'it is reset'],
  ['UDP clients of an address of a Service', count(forwarding.associationsMax), 'a client is forgotten'],
  ['silence of a UDP client', seconds(forwarding.associationSilenceMs), 'it can get another endpoint'],
  ['processes of a `process` container', count(programs.processesMax), 'it is killed'],
  ['layers of an image', count(images.layersMax), 'the pull fails'],
  ['a layer, compressed', size(images.layerBytesMax), 'the pull fails'],
  ['files in a simulated container or volume', size(shell.memoryBytesMax), 'its disk is full'],
  ['number of these files', count(shell.memoryFilesMax), 'its disk is full'],
  ['files in all simulated containers of a node', size(shell.nodeMemoryBytesMax), 'its disk is full'],
  ['commands of a built-in shell at once', count(shell.tasksMax), "`can't fork`"],
  ['memory of a built-in shell', size(shell.shellBytesMax), '`out of memory`'],
  ['faults of a plan', count(faults.planFaultsMax), 'refused'],
  ['repetitions of a step of a plan', count(faults.stepTimesMax), 'refused'],
  ['calls to a simulated cluster', count(journalActsMax), 'it cannot be forked'],
];

/** Returns the text of the schema for fault plans in the package. */
export function faultPlanSchemaText(): string {
  return `${JSON.stringify(faultPlanSchema(), null, 2)}\n`;
}

/** Returns the page as text. */
export function limitsPage(): string {
  return `# Limits

${markdownTable(['limit', 'value', 'beyond it'], limits)}
The data are in memory. Large or dissimilar objects take a little more than twice their size in each master, so a full store with three masters needs
about 14 GB, and 17 GB while a master restarts. [Large clusters](large-clusters.md) tells what many nodes need.

A forwarded connection needs two file descriptors, so that limit needs a \`ulimit -n\` above 33,000. The files \`limits.ts\` in the sources have the internal bounds.
`;
}

if (process.argv[1]?.endsWith('limits.ts')) {
  writeFileSync('docs/reference/limits.md', limitsPage());
  writeFileSync('docs/fault-plan.schema.json', faultPlanSchemaText());
}
