/** Parses untrusted JSON, such as registry responses and Docker config files, without throwing. */
import { utf8TextStrict } from '../../base/bytes.ts';

export type Json = Readonly<Record<string, unknown>>;

/** Parses a JSON object. Returns null for anything else. */
export function parseObject(bytes: Uint8Array): Json | null {
  try {
    const value: unknown = JSON.parse(utf8TextStrict(bytes));
    return isObject(value) ? value : null;
  } catch {
    return null;
  }
}

export function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
