/** Returns a table of the manual, with aligned columns. */
export function markdownTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = titles.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  return [titles, widths.map((width) => '-'.repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |\n`)
    .join('');
}

/** Returns a page with new rows in the table whose first column has the first title. */
export function withTable(page: string, titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const table = new RegExp(`^\\| ${titles[0]} +\\|.*\\n(\\|.*\\n)+`, 'm');
  if (!table.test(page)) throw new Error(`"${page.split('\n')[0]}" has no table whose first column is "${titles[0]}"`);
  return page.replace(table, () => markdownTable(titles, rows));
}
