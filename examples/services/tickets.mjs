/**
 * Issues numbered tickets. Its replicas take turns with a lock of etcd, through the unmodified package etcd3. A lock
 * expires if its holder stalls, and the holder may not notice. With FENCED=yes, the store checks the lock at the write.
 */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Etcd3, EtcdLockFailedError } from 'etcd3';

const read = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/etcd/${name}`);
const etcd = new Etcd3({
  hosts: 'https://etcd.cluster.local:2379',
  credentials: { rootCertificate: read('ca.crt'), certChain: read('client.crt'), privateKey: read('client.key') },
  defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + 5_000 }),
});

async function issue() {
  const lock = await etcd.lock('lock/tickets').ttl(2).acquire();
  try {
    const ticket = Number(await etcd.get('tickets')) + 1;
    if (process.env.FENCED === 'yes') await putUnderLock(lock, ticket);
    else await etcd.put('tickets').value(ticket);
    return ticket;
  } finally {
    // If this fails, the lock expires.
    lock.release().catch(() => {});
  }
}

/** The lease of the lock is the fencing token: each holder has its own, and the key has it only while it holds the lock. */
async function putUnderLock(lock, ticket) {
  const write = etcd.put('tickets').value(ticket);
  const { succeeded } = await etcd
    .if('lock/tickets', 'Lease', '==', await lock.leaseId())
    .then(write)
    .commit();
  if (!succeeded) throw new Error('the lock has expired');
}

createServer((_request, response) =>
  issue().then(
    (ticket) => response.end(`ticket-${ticket}`),
    // While another request has the lock, the client may try again.
    (error) => response.writeHead(error instanceof EtcdLockFailedError ? 409 : 503).end(error.message),
  ),
).listen(8080);

// As PID 1, the process would ignore the signal, and be killed only after its grace period.
process.on('SIGTERM', () => process.exit());
