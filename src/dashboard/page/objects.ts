/** Tables of objects of any kind, the YAML of an object, and logs of pods. */
import type { KindView, LogView, TableView, WhyView } from '../core/messages.ts';
import { button, byId, element, table } from './dom.ts';
import { readJson, readText, say } from './requests.ts';

const logMs = 2_000;
const podResource = 'pods.v1.';
const eventResource = 'events.v1.';
/** How often a visible table is refreshed. */
const tableMs = 2_000;

/** The kind of each resource. */
const kindOf = new Map<string, string>();
/** The rows of the table before the search. */
let listed: { readonly resource: string; readonly found: TableView } | null = null;
let shownText = '';

function view(title: string, ...content: readonly (Node | string)[]): void {
  byId('viewer-title').textContent = title;
  byId('viewer-body').replaceChildren(...content);
  const viewer = byId<HTMLDialogElement>('viewer');
  if (!viewer.open) viewer.showModal();
}

function tell(error: unknown): void {
  say(error instanceof Error ? error.message : String(error));
}

async function showYaml(resource: string, namespace: string, name: string): Promise<void> {
  const asked = { resource, name, ...(namespace === '' ? {} : { namespace }) };
  const about = { resource: eventResource, about: name, kind: kindOf.get(resource) ?? '', namespace };
  const [text, events, why] = await Promise.all([
    readText('/yaml', asked),
    readJson<TableView>('/table', about),
    readJson<WhyView>('/why', asked),
  ]);
  const parts = { Why: whyPart(why), Events: eventTable(events), YAML: element('pre', {}, text) };
  view(name, ...Object.entries(parts).flatMap(([title, part]) => [element('h3', {}, title), part]));
}

function whyPart({ headline, steps, spent }: WhyView): Node {
  const rows = steps.map(({ after, who, what, revision, because }) => [after, who, revision, because, what]);
  const chain = table(['After', 'Who', 'Revision', 'Because of', 'What'], rows);
  return element('div', {}, element('p', {}, headline), chain, element('p', {}, spent));
}

/** Leaves out the column with the object itself. */
function eventTable({ columns, rows }: TableView): Node {
  if (rows.length === 0) return element('p', {}, 'no events found');
  const shown = columns.flatMap((column, index) => (column === 'Object' ? [] : [index]));
  return table(
    shown.map((index) => columns[index] ?? ''),
    rows.map(({ cells }) => shown.map((index) => cells[index] ?? '')),
  );
}

/** Follows a log while it is visible. */
async function showLog(namespace: string, name: string): Promise<void> {
  const lines = element('pre');
  const choice = element('select', { 'aria-label': 'Container' });
  choice.hidden = true;
  view(`Log of ${name}`, choice, lines);
  const body = byId('viewer-body');
  while (lines.isConnected && byId<HTMLDialogElement>('viewer').open) {
    const log = await readJson<LogView>('/log', { namespace, name, container: choice.value });
    if (choice.options.length === 0) {
      choice.append(...log.containers.map((container) => element('option', {}, container)));
      choice.value = log.container;
      choice.hidden = log.containers.length < 2;
    }
    const text = log.text === '' ? 'the log is empty' : log.text;
    if (text !== lines.textContent) {
      const isAtEnd = body.scrollTop + body.clientHeight >= body.scrollHeight - 20;
      lines.textContent = text;
      if (isAtEnd) body.scrollTop = body.scrollHeight;
    }
    await new Promise((resolve) => {
      choice.onchange = resolve;
      setTimeout(resolve, logMs);
    });
  }
}

function objectTable(resource: string, { columns, rows, isCut }: TableView): Node {
  const hasNamespaces = rows.some(({ namespace }) => namespace !== '');
  const isPods = resource === podResource;
  const made = table(
    [...(hasNamespaces ? ['Namespace'] : []), ...columns, ...(isPods ? ['Log'] : [])],
    rows.map(({ namespace, name, cells: [, ...cells] }) => [
      ...(hasNamespaces ? [namespace] : []),
      button(name, () => void showYaml(resource, namespace, name).catch(tell), {
        'data-key': `yaml ${namespace}/${name}`,
      }),
      ...cells,
      ...(isPods
        ? [
            button('Log', () => void showLog(namespace, name).catch(tell), {
              'aria-label': `log of ${name}`,
              'data-key': `log ${namespace}/${name}`,
            }),
          ]
        : []),
    ]),
  );
  if (rows.length === 0) return element('p', {}, 'no objects found');
  return isCut
    ? element('div', {}, made, element('p', {}, 'There are more objects. Enter a namespace to see them.'))
    : made;
}

/** `above` is shown before the table. */
export async function showPods(node: string, above: Node): Promise<void> {
  try {
    const pods = await readJson<TableView>('/table', { resource: podResource, node });
    view(`Pods on ${node}`, above, objectTable(podResource, pods));
  } catch (error) {
    view(`Pods on ${node}`, above);
    tell(error);
  }
}

async function list(): Promise<void> {
  const resource = byId<HTMLSelectElement>('kind').value;
  const namespace = byId<HTMLInputElement>('namespace').value.trim();
  listed = { resource, found: await readJson<TableView>('/table', { resource, namespace }) };
  showListed();
}

/** Shows the rows that match the search, if they have changed. The focus stays on its button. */
function showListed(): void {
  if (listed === null) return;
  const { resource, found } = listed;
  const wanted = byId<HTMLInputElement>('object-filter').value.trim().toLowerCase();
  const rows = found.rows.filter((row) =>
    [row.namespace, row.name, ...row.cells].some((cell) => cell.toLowerCase().includes(wanted)),
  );
  const text = JSON.stringify([resource, found.columns, rows]);
  if (text === shownText) return;
  shownText = text;
  const focused = document.activeElement?.getAttribute('data-key') ?? null;
  const place = byId('objects');
  place.replaceChildren(objectTable(resource, { ...found, rows }));
  if (focused !== null) place.querySelector<HTMLElement>(`[data-key="${CSS.escape(focused)}"]`)?.focus();
}

/** Refreshes the table while it exists and the page is visible. */
function keepListing(): void {
  setTimeout(() => {
    const isWanted = listed !== null && !document.hidden && !byId<HTMLDialogElement>('viewer').open;
    // Another part of the page already shows that the cluster does not answer.
    const asked = isWanted ? list().catch(() => {}) : Promise.resolve();
    void asked.then(keepListing);
  }, tableMs);
}

export async function listenToObjects(): Promise<void> {
  const select = byId<HTMLSelectElement>('kind');
  const ask = (): void => void list().catch(tell);
  byId('object-filter').addEventListener('input', showListed);
  select.addEventListener('change', ask);
  byId('list-objects').addEventListener('click', ask);
  byId('namespace').addEventListener('keydown', (event) => {
    if (event.key === 'Enter') ask();
  });
  byId('viewer-close').addEventListener('click', () => byId<HTMLDialogElement>('viewer').close());
  const kinds = await readJson<readonly KindView[]>('/kinds');
  const options = kinds
    .toSorted((left, right) => left.kind.localeCompare(right.kind))
    .map(({ resource, kind, group }) =>
      element('option', { value: resource }, group === '' ? kind : `${kind} (${group})`),
    );
  select.replaceChildren(...options);
  select.value = podResource;
  for (const { resource, kind } of kinds) kindOf.set(resource, kind);
  ask();
  keepListing();
}
