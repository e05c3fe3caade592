/** A table component for all pages. It scrolls within its frame, also by keyboard. */
import type { ComponentChild, VNode } from 'preact';

interface DataTableProps {
  readonly label: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly ComponentChild[])[];
  /** Identifies each row, so that the focus stays in it when rows come and go. */
  readonly keys?: readonly string[];
  /** Aligns all columns but the first to the right. */
  readonly hasNumbers?: boolean;
}

export function DataTable({ label, columns, rows, keys, hasNumbers = false }: DataTableProps): VNode {
  return (
    <div class="scroll" role="region" aria-label={label} tabIndex={0}>
      <table class={hasNumbers ? 'numbers' : undefined}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th scope="col">{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells, index) => (
            <tr key={keys?.[index]}>
              {cells.map((cell) => (
                <td>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
