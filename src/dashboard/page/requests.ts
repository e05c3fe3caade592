/** Sends requests to the server of the dashboard, and shows its errors to the user. */
import { byId } from './dom.ts';

const sayMs = 6_000;
let silence = 0;

/** Shows a short text for a while. Screen readers read it. */
export function say(text: string): void {
  byId('said').textContent = text;
  clearTimeout(silence);
  silence = setTimeout(() => {
    byId('said').textContent = '';
  }, sayMs);
}

/** Resolves with a string. Rejects with the error of the server. */
export async function readText(path: string, parameters: Readonly<Record<string, string>> = {}): Promise<string> {
  const response = await fetch(`${path}?${new URLSearchParams(parameters).toString()}`);
  const text = await response.text();
  if (!response.ok) throw new Error(text.trim());
  return text;
}

export async function readJson<T>(path: string, parameters: Readonly<Record<string, string>> = {}): Promise<T> {
  return JSON.parse(await readText(path, parameters)) as T;
}

/** Sends a command to the cluster, like the command line `threemaster`. Shows `done` when it has succeeded. */
export async function command(body: object, doing: string, done: string): Promise<void> {
  say(doing);
  const headers = { 'content-type': 'application/json' };
  const response = await fetch('/control', { method: 'POST', headers, body: JSON.stringify(body) }).catch(() => null);
  if (response === null) say('the cluster is not responding');
  else say(response.ok ? done : (await response.text()).trim());
}
