/** The requests of one case to one server. Fills in what the server has chosen, and removes the objects afterwards. */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { edited, patchTypes, type Request, type Response, type Tree } from './request.ts';
import type { Server } from './server.ts';

const untilTimeoutMs = 10_000;

export class Session {
  readonly #server: Server;
  readonly #latest = new Map<string, string>();
  /** The paths of the objects that were created. */
  readonly #created = new Set<string>();

  /** The last metadata of each object, by its uid. */
  readonly #versions = new Map<string, Tree>();

  constructor(server: Server) {
    this.#server = server;
  }

  async send(request: Request): Promise<Response> {
    const read = request.bodyFrom === undefined ? undefined : await this.#get(request.bodyFrom);
    if (read !== undefined && read.code !== 200) return read;
    const body = edited(read?.body ?? request.body, request.edits);
    const endMs = performance.now() + untilTimeoutMs;
    let response = await this.#exchange(request, body);
    while (request.until?.(response) === false && performance.now() < endMs) {
      await delay(25);
      response = await this.#exchange(request, body);
    }
    const changes = this.#changes(request, response);
    this.#remember(request, response);
    return { ...response, ...changes };
  }

  /** Removes the objects that requests have created, the newest first. */
  async clear(): Promise<void> {
    let isStuck = false;
    for (const path of [...this.#created].reverse()) isStuck = await this.#remove(path, isStuck);
  }

  #changes({ method, query }: Request, { body }: Response): Pick<Response, 'isChanged' | 'ownersChange'> {
    // A Status does not show what a binding, an eviction or a deletion has changed.
    if (body?.status === 'Success' || (method === 'DELETE' && body?.items !== undefined)) this.#versions.clear();
    const { uid, resourceVersion, managedFields } = body?.metadata ?? {};
    if (uid === undefined || query?.dryRun === 'All') return {};
    const former = this.#versions.get(uid);
    this.#versions.set(uid, body.kind === 'Scale' ? { resourceVersion } : body.metadata);
    if (former === undefined || method === 'GET') return {};
    const ownersChange = former.uid === undefined ? 'none' : changeOfOwners(former.managedFields, managedFields);
    return { isChanged: former.resourceVersion !== resourceVersion, ownersChange };
  }

  #remember({ method, path, query }: Request, { code, body }: Response): void {
    // The resourceVersion of a list also depends on other cases.
    for (const name of body?.metadata?.uid === undefined ? ['continue'] : ['uid', 'resourceVersion']) {
      if (typeof body?.metadata?.[name] === 'string') this.#latest.set(name, body.metadata[name]);
    }
    if (code !== 201 || query?.dryRun === 'All' || body?.metadata?.resourceVersion === undefined) return;
    if (body.kind !== 'CustomResourceDefinition' && !this.#latest.has('firstVersion'))
      this.#latest.set('firstVersion', body.metadata.resourceVersion);
    this.#created.add(
      method === 'POST' ? `${path}/${encodeURIComponent(body.metadata.name)}` : path.replace(/\/status$/, ''),
    );
  }

  /** Returns whether an object stays, because rules refuse the removal of its finalizers. */
  async #remove(path: string, isStuck: boolean): Promise<boolean> {
    const options = { gracePeriodSeconds: 0, propagationPolicy: 'Background' };
    const { code, body } = await this.#exchange({ method: 'DELETE', path }, options);
    if (code === 404 || body?.status === 'Success') return isStuck;
    // The finalizer of a CRD stays, so that the server removes its objects. If it cannot, the CRD would hold one of the
    // real server's five workers for ever, and later ones would wait.
    const isKept = (name: string): boolean => !isStuck && name.startsWith('customresourcecleanup.');
    const finalizers = body?.metadata?.finalizers?.filter(isKept);
    const patch = { method: 'PATCH', headers: { 'Content-Type': patchTypes.merge } } as const;
    // The real server refuses a change while the object has a fault that a subresource has written.
    const metadata = { finalizers: finalizers ?? null, generateName: null, annotations: null };
    const target = /^(Pod|Node)$/.test(body?.kind) ? `${path}/status` : path;
    const patched = await this.#exchange({ ...patch, path: target }, { metadata });
    if (patched.code === 422) return true;
    if (body?.kind === 'Namespace') {
      await this.#exchange({ method: 'PUT', path: `${path}/finalize` }, { metadata: { name: body.metadata.name } });
    }
    await this.#exchange({ method: 'DELETE', path }, options);
    await this.send({ method: 'GET', path, until: (response) => response.code === 404 });
    return isStuck;
  }

  #get(path: string): Promise<Response> {
    return this.#server.send({ method: 'GET', path });
  }

  #exchange(request: Request, body: Tree): Promise<Response> {
    const text = JSON.stringify({ query: request.query, body }).replace(
      /\$(uid|resourceVersion|firstVersion|continue)/g,
      (_, name) => this.#latest.get(name) ?? '',
    );
    return this.#server.send({ ...request, ...JSON.parse(text) });
  }
}

function changeOfOwners(former: Tree[] = [], next: Tree[] = []): NonNullable<Response['ownersChange']> {
  if (isDeepStrictEqual(former, next)) return 'none';
  const texts = (entries: Tree[]): string[] => entries.map((entry) => JSON.stringify({ ...entry, time: undefined }));
  if (isDeepStrictEqual(texts(former), texts(next))) return 'times';
  return isDeepStrictEqual(texts(former).sort(), texts(next).sort()) ? 'order' : 'fields';
}
