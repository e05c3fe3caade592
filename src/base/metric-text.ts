/**
 * The text format of Prometheus, in which servers report their metrics.
 * Models prometheus/docs content/docs/instrumenting/exposition_formats.md.
 */

export interface Sample {
  /** The name of the sample after the name of its metric, such as `_bucket`. Absent if both names are the same. */
  readonly suffix?: string;
  /** The labels as `labelText` returns them. Empty if there are none. */
  readonly labels: string;
  readonly value: number;
}

/** Returns labels in the form `name="value",other="value"`. */
export function labelText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join();
}

/** Returns a metric with all its samples; an empty string if there are no samples. */
export function metricText(
  name: string,
  type: 'counter' | 'gauge' | 'histogram',
  help: string,
  samples: readonly Sample[],
): string {
  if (samples.length === 0) return '';
  const lines = samples.map(({ suffix = '', labels, value }) =>
    labels === '' ? `${name}${suffix} ${value}\n` : `${name}${suffix}{${labels}} ${value}\n`,
  );
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}
