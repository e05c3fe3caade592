/**
 * Extension API servers that run in the user's own process, for example in a test. Their APIServices lead, through a
 * Service, to a port of this machine. The certificate authority of the cluster signs their certificate. In a simulated
 * cluster, a function replaces the server.
 */

import { encodeBase64 } from '../../base/base64.ts';
import { utf8 } from '../../base/bytes.ts';
import { extensionsFolder } from '../../base/data-layout.ts';
import { requestTimeoutMs } from '../../kubernetes/client/attempts.ts';
import type { ApiService } from '../../kubernetes/kinds/apiservice/strategy.ts';
import type { SimulatedExtension } from '../../kubernetes/simulated-ports/simulated-extensions.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import type { ApiClient } from '../api/api-client.ts';
import { serverCalls } from '../cluster-calls.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
import type { InstalledServer, InstallFiles, InstallOptions } from '../options/install-options.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { assertKubernetes } from '../options/without-kubernetes.ts';
import { untilKnown } from './until-known.ts';

interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

export class ClusterExtensions {
  readonly #running: RunningCluster;
  readonly #apiOf: (master: string) => ApiClient;

  constructor(running: RunningCluster, apiOf: (master: string) => ApiClient) {
    this.#running = running;
    this.#apiOf = apiOf;
  }

  /**
   * Applies APIServices and their Services. The Services are rewritten to point to one local port. Resolves when all
   * API servers know the APIServices. Start your server with the returned certificate, before or after that, and then
   * wait for the condition Available. Rejects with StatusError for an invalid manifest, and with ClusterOptionsError in
   * a simulated cluster.
   */
  async install(files: InstallFiles, options: InstallOptions = {}): Promise<InstalledServer> {
    const { identity } = this.#running.parts;
    assertKubernetes(this.#running.parts.options, 'extensions.install');
    if (identity === null) {
      throw new ClusterOptionsError(
        'a simulated cluster has no sockets: use extensions.handle to replace the server with a function',
      );
    }
    if (options.host?.includes(':')) {
      throw new ClusterOptionsError('host must be a name or an IPv4 address: the Service is one of type ExternalName');
    }
    const services = this.#running.services('extensions.install');
    const registrations = (await services.objectsIn(files, ['APIService'])) as readonly ApiService[];
    const locations = new Map(
      registrations.map(serviceNameOf).map((location) => [`${location.name}.${location.namespace}.svc`, location]),
    );
    const installed = await services.prepareServer(this.#running, options, extensionsFolder, [...locations.keys()]);
    for (const location of locations.values()) await this.#routeService(location, installed);
    const caBundle = encodeBase64(utf8(identity.certificates.authority));
    for (const registration of registrations) {
      const service = { ...serviceNameOf(registration), port: installed.port };
      const spec = { ...registration.spec, service, caBundle, insecureSkipTLSVerify: false };
      await this.#apply({ ...registration, spec });
    }
    await Promise.all(
      registrations.map(({ metadata }) => untilKnown(this.#running, this.#apiOf, `apiservice/${metadata.name}`)),
    );
    return installed;
  }

  /**
   * Replaces an extension API server in a simulated cluster. `extension` receives the requests to `origin`, which is
   * `https://NAME.NAMESPACE.svc:PORT`, and returns the responses. If it returns null, the request gets no response. The
   * Service must have a ready pod or the type ExternalName. Returns a function that removes the handler. Throws
   * ClusterOptionsError if the cluster is not simulated.
   */
  handle(origin: string, extension: SimulatedExtension): () => void {
    const { fabric } = this.#running.parts;
    if (!(fabric instanceof SimulatedFabric)) {
      throw new ClusterOptionsError(
        'extensions.handle needs a simulated cluster: use extensions.install and run a real server',
      );
    }
    return fabric.servers.handleExtension(origin, extension);
  }

  async #routeService({ namespace, name }: ServiceName, { host }: InstalledServer): Promise<void> {
    await this.#apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    const spec = { type: 'ExternalName', externalName: host };
    await this.#apply({ apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec });
  }

  async #apply(object: object): Promise<void> {
    await this.#running.api.apply(JSON.stringify(object), { timeoutMs: requestTimeoutMs });
  }
}

/** Returns the Service and port of an APIService. Throws ClusterOptionsError if it has no Service. */
function serviceNameOf({ metadata, spec }: ApiService): ServiceName {
  const { namespace = '', name = '' } = spec?.service ?? {};
  if (namespace !== '' && name !== '') return { namespace, name };
  throw new ClusterOptionsError(
    `the APIService ${metadata.name} must name a Service, with its namespace: one without is served by the cluster itself`,
  );
}

checkCalls(ClusterExtensions, (message) => new ClusterOptionsError(message), serverCalls);
