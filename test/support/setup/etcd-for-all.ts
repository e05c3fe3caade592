/** Starts an etcd for all tests of clusters on threads if `TEST_ETCD` is `yes`. See on-etcd.ts. */
export default async function setup(): Promise<(() => Promise<void>) | undefined> {
  if (process.env['TEST_ETCD'] !== 'yes') return undefined;
  const { EtcdServers } = await import('../../external/etcd/etcd-servers.ts');
  const etcd = await EtcdServers.start(1);
  const [endpoint = ''] = etcd.endpoints;
  process.env['TEST_ETCD'] = endpoint;
  return () => etcd[Symbol.asyncDispose]();
}
