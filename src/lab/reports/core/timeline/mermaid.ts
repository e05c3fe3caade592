/** Draws a timeline as a Mermaid sequence diagram, which GitHub and others show in Markdown. */

import type { TimelineEntry } from '../../../../cluster/reports/core/timeline-entry.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';

/** The limit for arrows. Longer diagrams are unreadable, and Mermaid refuses texts of more than 50,000 characters. */
const stepsMax = 300;

export function mermaidOf(entries: readonly TimelineEntry[]): string {
  const shown = entries.filter(({ type }) => type !== 'log').slice(0, stepsMax);
  const named = [...new Set(shown.flatMap(membersOf))];
  const members = named.length > 0 ? named : ['cluster'];
  const [first] = shown;
  const steps = shown.map((entry) => {
    const text = plain(`${entry.text} (${Math.round(entry.atMs - (first?.atMs ?? 0))} ms)`);
    const own = membersOf(entry).map(idOf);
    if (entry.type === 'message') return `  ${own.join('->>')}: ${text}`;
    // An event of the whole cluster, such as a partition, spans all members.
    const over = own.length > 0 ? own : members.map(idOf);
    return `  Note over ${[...new Set([over[0], over.at(-1)])].join(',')}: ${text}`;
  });
  const rest = entries.length > shown.length && shown.length === stepsMax ? ['  %% the rest is left out'] : [];
  const heads = members.map((name) => `  participant ${idOf(name)} as ${plain(name)}`);
  return ['sequenceDiagram', ...heads, ...steps, ...rest, ''].join('\n');
}

function membersOf(entry: TimelineEntry): readonly string[] {
  const paths = entry.type === 'message' ? [entry.about, entry.to] : entry.about.split(', ');
  return paths.filter((path) => path !== '').map(memberOf);
}

function idOf(member: string): string {
  return member.replace(/\W/g, '_');
}

/** Removes semicolons and hashes, which would end the text. */
function plain(text: string): string {
  return text.replace(/[;#\r\n]+/g, ' ');
}
