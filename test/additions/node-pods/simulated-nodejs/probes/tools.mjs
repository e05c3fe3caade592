import { once } from 'node:events';

export const host = '127.0.0.1';

export async function listening(server) {
  await once(server.listen(0, host), 'listening');
  return server.address().port;
}

export const codeOf = async (work) =>
  Promise.resolve()
    .then(work)
    .then(
      () => 'no error',
      (error) => error.cause?.code ?? error.code,
    );
export const errorOf = async (emitter) => (await once(emitter, 'error'))[0].code;
