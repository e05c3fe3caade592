/**
 * Writes the table of docs/reference/limits.md with the values of the sources. A test checks that it is up to date.
 * `npm run docs`.
 */

import { writeFileSync } from 'node:fs';
import * as images from '../src/additions/containers/images/limits.ts';
import * as programs from '../src/additions/containers/programs/limits.ts';
import * as playground from '../src/additions/pages/playground/core/limits.ts';
import * as shell from '../src/additions/shell/interpreter/limits.ts';
import * as faults from '../src/cluster/faults/core/limits.ts';
import { faultPlanSchema } from '../src/cluster/faults/core/schema.ts';
import { configSchemaText } from '../src/cluster/options/config-schema.ts';
import { mastersMax } from '../src/cluster/options/core/control-plane.ts';
import { nodesMax } from '../src/cluster/options/core/table.ts';
import { documentCharactersMax, manifestCharactersMax } from '../src/cluster/options/yaml-file.ts';
import * as api from '../src/control-plane/apiserver/objects/limits.ts';
import { webhookResponseBytesMax } from '../src/control-plane/apiserver/objects/webhooks/limits.ts';
import { podsPerNodeMax } from '../src/node/kubelet/limits.ts';
import * as forwarding from '../src/platform/io/forwarding/limits.ts';
import * as sockets from '../src/platform/io/sockets/limits.ts';
import * as actors from '../src/runtime/actor/limits.ts';
import { journalActsMax } from '../src/runtime/sim/limits.ts';
import { examinedKeysMax, quotaBytesDefault, replyBytesMax } from '../src/store/mvcc/limits.ts';
import * as store from '../src/store/replica/limits.ts';
import { withTable } from './markdown-table.ts';
import { repositoryText } from './repository-text.ts';

const page = 'docs/reference/limits.md';
const count = (value: number): string => value.toLocaleString('en');
const seconds = (ms: number): string => `${ms / 1_000} s`;
const size = (bytes: number): string => (bytes >= 2 ** 30 ? `${bytes / 2 ** 30} GiB` : `${bytes / 2 ** 20} MiB`);

const limits = [
  ['masters with a store replica, per process', count(mastersMax), 'rejected'],
  ['nodes per process', count(nodesMax), 'rejected'],
  ['pods per node', count(podsPerNodeMax), 'no more pods are scheduled there'],
  [
    'store size, including history',
    size(quotaBytesDefault),
    'writes are rejected. Set `store.quotaBytes` to change it',
  ],
  ['size of an object or a store write', size(store.requestBytesMax), 'rejected'],
  ['operations per store transaction', count(store.operationsPerTransactionMax), 'rejected'],
  ['levels of nested transactions', count(store.transactionDepthMax), 'rejected'],
  ['keys that a transaction examines', count(examinedKeysMax), 'rejected. The limit grows by two for each stored key'],
  ['size of a reply of the store', size(replyBytesMax), 'rejected'],
  ['open store requests of one library client', count(store.clientBacklogMax), 'rejected'],
  ['size of the values in the open requests of one client', size(store.clientBacklogBytesMax), 'rejected'],
  ['open requests and watches per API connection', count(sockets.streamsPerConnectionMax), 'the client waits'],
  ['requests in progress per API connection', count(sockets.activeRequestsMax), 'further ones wait'],
  ['unread replies per API connection', size(actors.unreadBytesPerConnectionMax), 'further large replies wait'],
  ['unread replies per API and master', size(actors.unreadBytesMax), 'further large replies wait'],
  [
    'time that a client may leave a large reply unread',
    seconds(actors.stalledReplyMs),
    'the reply is aborted if other clients are waiting',
  ],
  ['log entries that an actor writes without yielding', count(actors.logEntriesPerStepMax), 'further ones are dropped'],
  ['request body size', size(api.bodyBytesMax), 'status 413'],
  ['operations per JSON patch', count(api.jsonPatchOperationsMax), 'status 413'],
  ['request duration, except for watches', seconds(api.requestTimeoutMs), 'status 504'],
  ['events buffered for a slow watcher', count(api.watchQueueEventsMax), 'the watch is closed'],
  ['bytes buffered for a slow watcher', size(api.watchQueueBytesMax), 'the watch is closed'],
  ['Event TTL', seconds(api.eventTtlSeconds * 1_000), 'the Event is deleted'],
  ['webhook response size', size(webhookResponseBytesMax), 'the call fails'],
  ['connections per Service address', count(forwarding.connectionsMax), 'new connections are closed'],
  [
    'endpoint connect timeout',
    seconds(forwarding.endpointConnectMs),
    'the connection fails, or tries the next endpoint',
  ],
  ['idle time of a half-closed connection', seconds(forwarding.halfOpenSilenceMs), 'the connection is reset'],
  ['UDP clients per Service address', count(forwarding.associationsMax), 'a client loses its association'],
  ['idle time of a UDP client', seconds(forwarding.associationSilenceMs), 'it may get a different endpoint'],
  ['processes per `process` container', count(programs.processesMax), 'the container is killed'],
  ['layers per image', count(images.layersMax), 'the pull fails'],
  ['compressed layer size', size(images.layerBytesMax), 'the pull fails'],
  ['disk space per fake container or volume', size(shell.memoryBytesMax), 'disk full error'],
  ['files per fake container or volume', count(shell.memoryFilesMax), 'disk full error'],
  ['disk space of fake containers per node', size(shell.nodeMemoryBytesMax), 'disk full error'],
  ['concurrent commands per built-in shell', count(shell.tasksMax), "`can't fork`"],
  ['memory per built-in shell', size(shell.shellBytesMax), '`out of memory`'],
  ['size of a config file or a fault plan', size(documentCharactersMax), 'rejected'],
  ['size of a manifest', size(manifestCharactersMax), 'rejected'],
  ['faults per fault plan', count(faults.planFaultsMax), 'rejected'],
  ['repetitions of a fault plan step', count(faults.stepTimesMax), 'rejected'],
  ['calls to a simulated cluster', count(journalActsMax), 'the cluster can no longer be forked'],
  ['nodes in the playground', count(playground.playgroundNodesMax), 'rejected'],
  ['actions per run of the playground', count(playground.playgroundActionsMax), 'rejected'],
  ['simulated time per run of the playground', seconds(playground.playgroundRunMsMax), 'time stops'],
  ['characters of a manifest in the playground', count(playground.playgroundManifestMax), 'rejected'],
  ['characters of a link to the playground', count(playground.playgroundAddressMax), 'only the test can be exported'],
];

/** Returns the text of the schema for fault plans in the package. */
export function faultPlanSchemaText(): string {
  return `${JSON.stringify(faultPlanSchema(), null, 2)}\n`;
}

/** Returns the text of the page, with its table up to date. */
export function limitsPage(): string {
  return withTable(repositoryText(page), ['limit', 'value', 'when exceeded'], limits);
}

if (process.argv[1]?.endsWith('limits.ts')) {
  writeFileSync(page, limitsPage());
  writeFileSync('docs/fault-plan.schema.json', faultPlanSchemaText());
  writeFileSync('docs/cluster.schema.json', configSchemaText());
}
