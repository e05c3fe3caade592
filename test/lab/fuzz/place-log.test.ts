/** The places that a run's messages show. */
import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { PlaceLog } from '../../../src/lab/fuzz/core/place-log.ts';
import { operation } from '../../../src/runtime/host/delivery/envelope.ts';
import { growthOfCalls, linear, numbersBelow } from '../../support/work-growth.ts';

function logOf(take: (log: PlaceLog) => void, before: (log: PlaceLog) => void = () => {}): PlaceLog {
  const log = new PlaceLog(() => {});
  before(log);
  log.setFaultTime(true, 0);
  take(log);
  return log;
}

const message = (from: string, to: string, type = '') =>
  ({ from, to, atMs: 1, envelope: [operation.tell, 0, 0, 0, { type, message: {} }] }) as never;
const note = (log: PlaceLog, pod: string, head: string, text: string) =>
  log.takeTraffic(message(pod, pod), { type: 'note', head, payload: () => text });
const namesOf = (log: PlaceLog, type: string) =>
  log.seen([]).places.flatMap((place) => (place.type === type ? [place.name] : []));

test('a kind of tell is not duplicated if a parent also sends it to its child', () => {
  const typeAfter = (...links: [string, string][]) =>
    logOf((log) => links.forEach(([from, to]) => void log.takeMessage(message(from, to, 'add'), undefined))).seen([
      'front',
      'boss',
      'boss/child',
    ]).places[0].type;
  expect(typeAfter(['front', 'boss'])).toBe('tell');
  expect(typeAfter(['front', 'boss'], ['boss', 'boss/child'])).toBe('ask');
});

test('a pod that has completed before the faults is no place, unless another of its containers runs', () => {
  const log = logOf(
    () => {},
    (each) => {
      for (const pod of ['pod/job', 'pod/db', 'pod/db']) note(each, pod, 'start', 'on node-0');
      for (const pod of ['pod/job', 'pod/db']) note(each, pod, 'exit', 'with code 0');
    },
  );
  expect(namesOf(log, 'pod')).toEqual(['pod/db']);
});

test('the places of pods have names that do not depend on the seed', () => {
  const pods = ['pod/web-56f545dcf4-h5mrs', 'pod/web-56f545dcf4-btldz', 'pod/db-0 in shop'];
  const log = logOf(
    () => {},
    (each) => pods.forEach((pod) => void note(each, pod, 'start', 'on node-0')),
  );
  expect(namesOf(log, 'pod')).toEqual(['pod/db-0 in shop', 'pod/web-* #1', 'pod/web-* #2', 'every pod']);
  expect(namesOf(log, 'workload')).toEqual(['pod/db-* in shop', 'pod/web-*']);
});

test('the places of ten times the pods need ten times the work and the memory', () => {
  const placesOf = (size: number) => {
    const pods = numbersBelow(size).map((index) => `pod/web-56f545dcf4-b${1_000 + index}`);
    return logOf((log) => pods.forEach((pod) => void note(log, pod, 'start', 'on node-0'))).seen([]).places;
  };
  expect(growthOfCalls(20, String.prototype, 'replace', placesOf)).toBeLessThan(linear);
  const bytesOf = (size: number): number => serialize(placesOf(size)).length;
  expect(bytesOf(200) / bytesOf(20)).toBeLessThan(linear);
});
