import { expect, test } from 'vitest';
import { drawLanes } from '../../../src/lab/reports/core/picture/lanes.ts';
import { RecordingBuilder } from '../../../src/lab/reports/core/picture/recording-builder.ts';

test('a recording that forgets its beginning keeps the states and faults that still hold', () => {
  const builder = new RecordingBuilder();
  builder.noteReplica('master-0', { atMs: 0, role: 'follower', term: 1 });
  builder.noteReplica('master-0', { atMs: 10, role: 'leader', term: 2 });
  builder.beginFault(20, 'over', []);
  builder.beginFault(30, 'lasting', []);
  builder.endFault(40, (text) => text === 'over');
  builder.noteOutage('master-0', 70, 'down');
  builder.forgetBefore(50);
  const recording = builder.recording(100);
  expect(recording.masters[0]?.states.map(({ role }) => role)).toEqual(['leader', 'down']);
  expect(recording.faults.map(({ text }) => text)).toEqual(['lasting']);
  const { cursorAt } = drawLanes(recording, 800);
  expect(cursorAt(10)).toEqual(cursorAt(50));
  expect(cursorAt(75)).toEqual(drawLanes({ ...recording, fromMs: 0 }, 800).cursorAt(50));
});

test('the ends of a log do not end a pause, and outlast a change of the role', () => {
  const builder = new RecordingBuilder();
  builder.noteReplica('master-0', { atMs: 0, role: 'leader', term: 2 });
  builder.noteOutage('master-0', 10, 'paused');
  builder.noteLog('master-0', 20, 7, 5);
  builder.noteReplica('master-0', { atMs: 30, role: 'follower', term: 3 });
  builder.noteOutage('master-0', 35, null);
  expect(builder.recording(40).masters[0]?.states.slice(2)).toEqual([
    { atMs: 20, role: 'paused', term: 2, lastIndex: 7, commit: 5 },
    { atMs: 30, role: 'paused', term: 3, lastIndex: 7, commit: 5 },
    { atMs: 35, role: 'follower', term: 3, lastIndex: 7, commit: 5 },
  ]);
});

test('a report that arrives after the death of a master does not revive it', () => {
  const builder = new RecordingBuilder();
  builder.noteOutage('master-0', 10, 'down');
  builder.noteReplica('master-0', { atMs: 11, role: 'leader', term: 3 });
  builder.noteOutage('master-0', 20, null);
  expect(builder.recording(30).masters[0]?.states.map(({ role }) => role)).toEqual(['down', 'follower']);
});
