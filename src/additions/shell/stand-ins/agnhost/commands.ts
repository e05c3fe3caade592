/**
 * The subcommands of our stand-in for `agnhost`, the test program of Kubernetes' e2e suite, by name. Those that a
 * worker thread cannot provide are `missing`: they print the reason and fail.
 */
import { type Command, missing } from './command.ts';
import { connectTo } from './connect.ts';
import { dnsServerList, dnsSuffix, etcHosts } from './dns.ts';
import { auditProxy, externalMetrics } from './external-metrics.ts';
import { net, portForwardTester } from './forwarding.ts';
import { grpcHealthChecking } from './grpc-health.ts';
import { guestbook } from './guestbook.ts';
import { fakeGitServer, h2cServer, httpEcho, liveness, testWebserver } from './http-servers.ts';
import { mounttest } from './mounttest.ts';
import { netexec } from './netexec.ts';
import { nettest } from './nettest.ts';
import { porter } from './porter.ts';
import { resourceConsumer, resourceConsumerController } from './resource-consumer.ts';
import { serveHostname, tcpReset } from './serve-hostname.ts';
import { inClusterClient, issuerDiscovery } from './service-account.ts';
import { entrypointTester, logsGenerator, noNewPrivileges, pause } from './small.ts';
import { noSnatTest, noSnatTestProxy } from './source-address.ts';
import { crdConversionWebhook, webhook } from './webhooks.ts';

export const commands: Readonly<Record<string, Command>> = {
  'audit-proxy': auditProxy,
  connect: connectTo,
  'crd-conversion-webhook': crdConversionWebhook,
  'dns-server-list': dnsServerList,
  'dns-suffix': dnsSuffix,
  'entrypoint-tester': entrypointTester,
  'etc-hosts': etcHosts,
  'external-metrics': externalMetrics,
  'fake-gitserver': fakeGitServer,
  'fake-registry-server': missing(
    'Not here: a registry',
    'no images to serve: the cluster has a registry of its own, see --registry of threemaster',
  ),
  'grpc-health-checking': grpcHealthChecking,
  guestbook,
  'h2c-server': h2cServer,
  'http-echo': httpEcho,
  inclusterclient: inClusterClient,
  'invalid-conntrack-state-server': missing(
    'Not here: packets of its own making',
    'a thread cannot make packets of its own',
  ),
  liveness,
  'logs-generator': logsGenerator,
  mounttest,
  mtlsclient: missing('Not here: certificates of pods', 'there are no pod certificates here'),
  mtlsserver: missing('Not here: certificates of pods', 'there are no pod certificates here'),
  net,
  netexec,
  nettest,
  'no-snat-test': noSnatTest,
  'no-snat-test-proxy': noSnatTestProxy,
  nonewprivs: noNewPrivileges,
  pause,
  podcertificatesigner: missing('Not here: certificates of pods', 'there are no pod certificates here'),
  'port-forward-tester': portForwardTester,
  porter,
  'resource-consumer': resourceConsumer,
  'resource-consumer-controller': resourceConsumerController,
  'serve-hostname': serveHostname,
  stress: missing('Not here: processes that use up a machine', 'use resource-consumer instead'),
  'tcp-reset': tcpReset,
  'test-service-account-issuer-discovery': issuerDiscovery,
  'test-webserver': testWebserver,
  webhook,
};
