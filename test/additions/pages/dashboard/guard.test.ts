/** The access to a dashboard, and the responses to unauthorized requests. */
import { expect, test } from 'vitest';
import { cookieName, type Guard, judge, type Visit } from '../../../../src/additions/pages/dashboard/core/guard.ts';

const guard: Guard = { port: 4000, token: 'token', secret: 'secret', isSame: (left, right) => left === right };
const host = '127.0.0.1:4000';
const cookie = `other=1; ${cookieName(4000)}=secret`;
const get = (target: string, headers: Visit['headers'] = { host, cookie }): Visit => ({
  method: 'GET',
  target,
  headers,
});
const post = (headers: Visit['headers']): Visit => ({ method: 'POST', target: '/control', headers });

test.each<readonly [string, Visit, string | number]>([
  ['with the cookie', get('/'), 'allowed'],
  ['by the name of the loopback', get('/', { host: 'localhost:4000', cookie }), 'allowed'],
  ['with the token', get('/?token=token', { host }), 'entered'],
  ['with a wrong token', get('/?token=tokens', { host, cookie }), 401],
  ['with the token at another page', get('/events?token=token', { host }), 401],
  ['without anything', get('/', { host }), 401],
  ["with another dashboard's cookie", get('/', { host, cookie: `${cookieName(4001)}=secret` }), 401],
  ['with a wrong secret', get('/', { host, cookie: `${cookieName(4000)}=secrets` }), 401],
  ['by a name that only leads here', get('/?token=token', { host: 'evil.example:4000' }), 421],
  ['by another port', get('/', { host: '127.0.0.1:4001', cookie }), 421],
  ['without a host', get('/', { cookie }), 421],
  ['from another page', get('/events', { host, cookie, origin: 'https://evil.example' }), 403],
  ['from a page without TLS', get('/events', { host, cookie, origin: `http://${host}` }), 403],
  ['from nowhere', get('/events', { host, cookie, origin: 'null' }), 403],
  ['to change something, from its own page', post({ host, cookie, origin: `https://${host}` }), 'allowed'],
  ['to change something, from the page at another name', post({ host, cookie, origin: 'https://localhost:4000' }), 403],
  ['to change something, without an origin', post({ host, cookie }), 403],
  ['to change something, without the cookie', post({ host, origin: `https://${host}` }), 401],
])('%s', (_, visit, expected) => {
  const judgement = judge(visit, guard);
  expect(judgement.type === 'refused' ? judgement.status : judgement.type).toBe(expected);
});

test('the cookie is scoped to this server and HttpOnly', () => {
  expect(judge(get('/?token=token', { host }), guard)).toEqual({
    type: 'entered',
    cookie: '__Host-threemaster-4000=secret; Path=/; HttpOnly; Secure; SameSite=Strict',
  });
});
