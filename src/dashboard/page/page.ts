/** The script of the dashboard. It keeps the state that the server sends, and draws it at most once per frame. */
import type { BoardChange, ClusterView, MasterView, NodeView, TimelineRow } from '../core/messages.ts';
import { byId } from './dom.ts';
import { listenToFaults } from './inject.ts';
import { listenToMasters, showCluster, showMasters } from './masters.ts';
import { showNodes } from './nodes.ts';
import { listenToObjects } from './objects.ts';
import { listenToPartition, showPartitionChoices } from './partition.ts';
import { listenToRates } from './rates.ts';
import { followRun } from './recent-run.ts';
import { say } from './requests.ts';
import { addHappenings, clearHappenings } from './timeline.ts';

const masters = new Map<string, MasterView>();
const nodes = new Map<string, NodeView>();
let cluster: ClusterView | null = null;
let isDrawing = false;

function names(): readonly string[] {
  return [...masters.keys()].sort((left, right) => left.localeCompare(right, 'en', { numeric: true }));
}

function draw(): void {
  isDrawing = false;
  if (cluster !== null) showCluster(cluster);
  showMasters(names().flatMap((name) => masters.get(name) ?? []));
  showPartitionChoices(names());
  showNodes(nodes);
}

function drawSoon(): void {
  if (isDrawing) return;
  isDrawing = true;
  requestAnimationFrame(draw);
}

function take({ set, gone }: BoardChange): void {
  for (const [key, value] of Object.entries(set)) {
    const name = key.slice(key.indexOf('/') + 1);
    if (key === 'cluster') cluster = value as ClusterView;
    else if (key.startsWith('master/')) masters.set(name, value as MasterView);
    else nodes.set(name, value as NodeView);
  }
  for (const key of gone) (key.startsWith('master/') ? masters : nodes).delete(key.slice(key.indexOf('/') + 1));
  drawSoon();
}

function connect(): void {
  const source = new EventSource('/events');
  let isFirst = true;
  source.addEventListener('open', () => {
    // The server sends the whole state over a new connection.
    masters.clear();
    nodes.clear();
    clearHappenings();
    isFirst = true;
  });
  source.addEventListener('board', ({ data }) => take(JSON.parse(data) as BoardChange));
  source.addEventListener('happenings', ({ data }) => {
    addHappenings(JSON.parse(data) as readonly TimelineRow[], isFirst);
    isFirst = false;
  });
  source.addEventListener('error', () => {
    const state = byId('state');
    state.className = 'state bad';
    state.textContent = source.readyState === EventSource.CLOSED ? 'the cluster has stopped' : 'no connection';
  });
}

byId('node-filter').addEventListener('input', drawSoon);
byId('show-logs').addEventListener('change', ({ target }) => {
  byId('timeline').classList.toggle('quiet', !(target as HTMLInputElement).checked);
});
listenToMasters();
listenToPartition();
listenToRates();
connect();
followRun().catch((error: unknown) => say(String(error)));
listenToFaults().catch((error: unknown) => say(String(error)));
listenToObjects().catch((error: unknown) => say(String(error)));
