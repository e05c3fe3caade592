/** Decides what the search fields of the dashboard find. Each name that the page shows finds its object. */
import type { TableView } from './messages.ts';

/** The hash of the template in the name of a pod of a Deployment. */
const templateHash = /(?<=-)[b-df-hj-np-tv-xz24-9]{6,10}(?=-\w{5}$)/;
/** The tooltip of a pod, such as `default/web-0: ready`. */
const tooltip = /^(\S+\/\S+):(?: [a-z ]*)?$/;

/** Returns the name on the button of a pod, such as `web-…-x7k2p`. */
export function shortPodName(name: string): string {
  return name.replace(templateHash, '…');
}

/** Returns whether a text has each word of a search, in any case. An ellipsis separates words like a space. */
export function isFound(text: string, find: string): boolean {
  const lowerCase = text.toLowerCase();
  const words = find.trim().replace(tooltip, '$1').toLowerCase();
  return words.split(/\s|…|\.{3}/).every((word) => lowerCase.includes(word));
}

export function isRowFound({ namespace, name, cells }: TableView['rows'][number], find: string): boolean {
  return isFound([`${namespace}/${name}`, ...cells].join(' '), find);
}
