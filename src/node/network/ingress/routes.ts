/**
 * Finds the Service for a request by host and path. A rule for the exact host takes precedence over a wildcard, and
 * that over rules without a host. Among matching paths an exact one wins, then the longest. If no path matches, the
 * default backend is used. If Ingresses contradict each other, the oldest counts.
 * Models the rules of networking.k8s.io/v1 Ingress.
 */
import { trimRight } from '../../../base/trim-right.ts';
import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Ingress, IngressBackend, IngressPath } from '../../../kubernetes/kinds/ingress/types.ts';

export interface ServicePortName {
  readonly namespace: string;
  readonly service: string;
  /** The number or name of the port. */
  readonly port: number | string;
}

interface Route {
  readonly path: string;
  readonly isExact: boolean;
  readonly target: ServicePortName;
}

interface Host {
  readonly routes: Route[];
  fallback: ServicePortName | null;
}

export class IngressRoutes {
  /** By host. A wildcard is stored without its star, as `.example.com`; empty for all hosts. */
  readonly #hosts = new Map<string, Host>();
  #fallback: ServicePortName | null = null;

  constructor(ingresses: Iterable<Ingress>) {
    for (const ingress of [...ingresses].sort(byAge)) this.#add(ingress);
    for (const { routes } of this.#hosts.values()) routes.sort(bySpecificity);
  }

  /**
   * Returns the Service for a request; null if there is none. `host` is the client's, with or without a port, and
   * `path` has no query.
   */
  find(host: string, path: string): ServicePortName | null {
    const found = this.#hostOf(host.replace(/:\d*$/, '').toLowerCase());
    const route = found?.routes.find((each) => matches(each, path));
    return route?.target ?? found?.fallback ?? this.#fallback;
  }

  #hostOf(name: string): Host | undefined {
    const dot = name.indexOf('.');
    const wildcard = dot > 0 ? this.#hosts.get(name.slice(dot)) : undefined;
    return this.#hosts.get(name) ?? wildcard ?? this.#hosts.get('');
  }

  #add(ingress: Ingress): void {
    const { defaultBackend, rules = [] } = ingress.spec ?? {};
    const fallback = defaultBackend === undefined ? null : targetOf(ingress, defaultBackend);
    for (const { host = '', http } of rules) {
      const key = host.replace(/^\*/, '').toLowerCase();
      const known = this.#hosts.get(key) ?? { routes: [], fallback: null };
      this.#hosts.set(key, known);
      known.fallback ??= fallback;
      known.routes.push(...(http?.paths ?? []).flatMap((each) => routeOf(ingress, each)));
    }
    this.#fallback ??= fallback;
  }
}

function routeOf(ingress: Ingress, { path = '/', pathType, backend }: IngressPath): readonly Route[] {
  const target = targetOf(ingress, backend);
  if (target === null) return [];
  const isExact = pathType === 'Exact';
  return [{ path: isExact ? path : trimRight(path, '/'), isExact, target }];
}

function targetOf(ingress: Ingress, { service }: IngressBackend): ServicePortName | null {
  const port = service?.port?.name ?? service?.port?.number;
  if (service === undefined || port === undefined) return null;
  return { namespace: namespaceOf(ingress), service: service.name, port };
}

/**
 * Tells whether a path matches. A prefix has to match whole path elements: `/shop` matches `/shop/cart`, but not
 * `/shopping`.
 */
function matches({ path, isExact }: Route, asked: string): boolean {
  if (isExact) return asked === path;
  return asked.startsWith(path) && (asked.length === path.length || asked[path.length] === '/');
}

function bySpecificity(left: Route, right: Route): number {
  if (left.isExact !== right.isExact) return left.isExact ? -1 : 1;
  return right.path.length - left.path.length;
}

function byAge(left: Ingress, right: Ingress): number {
  const key = (ingress: Ingress): string =>
    `${ingress.metadata.creationTimestamp ?? ''} ${namespaceOf(ingress)}/${nameOf(ingress)}`;
  return key(left) < key(right) ? -1 : 1;
}
