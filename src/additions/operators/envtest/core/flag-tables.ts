/**
 * Lists all flags of kube-apiserver 1.36 and of etcd 3.5 and 3.6, so that our stand-ins for envtest accept and refuse
 * the same flags as the real programs.
 */
import { type FlagTable, words } from './read-flags.ts';

/** The script `kube-apiserver` adds this flag, which names the release that it was made for. */
export const binaryVersionFlag = 'threemaster-binary-version';

export const serverFlags: FlagTable = {
  program: 'kube-apiserver',
  dialect: 'pflag',
  letters: { h: 'help', v: 'v' },
  switches: words(`
  aggregator-reject-forwarding-redirect allow-privileged anonymous-auth audit-log-batch-throttle-enable
  audit-log-compress audit-log-truncate-enabled audit-webhook-batch-throttle-enable
  audit-webhook-truncate-enabled contention-profiling disable-http2-serving emulation-forward-compatible
  enable-aggregator-routing enable-bootstrap-token-auth enable-garbage-collector enable-logs-handler
  enable-priority-and-fairness encryption-provider-config-automatic-reload help log-json-split-stream
  log-text-split-stream permit-address-sharing permit-port-sharing profiling
  runtime-config-emulation-forward-compatible send-retry-after-while-not-ready-once
  service-account-extend-token-expiration service-account-lookup shutdown-send-retry-after version watch-cache
  `),
  valued: words(`
  admission-control admission-control-config-file advertise-address allow-metric-labels
  allow-metric-labels-manifest api-audiences apiserver-count audit-log-batch-buffer-size
  audit-log-batch-max-size audit-log-batch-max-wait audit-log-batch-throttle-burst audit-log-batch-throttle-qps
  audit-log-format audit-log-maxage audit-log-maxbackup audit-log-maxsize audit-log-mode audit-log-path
  audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version audit-policy-file
  audit-webhook-batch-buffer-size audit-webhook-batch-initial-backoff audit-webhook-batch-max-size
  audit-webhook-batch-max-wait audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-qps
  audit-webhook-config-file audit-webhook-initial-backoff audit-webhook-mode
  audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size audit-webhook-version
  authentication-config authentication-token-webhook-cache-ttl authentication-token-webhook-config-file
  authentication-token-webhook-version authorization-config authorization-mode authorization-policy-file
  authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl
  authorization-webhook-config-file authorization-webhook-version bind-address cert-dir client-ca-file
  coordinated-leadership-lease-duration coordinated-leadership-renew-deadline
  coordinated-leadership-retry-period cors-allowed-origins debug-socket-path
  default-not-ready-toleration-seconds default-unreachable-toleration-seconds default-watch-cache-size
  delete-collection-workers disable-admission-plugins disabled-metrics egress-selector-config-file
  emulated-version enable-admission-plugins encryption-provider-config endpoint-reconciler-type etcd-cafile
  etcd-certfile etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval
  etcd-healthcheck-timeout etcd-keyfile etcd-prefix etcd-readycheck-timeout etcd-servers etcd-servers-overrides
  event-ttl external-hostname feature-gates goaway-chance http2-max-streams-per-connection
  kubelet-certificate-authority kubelet-client-certificate kubelet-client-key kubelet-port
  kubelet-preferred-address-types kubelet-read-only-port kubelet-timeout kubernetes-service-node-port
  lease-reuse-duration-seconds livez-grace-period log-flush-frequency log-json-info-buffer-size
  log-text-info-buffer-size logging-format max-connection-bytes-per-sec max-mutating-requests-inflight
  max-requests-inflight min-compatibility-version min-request-timeout oidc-ca-file oidc-client-id
  oidc-groups-claim oidc-groups-prefix oidc-issuer-url oidc-required-claim oidc-signing-algs oidc-username-claim
  oidc-username-prefix peer-advertise-ip peer-advertise-port peer-ca-file proxy-client-cert-file
  proxy-client-key-file request-timeout requestheader-allowed-names requestheader-client-ca-file
  requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers
  requestheader-username-headers runtime-config secure-port service-account-issuer service-account-jwks-uri
  service-account-key-file service-account-max-token-expiration service-account-signing-endpoint
  service-account-signing-key-file service-cluster-ip-range service-node-port-range
  show-hidden-metrics-for-version shutdown-delay-duration shutdown-watch-termination-grace-period
  storage-backend storage-initialization-timeout storage-media-type strict-transport-security-directives
  tls-cert-file tls-cipher-suites tls-curve-preferences tls-min-version tls-private-key-file tls-sni-cert-key
  token-auth-file tracing-config-file v vmodule watch-cache-sizes ${binaryVersionFlag}
  `),
};

export const etcdFlags: FlagTable = {
  program: 'etcd',
  dialect: 'go',
  letters: { h: 'help' },
  switches: words(`
  auto-tls client-cert-auth discovery-insecure-skip-tls-verify discovery-insecure-transport
  enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof enable-v2
  experimental-compact-hash-check-enabled experimental-enable-distributed-tracing
  experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist
  experimental-initial-corrupt-check experimental-memory-mlock experimental-peer-skip-client-san-verification
  experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer force-new-cluster
  initial-election-tick-advance memory-mlock peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification
  pre-vote socket-reuse-address socket-reuse-port strict-reconfig-check unsafe-no-fsync version
  `),
  valued: words(`
  advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention
  backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
  bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname client-cert-file
  client-crl-file client-key-file cluster-active-size cluster-remove-delay cluster-sync-interval
  compact-hash-check-time compaction-batch-limit compaction-sleep-interval config config-file corrupt-check-time
  cors data-dir discovery discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
  discovery-fallback discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
  discovery-proxy discovery-request-timeout discovery-srv discovery-srv-name discovery-token discovery-user
  distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
  distributed-tracing-service-name downgrade-check-time election-timeout
  experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-time
  experimental-compaction-batch-limit experimental-compaction-sleep-interval experimental-corrupt-check-time
  experimental-distributed-tracing-address experimental-distributed-tracing-instance-id
  experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name
  experimental-downgrade-check-time experimental-enable-v2v3 experimental-max-learners
  experimental-snapshot-catchup-entries experimental-warning-apply-duration
  experimental-warning-unary-request-duration experimental-watch-progress-notify-interval feature-gates force
  grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
  initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token key-file
  listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls log-format log-level log-outputs
  log-rotation-config-json logger max-concurrent-streams max-learners max-request-bytes max-result-buffer
  max-retry-attempts max-snapshots max-txn-ops max-wals metrics name peer-cert-allowed-cn peer-cert-allowed-hostname
  peer-cert-file peer-client-cert-file peer-client-key-file peer-crl-file peer-election-timeout
  peer-heartbeat-interval peer-key-file peer-trusted-ca-file proxy proxy-dial-timeout proxy-failure-wait
  proxy-read-timeout proxy-refresh-interval proxy-write-timeout quota-backend-bytes raft-read-timeout
  raft-write-timeout retry-interval self-signed-cert-validity snapshot snapshot-catchup-entries snapshot-count
  tls-max-version tls-min-version trusted-ca-file v v2-deprecation vv wal-dir warning-apply-duration
  warning-unary-request-duration watch-progress-notify-interval
  `),
};
