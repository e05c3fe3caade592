/**
 * Returns the path and the source text for the URL of a user's module.
 *
 * A `data:` URL with JavaScript counts as a file of the user in the working directory, so it has instances, too.
 */
import { resolve } from 'node:path';
import { unescape } from 'node:querystring';
import { fileURLToPath } from 'node:url';
import { fnv1a } from '../../../base/hash.ts';
import { readText } from './project.ts';

const inlineForm = /^data:(?:text|application)\/javascript([^,]*),(.*)$/s;

export function isInline(url: string): boolean {
  return inlineForm.test(url);
}

export function pathOf(url: string): string {
  return isInline(url) ? resolve(`data-${fnv1a(url)}.mjs`) : fileURLToPath(url);
}

export function sourceOf(url: string): string {
  const [, parameters, content] = inlineForm.exec(url) ?? [];
  if (content === undefined) return readText(fileURLToPath(url));
  const text = unescape(content);
  return parameters?.endsWith(';base64') ? Buffer.from(text, 'base64').toString() : text;
}
