/** The script in the report of a run. It moves the picture that it stands in through time. */
import { positionOf } from '../../lab/picture/lanes.ts';
import { pictureSvg } from '../../lab/picture/picture.ts';
import type { Recording } from '../../lab/picture/recording.ts';
import { ringMarks } from '../../lab/picture/ring.ts';
import { element } from './dom.ts';

const picture = document.currentScript?.parentElement;
const recording = JSON.parse(part('.recording').textContent ?? '') as Recording;
const slider = part<HTMLInputElement>('input');
let atMs = Number(slider.value);
/** The request for the next frame. Null while the picture stands still. */
let frame: number | null = null;

function part<Kind extends Element>(selector: string): Kind {
  const found = picture?.querySelector<Kind>(selector) ?? null;
  if (found === null) throw new Error(`the picture has no ${selector}`);
  return found;
}

function show(ms: number): void {
  atMs = Math.min(Math.max(0, ms), recording.lastedMs);
  slider.value = String(atMs);
  // The marks have all texts escaped.
  part('.ring').innerHTML = ringMarks(recording, atMs);
  for (const end of ['x1', 'x2']) part('.cursor').setAttribute(end, String(positionOf(recording, atMs)));
}

function play(lastMs: number): void {
  frame = requestAnimationFrame((nowMs) => {
    show(atMs + Math.max(0, nowMs - lastMs) * Number(part<HTMLSelectElement>('select').value));
    if (atMs < recording.lastedMs) play(nowMs);
    else stop();
  });
}

function stop(): void {
  if (frame !== null) cancelAnimationFrame(frame);
  frame = null;
  part('.play').textContent = 'Play';
}

slider.addEventListener('input', () => show(Number(slider.value)));
part('.play').addEventListener('click', () => {
  if (frame !== null) return stop();
  if (atMs >= recording.lastedMs) show(0);
  part('.play').textContent = 'Pause';
  play(performance.now());
});
part('.save').addEventListener('click', () => {
  const href = URL.createObjectURL(new Blob([pictureSvg(recording, atMs)], { type: 'image/svg+xml' }));
  element('a', { href, download: 'run.svg' }).click();
});
