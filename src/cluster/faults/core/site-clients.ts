/**
 * The name under which the clients of a site are a target of faults, and an end of links. Only `compare` has such
 * clients.
 */

const prefix = 'clients in ';

export function clientsIn(site: string): string {
  return `${prefix}${site}`;
}

export function areSiteClients(name: string): boolean {
  return name.startsWith(prefix);
}
