/** The links in pages that are served through a proxy of the API. */
import { expect, test } from 'vitest';
import { locationOf } from '../../../src/kubernetes/http/forwarding.ts';
import { HtmlLinks } from '../../../src/kubernetes/http/html-links.ts';

const prefix = '/api/v1/namespaces/a/services/web/proxy';

function through(page: string, pieceLength = page.length): string {
  const links = new HtmlLinks((address) => locationOf(address, prefix, 'cluster:6443'));
  let text = '';
  for (let at = 0; at < page.length; at += pieceLength) text += links.take(page.slice(at, at + pieceLength));
  return text + links.end();
}

test.each([
  ['<a href="/x">', `<a href="${prefix}/x">`],
  ["<IMG alt='/x' SRC='/y'/>", `<IMG alt='/x' SRC='${prefix}/y'/>`],
  ['<form class="a>b" action=/send>', `<form class="a>b" action=${prefix}/send>`],
  ['<script src="https://cluster:6443/x"></script>', `<script src="${prefix}/x"></script>`],
  [`<a href="${prefix}/x">`, `<a href="${prefix}/x">`],
  ['<a href="x"><a href="//other/x"><p href="/x"> /x < 3', '<a href="x"><a href="//other/x"><p href="/x"> /x < 3'],
])('%s', (page, expected) => {
  expect(through(page)).toBe(expected);
  expect(through(`<b>${page}`, 1000)).toBe(`<b>${expected}`);
});

test('a tag can be split across chunks', () => {
  expect(through('<p>one<a href="/x">two</a>', 3)).toBe(`<p>one<a href="${prefix}/x">two</a>`);
});

test.each([
  ['spaces without an end', `<a${' '.repeat(200_000)}`],
  ['many tags without an end', '<a '.repeat(70_000)],
  ['a long attribute without a value', `<a ${'x'.repeat(200_000)}>`],
])(
  'takes no more than linear time for %s',
  (_name, page) => {
    expect(through(page)).toBe(page);
  },
  5_000,
);
