/**
 * Builds a self-contained HTML file for the dashboard, the playground, a lab report or a trace viewer. The page's
 * bundled script and style sheet (from src/additions/pages/browser) and its data are inlined.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { sparePath } from './spare-paths.ts';

export type PageName = 'dashboard' | 'playground' | 'report' | 'trace';

const prologue = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="`;

/** Returns the path for a page that the user has not named. It replaces no other file than an earlier page. */
export function sparePagePath(wanted: string): string {
  return sparePath(wanted, (text) => text.startsWith(prologue) && text.includes('<script id="data"'));
}

/** Returns the text of the file. The page receives `data` as JSON. */
export function pageFile(name: PageName, title: string, data: unknown): string {
  return `${prologue}${pagePolicy(name)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</title>
<link rel="icon" href="data:,">
<style>${builtForPages(`${name}.css`)}</style>
<body>
<noscript>This page needs JavaScript.</noscript>
<script id="data" type="application/json">${JSON.stringify(data).replaceAll('<', '\\u003c')}</script>
<script>${builtForPages(`${name}.js`)}</script>
</html>
`;
}

/** Returns the content security policy of a page. */
export function pagePolicy(name: PageName): string {
  const script = builtForPages(`${name}.js`);
  const policy = [
    "default-src 'none'",
    `script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`,
    "style-src 'unsafe-inline'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    ...(name === 'dashboard' ? ["connect-src 'self'"] : []),
    ...(name === 'playground' ? ['worker-src blob:'] : []),
  ];
  return policy.join('; ');
}

/** Returns a file of dist/pages. */
export function builtForPages(file: string): string {
  return readFileSync(createRequire(import.meta.url).resolve(`#pages/${file}`), 'utf8');
}
