/**
 * The file `/etc/resolv.conf`: name servers, and search domains for short names. The format is that of resolv.conf(5),
 * limited to the options that Kubernetes uses.
 * Models kubernetes pkg/kubelet/network/dns/dns.go parseResolvConf.
 */
import type { ResolverSettings } from '../../kubernetes/ports/resolver-settings.ts';

export function parseResolverFile(text: string): ResolverSettings {
  const servers: string[] = [];
  let searches: readonly string[] = [];
  let options: readonly string[] = [];
  for (const line of text.split('\n')) {
    const [keyword = '', ...values] = line.trim().split(/\s+/);
    if (keyword === 'nameserver' && values[0] !== undefined) servers.push(values[0]);
    // If there are several such lines, the last one is used.
    else if (keyword === 'search' || keyword === 'domain')
      searches = values.map((domain) => domain.replace(/(?<=.)\.$/, ''));
    else if (keyword === 'options') options = values;
  }
  return { servers, searches, options };
}

/** Writes the lines in the same order as containerd. */
export function formatResolverFile({ servers, searches, options }: ResolverSettings): string {
  const lines = [
    ...(searches.length === 0 ? [] : [`search ${searches.join(' ')}`]),
    ...servers.map((server) => `nameserver ${server}`),
    ...(options.length === 0 ? [] : [`options ${options.join(' ')}`]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

const dotsDefault = 1;
/** The maximum for `ndots` in glibc. */
const dotsMax = 15;

/**
 * Returns the full names to resolve, in order. A name with fewer dots than `ndots` is first tried in the search
 * domains.
 */
export function namesToTry(name: string, { searches, options }: ResolverSettings): readonly string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)];
  const asked = options.find((option) => option.startsWith('ndots:'))?.slice('ndots:'.length);
  const dots = Math.min(dotsMax, Number(asked ?? dotsDefault) || 0);
  const within = searches.filter((domain) => domain !== '.').map((domain) => `${name}.${domain}`);
  return name.split('.').length - 1 >= dots ? [name, ...within] : [...within, name];
}
