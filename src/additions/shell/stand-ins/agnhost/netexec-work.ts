/**
 * The endpoints `/shell` and `/upload` of `agnhost netexec`, an HTTP server for Kubernetes' e2e tests. They run a
 * script in the pod's built-in shell, and store an uploaded file in the container.
 */
import { randomInt } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AsyncCall } from '../async-tool.ts';
import { bodyOf, respond } from '../http-serving.ts';
import { goJson } from './go.ts';

const folder = '/uploads';
const uploadMode = 0o700;

/** Runs a script and responds with its output and its error. */
export async function runShell(call: AsyncCall, { searchParams }: URL, response: ServerResponse): Promise<void> {
  const script = searchParams.get('shellCommand') || searchParams.get('cmd') || '';
  const written: Uint8Array[] = [];
  const take = (bytes: Uint8Array): void => void written.push(bytes);
  const input = (async function* () {})();
  const code = await call.run(['/bin/sh', '-c', script], { input, stdout: take, stderr: take });
  const output = Buffer.concat(written).toString('utf8');
  const outcome = { ...(output === '' ? {} : { output }), ...(code === 0 ? {} : { error: `exit status ${code}` }) };
  respond(response, 200, goJson(outcome));
}

/** Stores the file of a form and responds with its path. */
export async function upload(
  { container }: AsyncCall,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const file = await fileOf(request).catch(() => null);
  if (file === null) return respond(response, 200, goJson({ error: 'Unable to upload file.' }));
  const path = `${folder}/upload${randomInt(1_000_000_000)}`;
  try {
    await container.fs.mkdir(folder, { recursive: true });
    await container.fs.writeFile(path, file);
    await container.fs.chmod(path, uploadMode);
  } catch {
    return respond(response, 200, goJson({ error: 'Unable to open file for write' }));
  }
  return respond(response, 201, goJson({ output: path }));
}

async function fileOf(request: IncomingMessage): Promise<Uint8Array | null> {
  const body = new Uint8Array(await bodyOf(request));
  const form = await new Response(body, {
    headers: { 'Content-Type': request.headers['content-type'] ?? '' },
  }).formData();
  const file = form.get('file');
  return file === null || typeof file === 'string' ? null : new Uint8Array(await file.arrayBuffer());
}
