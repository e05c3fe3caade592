/** The table of messages between actors, updated while it is open. */
import type { MessageRate } from '../core/messages.ts';
import { byId, table } from './dom.ts';

let source: EventSource | null = null;

function show(rates: readonly MessageRate[]): void {
  const rows = rates.map(({ from, to, messagesPerSecond, bytesPerSecond }) => [
    from,
    to,
    messagesPerSecond.toLocaleString('en'),
    `${(bytesPerSecond / 1_000).toFixed(1)} kB`,
  ]);
  byId('rate-table').replaceChildren(table(['From', 'To', 'Messages per second', 'Bytes per second'], rows));
}

export function listenToRates(): void {
  const details = byId<HTMLDetailsElement>('rates');
  details.addEventListener('toggle', () => {
    source?.close();
    source = details.open ? new EventSource('/rates') : null;
    source?.addEventListener('rates', ({ data }) => show(JSON.parse(data) as readonly MessageRate[]));
  });
}
