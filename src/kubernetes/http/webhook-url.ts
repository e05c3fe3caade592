/**
 * Normalizes a webhook URL as kube-apiserver does before calling it: repeated slashes, `.` and `..` are resolved, and
 * the query is dropped. Tools such as envtest write URLs like `https://127.0.0.1:9443//validate`, and their servers
 * only know `/validate`. Models client-go rest/request.go, which joins paths with Go's path.Join.
 */
import { utf8 } from '../../base/bytes.ts';

const parts = /^([a-z][a-z0-9+.-]*:\/\/[^/?#]*)([^?#]*)/i;
/** The characters that Go's net/url leaves in a path. All others are escaped. */
const plain = /[\w.~$&+,/:;=@-]/;

/** Returns the URL with a clean path, which begins with a slash. Text that is not a URL stays as it is. */
export function webhookUrl(url: string): string {
  const [, address, path] = parts.exec(url) ?? [];
  return address === undefined || path === undefined ? url : address + escaped(clean(unescaped(path)));
}

/** Removes empty names and `.`, and resolves `..`. */
function clean(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

/** Returns the bytes of a path, one for each character. */
function unescaped(path: string): string {
  const bytes = Array.from(utf8(path), (byte) => String.fromCharCode(byte)).join('');
  return bytes.replace(/%([0-9a-f]{2})/gi, (_escape, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
}

function escaped(bytes: string): string {
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return Array.from(bytes, (byte) => (plain.test(byte) ? byte : escape(byte))).join('');
}
