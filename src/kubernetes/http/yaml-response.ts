/** Converts replies to YAML for clients that accept nothing else, such as users with curl. */
import { utf8, utf8Text } from '../../base/bytes.ts';
import { readJson } from '../api/json/json-text.ts';
import { writeYaml } from '../api/yaml/write-yaml.ts';

interface Reply {
  readonly contentType: string;
  readonly bytes: Uint8Array;
}

/** Returns a response in YAML. Responses that are not JSON stay unchanged. */
export function asYaml<T extends Reply>(response: T): T {
  if (!response.contentType.startsWith('application/json') || response.bytes.length === 0) return response;
  return {
    ...response,
    contentType: response.contentType.replace('application/json', 'application/yaml'),
    bytes: utf8(writeYaml(readJson(utf8Text(response.bytes)))),
  };
}
