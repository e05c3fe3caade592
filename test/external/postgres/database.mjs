// The manifest of a database, and a client that needs no package.
import { connect } from 'node:net';

const envOf = (values) => Object.entries(values).map(([name, value]) => ({ name, value }));

/** Returns a Service and a StatefulSet with the name `db`. Its data is in a claim, unless there is a `volume`. */
export function database({ env = {}, scripts = {}, volume, ...container } = {}) {
  const metadata = { name: 'db' };
  const labels = { app: 'db' };
  const login = { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'sesame', POSTGRES_HOST_AUTH_METHOD: 'password' };
  const own = {
    name: 'db',
    image: 'postgres',
    env: envOf({ ...login, ...env }),
    readinessProbe: {
      exec: { command: ['sh', '-c', 'exec pg_isready -U "$POSTGRES_USER"'] },
      periodSeconds: 1,
      timeoutSeconds: 30,
    },
    volumeMounts: [
      { name: 'data', mountPath: '/var/lib/postgresql/data' },
      { name: 'scripts', mountPath: '/docker-entrypoint-initdb.d' },
    ],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumes = [{ name: 'scripts', configMap: metadata }, ...(volume ? [{ name: 'data', ...volume }] : [])];
  const pod = { tolerations: [{ operator: 'Exists' }], containers: [{ ...own, ...container }], volumes };
  const spec = {
    serviceName: 'db',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    volumeClaimTemplates: volume ? [] : [{ metadata: { name: 'data' }, spec: claim }],
  };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: scripts },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 5432 }] } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec },
  ];
}

export async function deploy(cluster, options) {
  await cluster.apply(database(options));
  await cluster.waitFor('pod/db-0', 'Ready');
  await cluster.sleep(200);
}

function message(type, text) {
  const bytes = Buffer.from(`${type}....${text}\0`);
  bytes.writeUInt32BE(bytes.length - type.length, type.length);
  return bytes;
}

async function* messagesOf(socket) {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket) {
    rest = Buffer.concat([rest, chunk]);
    for (let end; rest.length >= 5 && (end = 1 + rest.readUInt32BE(1)) <= rest.length; rest = rest.subarray(end))
      yield { type: String.fromCharCode(rest[0]), body: rest.subarray(5, end) };
  }
}

/** Resolves with a function that runs SQL, and resolves with the first column. It rejects with the SQLSTATE as `code`. */
export async function session({ host = 'db', password = 'sesame', ...given } = {}) {
  const socket = connect(5432, host).on('error', () => {});
  const messages = messagesOf(socket);
  async function exchange(request) {
    socket.write(request);
    const column = [];
    for (let error; ;) {
      const { value: { type, body } = {}, done } = await messages.next();
      if (done) throw error ?? Object.assign(new Error('the server has closed the connection'), { code: 'EPIPE' });
      if (type === 'R' && body.readUInt32BE(0) === 3) socket.write(message('p', password));
      if (type === 'D') column.push(body.toString('utf8', 6));
      const [, code, text] = (type === 'E' && /\0C(\w+)\0M([^\0]*)/.exec(body.toString())) || [];
      if (code !== undefined) error = Object.assign(new Error(text), { code });
      if (type === 'Z') return error === undefined ? column : Promise.reject(error);
    }
  }
  const parameters = Object.entries({ user: 'shop', ...given }).flat();
  await exchange(message('', `\0\x03\0\0${parameters.join('\0')}\0`));
  return Object.assign((sql) => exchange(message('Q', sql)), { close: () => socket.destroy() });
}

export async function query(sql, options) {
  const run = await session(options);
  return run(sql).finally(run.close);
}
