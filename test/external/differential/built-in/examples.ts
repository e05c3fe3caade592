/** Valid objects of all built-in kinds, by kind, or by API version and kind. The generator changes them. */
import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Tree } from '../request.ts';

const folder = 'test/external/differential/built-in/examples';

export const examples: Readonly<Record<string, readonly Tree[]>> = Object.assign(
  {},
  // JSON makes a copy of each YAML alias.
  ...readdirSync(folder).map((file) =>
    JSON.parse(JSON.stringify(parse(readFileSync(`${folder}/${file}`, 'utf8'), { merge: true }))),
  ),
);
