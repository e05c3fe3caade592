/** The responses of a pod that the proxy of the API changes. */
import { expect, test } from 'vitest';
import { linksThroughProxy } from '../../../src/platform/io/http/html-through-proxy.ts';

const page = { 'content-type': ['text/html; charset=utf-8'], 'content-encoding': ['gzip'] };

test.each([
  ['a page', 200, page, 3],
  ['a page that the client has already', 304, page, 0],
  ['an empty page', 302, { ...page, 'content-length': ['0'] }, 0],
  ['another kind of file', 200, { 'content-type': ['text/css'] }, 0],
])('%s gets only the rewriting steps that it needs', (_name, status, headers, steps) => {
  expect(linksThroughProxy(status, headers, (address) => address)).toHaveLength(steps);
});
