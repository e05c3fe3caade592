/**
 * Webhooks that run in the user's own process, for example in a test. Their configurations lead to a port of this
 * machine. The certificate authority of the cluster signs their certificate. In a simulated cluster, a function
 * replaces the server.
 * Models controller-runtime pkg/envtest/webhook.go.
 */

import { encodeBase64 } from '../../base/base64.ts';
import { utf8 } from '../../base/bytes.ts';
import { webhooksFolder } from '../../base/data-layout.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { webhookUrl } from '../../kubernetes/http/webhook-url.ts';
import type { CustomResourceDefinition } from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { WebhookClientConfig, WebhookConfiguration } from '../../kubernetes/kinds/webhookconfiguration/types.ts';
import type { SimulatedWebhook } from '../../kubernetes/simulated-ports/simulated-webhooks.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import type { ApiClient } from '../api/api-client.ts';
import { waitForObject } from '../api/waits.ts';
import { serverCalls } from '../cluster-calls.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
import type { InstalledServer, InstallFiles, InstallOptions } from '../options/install-options.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { assertKubernetes } from '../options/without-kubernetes.ts';
import { untilKnown } from './until-known.ts';

export type {
  InstalledServer as InstalledWebhooks,
  InstallFiles as WebhookFiles,
  InstallOptions as WebhookInstallOptions,
} from '../options/install-options.ts';

import { requestTimeoutMs } from '../../kubernetes/client/attempts.ts';

type Kind = 'MutatingWebhookConfiguration' | 'ValidatingWebhookConfiguration' | 'CustomResourceDefinition';

const kinds: readonly Kind[] = [
  'CustomResourceDefinition',
  'MutatingWebhookConfiguration',
  'ValidatingWebhookConfiguration',
];

export class ClusterWebhooks {
  readonly #running: RunningCluster;
  readonly #apiOf: (master: string) => ApiClient;

  constructor(running: RunningCluster, apiOf: (master: string) => ApiClient) {
    this.#running = running;
    this.#apiOf = apiOf;
  }

  /**
   * Applies webhook configurations and CustomResourceDefinitions. All their webhooks are rewritten to point to one
   * local port, including those that reference a Service. Resolves when all API servers know them. Start your server
   * with the returned certificate, before or after that. Rejects with StatusError for an invalid manifest, and with
   * ClusterOptionsError in a simulated cluster.
   */
  async install(files: InstallFiles, options: InstallOptions = {}): Promise<InstalledServer> {
    const { parts } = this.#running;
    assertKubernetes(parts.options, 'webhooks.install');
    if (parts.identity === null) {
      throw new ClusterOptionsError(
        'a simulated cluster has no sockets: use webhooks.handle to replace the server with a function',
      );
    }
    const services = this.#running.services('webhooks.install');
    const installed = await services.prepareServer(this.#running, options, webhooksFolder);
    const { host, port } = installed;
    const caBundle = encodeBase64(utf8(parts.identity.certificates.authority));
    const address = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
    await this.#apply((await services.objectsIn(files, kinds)).map((object) => withServer(object, address, caBundle)));
    return installed;
  }

  /**
   * Replaces a webhook server in a simulated cluster. `webhook` receives the body of each request to `url` as an
   * object, and returns the body of the response. If it returns null, the request gets no response. The URL of a
   * webhook with a Service is `https://NAME.NAMESPACE.svc:443/PATH`, and the Service must have a ready pod. Returns a
   * function that removes the handler. Throws ClusterOptionsError if the cluster is not simulated.
   */
  handle(url: string, webhook: SimulatedWebhook): () => void {
    const { fabric } = this.#running.parts;
    if (!(fabric instanceof SimulatedFabric)) {
      throw new ClusterOptionsError(
        'webhooks.handle needs a simulated cluster: use webhooks.install and run a real server',
      );
    }
    return fabric.servers.handleWebhook(webhookUrl(url), webhook);
  }

  async #apply(objects: readonly AnyObject[]): Promise<void> {
    const { api, parts } = this.#running;
    for (const object of objects) await api.apply(JSON.stringify(object), { timeoutMs: requestTimeoutMs });
    for (const { kind, metadata } of objects) {
      const reference = `${kind.toLowerCase()}/${metadata.name}`;
      if (kind === 'CustomResourceDefinition') await waitForObject(api, parts.fabric, reference, 'Established');
      await untilKnown(this.#running, this.#apiOf, reference);
    }
  }
}

function withServer(object: AnyObject, address: string, caBundle: string): AnyObject {
  const moved = (client: WebhookClientConfig = {}): WebhookClientConfig => ({
    url: address + pathOf(client),
    caBundle,
  });
  if (object.kind !== 'CustomResourceDefinition') {
    const { webhooks = [] } = object as WebhookConfiguration;
    const all = webhooks.map((webhook) => ({ ...webhook, clientConfig: moved(webhook.clientConfig) }));
    return { ...object, webhooks: all } as AnyObject;
  }
  const { spec } = object as CustomResourceDefinition;
  const { conversion } = spec;
  if (conversion?.webhook === undefined) return object;
  const webhook = { ...conversion.webhook, clientConfig: moved(conversion.webhook.clientConfig) };
  return { ...object, spec: { ...spec, conversion: { ...conversion, webhook } } };
}

/** Returns the path of a webhook, which begins with a slash. */
function pathOf({ url, service }: WebhookClientConfig): string {
  const path = url === undefined ? (service?.path ?? '') : url.replace(/^https?:\/\/[^/]*/, '');
  return path.startsWith('/') ? path : `/${path}`;
}

checkCalls(ClusterWebhooks, (message) => new ClusterOptionsError(message), serverCalls);
