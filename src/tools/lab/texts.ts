/** Parts of the texts of several reports. */

/** Returns `1 run` or `1,200 runs`. */
export function countText(count: number, thing: string): string {
  return `${count.toLocaleString('en')} ${thing}${count === 1 ? '' : 's'}`;
}

export function secondsText(durationMs: number, digits = 1): string {
  return `${(durationMs / 1_000).toFixed(digits)} s`;
}

/** Returns a line of CSV for each row. Numbers have up to three decimals. */
export function csvText(rows: readonly (readonly (string | number | null | undefined)[])[]): string {
  const cellOf = (value: string | number | null | undefined): string =>
    typeof value === 'number' ? String(Math.round(value * 1_000) / 1_000) : (value ?? '');
  return rows.map((row) => `${row.map(cellOf).join(',')}\n`).join('');
}

export function csvQuoted(text: string): string {
  return `"${text.replaceAll('"', '""')}"`;
}
