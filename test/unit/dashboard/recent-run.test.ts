/** The lanes of the dashboard show what its timeline says. */
import { expect, test } from 'vitest';
import type { TimelineRow } from '../../../src/tools/dashboard/messages.ts';
import { recentRun } from '../../../src/tools/dashboard/page/recent-run.ts';
import { stateAt } from '../../../src/tools/lab/picture/recording.ts';

const masters = ['master-0', 'master-1'];
const event = (second: number, about: string, text: string): TimelineRow => ({
  id: 0,
  wallMs: second * 1_000,
  type: 'event',
  about,
  text,
});
const elected = (second: number, about: string, term: number): TimelineRow => ({
  ...event(second, about, ''),
  type: 'leader',
  term,
});

function rolesAt(rows: TimelineRow[], seconds: number[], nowMs = 10_000): string[] {
  const recording = recentRun(rows, masters, nowMs);
  return seconds.map((second) =>
    recording.masters.map(({ states }) => stateAt(states, second * 1_000)?.role).join(' '),
  );
}

test('a killed leader is down until it starts again as a follower', () => {
  const rows = [
    elected(0, 'master-0', 2),
    event(1, 'master-0', 'killed'),
    elected(2, 'master-1', 3),
    event(3, 'master-0', 'restarted'),
  ];
  expect(rolesAt(rows, [0, 1, 2, 3])).toEqual(['leader follower', 'down follower', 'down leader', 'follower leader']);
});

test('a short pause leaves the leader its role, and the end of another part changes no role', () => {
  const rows = [
    elected(0, 'master-0', 2),
    event(1, 'master-0/store', 'paused'),
    event(2, 'master-0/store', 'resumed'),
    event(3, 'master-0/scheduler', 'killed'),
  ];
  expect(rolesAt(rows, [1, 2, 3])).toEqual(['paused follower', 'leader follower', 'leader follower']);
});

test('of events that are older than two minutes, only the present state is drawn', () => {
  const rows = [elected(0, 'master-1', 2), event(1, '', 'partitioned: master-0 | master-1'), event(2, '', 'healed')];
  expect(rolesAt(rows, [0], 500_000)).toEqual(['follower leader']);
  expect(recentRun(rows, masters, 500_000)).toMatchObject({ lastedMs: 120_000, faults: [] });
});

test('faults last until they end, and one without a duration is a moment', () => {
  const rows = [
    event(0, 'master-1/store', 'isolate begins'),
    event(1, 'master-1/store', 'isolate ends'),
    event(2, 'master-0', 'compact begins'),
    event(3, '', 'partitioned: master-0 | master-1'),
  ];
  expect(recentRun(rows, masters, 10_000).faults).toEqual([
    { atMs: 0, untilMs: 1_000, text: 'isolate master-1/store', members: ['master-1'] },
    { atMs: 2_000, untilMs: 2_000, text: 'compact master-0', members: ['master-0'] },
    { atMs: 3_000, untilMs: 10_000, text: 'partitioned: master-0 | master-1', members: [] },
  ]);
});
