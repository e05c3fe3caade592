/** The script in the report of a run. It moves the picture through time. */
import { positionOf } from '../../lab/picture/lanes.ts';
import { pictureSvg } from '../../lab/picture/picture.ts';
import type { Recording } from '../../lab/picture/recording.ts';
import { ringMarks } from '../../lab/picture/ring.ts';
import { byId, element } from './dom.ts';

const recording = JSON.parse(byId('recording').textContent ?? '') as Recording;
const slider = byId<HTMLInputElement>('moment');
let atMs = Number(slider.value);
/** The request for the next frame. Null while the picture stands still. */
let frame: number | null = null;

function show(ms: number): void {
  atMs = Math.min(Math.max(0, ms), recording.lastedMs);
  slider.value = String(atMs);
  // The marks have all texts escaped.
  byId('ring').innerHTML = ringMarks(recording, atMs);
  for (const end of ['x1', 'x2'])
    document.querySelector('.cursor')?.setAttribute(end, String(positionOf(recording, atMs)));
}

function play(lastMs: number): void {
  frame = requestAnimationFrame((nowMs) => {
    show(atMs + Math.max(0, nowMs - lastMs) * Number(byId<HTMLSelectElement>('speed').value));
    if (atMs < recording.lastedMs) play(nowMs);
    else stop();
  });
}

function stop(): void {
  if (frame !== null) cancelAnimationFrame(frame);
  frame = null;
  byId('play').textContent = 'Play';
}

slider.addEventListener('input', () => show(Number(slider.value)));
byId('play').addEventListener('click', () => {
  if (frame !== null) return stop();
  if (atMs >= recording.lastedMs) show(0);
  byId('play').textContent = 'Pause';
  play(performance.now());
});
byId('save').addEventListener('click', () => {
  const href = URL.createObjectURL(new Blob([pictureSvg(recording, atMs)], { type: 'image/svg+xml' }));
  element('a', { href, download: 'run.svg' }).click();
});
