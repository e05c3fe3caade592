/** The paths at which webhooks are called. The expected values are those of Go's path.Join and net/url. */
import { expect, test } from 'vitest';
import { webhookUrl } from '../../../src/kubernetes/http/webhook-url.ts';

test.each([
  ['https://127.0.0.1:9443//validate', 'https://127.0.0.1:9443/validate'],
  ['https://127.0.0.1:9443///a//b/', 'https://127.0.0.1:9443/a/b'],
  ['https://127.0.0.1:9443', 'https://127.0.0.1:9443/'],
  ['https://127.0.0.1:9443/', 'https://127.0.0.1:9443/'],
  ['https://[::1]:9443/a/./b/../c', 'https://[::1]:9443/a/c'],
  ['https://hook.example.com/../../a', 'https://hook.example.com/a'],
  ['https://hook.example.com/a%2f%2Fb', 'https://hook.example.com/a/b'],
  ['https://hook.example.com/a%20b/ü!', 'https://hook.example.com/a%20b/%C3%BC%21'],
  ['https://hook.example.com/a?b=c#d', 'https://hook.example.com/a'],
  ['not a url', 'not a url'],
])('%s is called at %s', (written, called) => {
  expect(webhookUrl(written)).toBe(called);
});
