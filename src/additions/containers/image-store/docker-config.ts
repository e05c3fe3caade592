/** Reads the credentials that `docker login` has stored for the user of this process. */
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Credential } from '../../../node/images/content.ts';
import { credentialsFor, registryEntries } from '../../../node/images/docker-credentials.ts';
import { parseObject } from '../../../node/images/json-object.ts';
import type { ImageReference } from '../../../node/images/reference.ts';

/**
 * Returns the credentials for an image, the most specific first. The file is read at each call, because a login changes
 * it. Without a readable file there are none. Credential helpers are not run.
 */
export async function storedCredentials(reference: ImageReference): Promise<readonly Credential[]> {
  const { DOCKER_CONFIG: folder = '' } = process.env;
  const file = join(folder === '' ? join(homedir(), '.docker') : folder, 'config.json');
  const bytes = await readFile(file).catch(() => null);
  return bytes === null ? [] : credentialsFor(reference, registryEntries(parseObject(bytes)?.['auths']));
}
