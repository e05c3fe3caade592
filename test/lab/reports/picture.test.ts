/** The labels and the legend of the picture of a run. */
import { expect, test } from 'vitest';
import { drawLanes } from '../../../src/lab/reports/core/picture/lanes.ts';
import { drawMoment } from '../../../src/lab/reports/core/picture/moment.ts';
import { RecordingBuilder } from '../../../src/lab/reports/core/picture/recording-builder.ts';
import { type Drawing, svgText } from '../../../src/lab/reports/core/picture/shapes.ts';
import { fitted, textWidth, wrapped } from '../../../src/lab/reports/core/picture/text-width.ts';

function labelsOf({ shapes }: Drawing): readonly string[] {
  const svg = shapes.map(svgText).join('');
  return Array.from(svg.matchAll(/<text[^>]*>([^<]*)/g), ([, label = '']) => label);
}

test('term 2 and master-2 have different labels in narrow bars, and the legend has only what is drawn', () => {
  const builder = new RecordingBuilder();
  builder.noteReplica('master-2', { atMs: 0, role: 'leader', term: 2 });
  builder.lanes.noteRole('scheduler', 0, 'master-2', null);
  builder.noteOutage('master-2', 100, 'down');
  builder.lanes.noteRole('scheduler', 100, null, null);
  const labels = labelsOf(drawLanes(builder.recording(1_000), 360));
  expect(labels).toEqual(expect.arrayContaining(['t2', 'm2', 't2 = term 2', 'm2 = master-2', 'leader', 'down']));
  expect(labels.filter((label) => /^(2|candidate|fault)$/.test(label))).toEqual([]);
});

test('the ring keeps its size while masters join', () => {
  const builder = new RecordingBuilder();
  for (let index = 0; index < 7; index += 1) builder.noteOutage(`master-${index}`, index * 10, null);
  const [first, last] = [0, 100].map((atMs) => drawMoment(builder.recording(100), atMs)) as [Drawing, Drawing];
  expect([first, last].map((ring) => labelsOf(ring).filter((label) => label === 'follower').length)).toEqual([1, 7]);
  expect([first.width, first.height]).toEqual([last.width, last.height]);
});

test('long names keep both ends, and break after commas', () => {
  const name = 'heartbeat=10,delay=20-70,election=2000';
  expect(fitted(name, 150)).toMatch(/^heartbeat.*….*=2000$/);
  expect(textWidth(fitted(name, 150))).toBeLessThanOrEqual(150);
  expect(wrapped(name, 200, 3)).toEqual(['heartbeat=10,delay=20-70,', 'election=2000']);
});

test('eight slow failures in a row are eight ticks, not a solid bar', () => {
  const builder = new RecordingBuilder();
  for (let atMs = 0; atMs < 2_000; atMs += 250)
    builder.noteWorkloadCall('client-0', { atMs, untilMs: atMs + 250, text: '', result: 'failed' });
  const svg = drawLanes(builder.recording(2_000), 800).shapes.map(svgText).join('');
  const widths = Array.from(
    svg.matchAll(/class="failed"[^>]* width="([\d.]+)"[^>]* height="10"/g),
    ([, width]) => width,
  );
  expect(widths).toEqual(Array(8).fill('2'));
});
