/**
 * Runs in the browser, and gets the dashboard's data from the dashboard server of a real-time cluster. The board (the
 * masters, nodes and pods), the timeline and the message rates arrive as server-sent events; all other views are
 * polled.
 */
import { boardDecoder } from '../../dashboard/core/board-texts.ts';
import { timelineRowsKept } from '../../dashboard/core/limits.ts';
import type { BoardChange, TimelineRow } from '../../dashboard/core/messages.ts';
import type { DashboardCommand, DashboardSource, Query, Update, Views } from '../../dashboard/core/source.ts';

type Listener = (update: Update<unknown>) => void;

/** The path of each view that is polled, and the pause between two requests. */
const polled = {
  recording: { path: '/recording', pauseMs: 500 },
  faults: { path: '/faults', pauseMs: 500 },
  table: { path: '/table', pauseMs: 1_000 },
  yaml: { path: '/yaml', pauseMs: 2_000 },
  why: { path: '/why', pauseMs: 2_000 },
  log: { path: '/log', pauseMs: 2_000 },
  actors: { path: '/actors', pauseMs: 2_000 },
  kinds: { path: '/kinds', pauseMs: 15_000 },
  faultKinds: { path: '/fault-kinds', pauseMs: 3_600_000 },
} as const;
const retryMs = 2_000;
/** The server sends the board several times a second. After this time without one, it counts as stale. */
const silenceMs = 5_000;
const noConnection = 'no connection to the cluster';

export class HttpSource implements DashboardSource {
  readonly #listeners = { board: new Set<Listener>(), timeline: new Set<Listener>() };
  readonly #latest = new Map<'board' | 'timeline', Update<unknown>>();

  constructor() {
    const events = new EventSource('/events');
    let decode = boardDecoder();
    let rows: readonly TimelineRow[] = [];
    let lastBoardMs = performance.now();
    const check = (): void => {
      const ageMs = performance.now() - lastBoardMs;
      if (events.readyState === EventSource.OPEN && ageMs < silenceMs) return;
      this.#report('board', { type: 'failed', message: troubleOf(events), ageMs });
    };
    // The server sends the whole state over a new connection.
    events.addEventListener('open', () => {
      decode = boardDecoder();
      rows = [];
    });
    events.addEventListener('board', ({ data }) => {
      lastBoardMs = performance.now();
      this.#report('board', { type: 'view', view: decode(JSON.parse(data) as BoardChange) });
    });
    events.addEventListener('happenings', ({ data }) => {
      rows = [...rows, ...(JSON.parse(data) as readonly TimelineRow[])].slice(-timelineRowsKept);
      this.#report('timeline', { type: 'view', view: rows });
    });
    events.addEventListener('error', check);
    setInterval(check, 1_000);
  }

  watch<Asked extends Query>(query: Asked, typed: (update: Update<Views[Asked['type']]>) => void): () => void {
    const listener = typed as Listener;
    const { type, ...parameters } = query as Query;
    if (type === 'rates') return watchRates(listener);
    if (type !== 'board' && type !== 'timeline') {
      const { path, pauseMs } = polled[type];
      const parse = type === 'yaml' ? String : JSON.parse;
      return poll(`${path}?${new URLSearchParams(parameters as Record<string, string>)}`, pauseMs, parse, listener);
    }
    const latest = this.#latest.get(type);
    if (latest !== undefined) listener(latest);
    this.#listeners[type].add(listener);
    return () => this.#listeners[type].delete(listener);
  }

  send(command: DashboardCommand, done: (problem: string | null) => void): void {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(command) };
    void request('/control', init).then(({ isOk, text }) => done(isOk ? null : text));
  }

  #report(type: 'board' | 'timeline', update: Update<unknown>): void {
    this.#latest.set(type, update);
    for (const listener of this.#listeners[type]) listener(update);
  }
}

function troubleOf({ readyState }: EventSource): string {
  if (readyState === EventSource.OPEN) return 'the cluster is not responding';
  if (readyState === EventSource.CONNECTING) return noConnection;
  return 'the cluster refuses this page; open the address that `threemaster dashboard` prints';
}

function watchRates(listener: Listener): () => void {
  const events = new EventSource('/rates');
  events.addEventListener('rates', ({ data }) => listener({ type: 'view', view: JSON.parse(data) }));
  events.addEventListener('error', () => listener({ type: 'failed', message: troubleOf(events) }));
  return () => events.close();
}

/** Reports a view only if it differs from the last one. Asks nothing while the page is hidden. */
function poll(url: string, pauseMs: number, parse: (text: string) => unknown, listener: Listener): () => void {
  const ending = new AbortController();
  let timer = 0;
  let shown: string | null = null;
  let readMs = performance.now();
  const read = async (): Promise<void> => {
    if (document.hidden) {
      timer = setTimeout(read, Math.min(pauseMs, retryMs));
      return;
    }
    const { isOk, text } = await request(url, { signal: ending.signal });
    if (ending.signal.aborted) return;
    timer = setTimeout(read, isOk ? pauseMs : retryMs);
    if (isOk) readMs = performance.now();
    if (!isOk) listener({ type: 'failed', message: text, ageMs: performance.now() - readMs });
    else if (text !== shown) listener({ type: 'view', view: parse(text) });
    shown = isOk ? text : null;
  };
  void read();
  return () => {
    ending.abort();
    clearTimeout(timer);
  };
}

/** Resolves with the body, or with the reason why the request failed. */
async function request(url: string, init: RequestInit): Promise<{ readonly isOk: boolean; readonly text: string }> {
  try {
    const response = await fetch(url, init);
    const text = await response.text();
    return { isOk: response.ok, text: response.ok ? text : text.trim() };
  } catch {
    return { isOk: false, text: noConnection };
  }
}
