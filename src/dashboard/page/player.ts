/** Moves the picture of a run through time. It works on the elements of `playerHtml`. */
import { drawingsHtml, pictureSvg } from '../../lab/reports/core/picture/picture.ts';
import type { Recording } from '../../lab/reports/core/picture/recording.ts';
import { element } from './dom.ts';

export class Player {
  readonly #root: Element;
  readonly #slider: HTMLInputElement;
  #recording: Recording;
  #atMs: number;
  /** The request for the next frame. Null while the picture stands still. */
  #frame: number | null = null;

  constructor(root: Element, recording: Recording) {
    this.#root = root;
    this.#recording = recording;
    this.#slider = this.#part('input');
    this.#atMs = Number(this.#slider.value);
  }

  get isAtEnd(): boolean {
    return this.#atMs >= Math.floor(this.#recording.lastedMs);
  }

  listen(): void {
    this.#slider.addEventListener('input', () => this.#show(Number(this.#slider.value)));
    this.#part('.play').addEventListener('click', () => {
      if (this.#frame !== null) return this.#stop();
      if (this.isAtEnd) this.#show(0);
      this.#part('.play').textContent = 'Pause';
      this.#play(performance.now());
    });
    this.#part('.save').addEventListener('click', () => {
      const file = new Blob([pictureSvg(this.#recording, this.#atMs)], { type: 'image/svg+xml' });
      element('a', { href: URL.createObjectURL(file), download: 'run.svg' }).click();
    });
  }

  /** Shows the end of another recording. */
  load(recording: Recording): void {
    this.#recording = recording;
    this.#slider.min = String(Math.floor(recording.fromMs ?? 0));
    this.#slider.max = String(Math.ceil(recording.lastedMs));
    this.#show(recording.lastedMs);
  }

  #part<Kind extends Element>(selector: string): Kind {
    const found = this.#root.querySelector<Kind>(selector);
    if (found === null) throw new Error(`the picture has no ${selector}`);
    return found;
  }

  #show(ms: number): void {
    const recording = this.#recording;
    this.#atMs = Math.min(Math.max(recording.fromMs ?? 0, ms), recording.lastedMs);
    this.#slider.value = String(this.#atMs);
    this.#part('.picture').innerHTML = drawingsHtml(recording, this.#atMs);
  }

  #play(lastMs: number): void {
    this.#frame = requestAnimationFrame((nowMs) => {
      this.#show(this.#atMs + Math.max(0, nowMs - lastMs) * Number(this.#part<HTMLSelectElement>('select').value));
      if (this.isAtEnd) this.#stop();
      else this.#play(nowMs);
    });
  }

  #stop(): void {
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
    this.#part('.play').textContent = 'Play';
  }
}
