/** Records the events of a cluster, as text, as a picture, as a diagram, or for a trace viewer. */

import { Subscription } from 'rxjs';
import { type Check, numberFrom, options, trueOrFalse } from '../../base/argument-checks.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type TimelineEntry, timelineText } from '../../cluster/reports/core/timeline-entry.ts';
import { eventFeed, type FeedEntry } from '../../cluster/reports/event-feed.ts';
import { operationName } from '../../runtime/host/delivery/sent-message.ts';
import { checkArguments, runningCluster } from '../common/argument-checks.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import { pictureSvg } from './core/picture/picture.ts';
import type { Recording } from './core/picture/recording.ts';
import { runSection } from './core/report-page.ts';
import { mermaidOf } from './core/timeline/mermaid.ts';
import { perfettoOf } from './core/timeline/perfetto.ts';
import { reportHtml } from './report-html.ts';

export interface TimelineOptions {
  /**
   * Also records every message between actors. This is expensive, because there are thousands per second. Default:
   * false.
   */
  readonly messages?: boolean;
  /** The number of entries that are kept. The oldest are dropped first. Default: 100,000. */
  readonly entriesMax?: number;
}

const timelineOptions: Check = options({ messages: trueOrFalse, entriesMax: numberFrom(1) });

/** Records the events of a cluster, and renders them as text, HTML, SVG, Mermaid or a Perfetto trace. */
export class Timeline implements Disposable {
  readonly #cluster: Cluster;
  readonly #subscription = new Subscription();
  readonly #recorder: RunRecorder;
  readonly #entriesMax: number;
  readonly #fromMs: number;
  #entries: TimelineEntry[] = [];

  constructor(cluster: Cluster, options: TimelineOptions = {}) {
    checkArguments({ cluster: [cluster, runningCluster], options: [options, timelineOptions] });
    const { messages = false, entriesMax = 100_000 } = options;
    this.#cluster = cluster;
    this.#entriesMax = entriesMax;
    this.#fromMs = cluster.nowMs();
    this.#subscription.add(eventFeed(cluster).subscribe((happening) => this.#add(happening)));
    this.#recorder = new RunRecorder(cluster.inspection);
    this.#subscription.add(() => this.#recorder.close());
    if (!messages) return;
    const isSimulated = cluster.inspection.options.simulatedSeed !== null;
    this.#subscription.add(
      cluster.messages$.subscribe(({ from, to, operation: code, body, bytes }) => {
        const text = [operationName(code), body].filter(Boolean).join(' ');
        this.#add({ type: 'message', about: from, to, text, bytes });
        if (!isSimulated) this.#recorder.noteMessage(from, to);
      }),
    );
  }

  get entries(): readonly TimelineEntry[] {
    return this.#entries;
  }

  /** The recording for the picture of the run, and the cluster time at which it begins. @internal */
  get picture(): { readonly recording: Recording; readonly fromMs: number } {
    return { recording: this.#recorder.recording(), fromMs: this.#fromMs };
  }

  /** Returns one line for each entry. */
  toText(): string {
    return timelineText(this.#entries);
  }

  /** Returns a self-contained HTML page with an interactive timeline of the run. */
  toHtml(): string {
    return reportHtml({ title: 'The run of a cluster', sections: [runSection(this.#recorder.recording())] });
  }

  /**
   * Returns the timeline as SVG, with the state of the cluster at `atMs`, in milliseconds since the recording began.
   * Default: near the end of the longest fault.
   */
  toSvg(atMs?: number): string {
    checkArguments({ atMs: [atMs ?? 0, numberFrom(0)] });
    return pictureSvg(this.#recorder.recording(), atMs);
  }

  /** Returns a sequence diagram for a `mermaid` block in Markdown. */
  toMermaid(): string {
    return mermaidOf(this.#entries);
  }

  /** Returns a JSON file for ui.perfetto.dev. */
  toPerfetto(): string {
    return perfettoOf(this.#entries);
  }

  /** Ends the recording. The entries are kept. */
  close(): void {
    this.#subscription.unsubscribe();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #add(entry: FeedEntry): void {
    // Drops half of the entries at once. Dropping them one by one would move all others each time.
    if (this.#entries.length >= this.#entriesMax) this.#entries = this.#entries.slice(this.#entriesMax / 2);
    this.#entries.push({ atMs: this.#cluster.nowMs(), ...entry });
  }
}
