/**
 * The entry point of the HTML report of an experiment, a stress test, a fault search or a timeline. It renders the
 * sections and blocks of a `ReportPage`.
 */
import type { VNode } from 'preact';
import type { Table } from '../../../../lab/reports/core/format.ts';
import type { Block, CheckRow, Condition, ReportPage } from '../../../../lab/reports/core/report-page.ts';
import { DataTable } from '../components/data-table.tsx';
import { Page, Section } from '../components/layout.tsx';
import { mount } from '../components/mount.tsx';
import { ConflictChart } from './conflict.tsx';
import { FaultGrids } from './fault-grid.tsx';
import { Intervals } from './intervals.tsx';
import { Latencies } from './latencies.tsx';
import { Runs } from './runs.tsx';
import './report.css';

const checkLooks = { holds: 'good', violated: 'bad', undecided: 'poor', skipped: 'soft' } as const;

mount<ReportPage>((page) => <Report {...page} />);

function Report({ title, result, warnings = [], conditions = [], sections }: ReportPage): VNode {
  return (
    <Page title={title}>
      {result !== undefined && (
        <section class="card result" aria-label="Result">
          <p>{result}</p>
          {warnings.map((warning) => (
            <p class="state poor">{warning}</p>
          ))}
        </section>
      )}
      <div class="conditions">{conditions.map(conditionView)}</div>
      {sections.map((section) => (
        <Section title={section.title}>
          <div class="blocks">{section.blocks.map(blockView)}</div>
        </Section>
      ))}
    </Page>
  );
}

function conditionView({ title, items }: Condition): VNode {
  return (
    <Section title={title}>
      <ul>
        {items.map(({ name, text }) => (
          <li>
            {name !== undefined && <b>{text === '' ? name : `${name}: `}</b>}
            {text}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** Figures stay on one line, and long names wrap. On a phone, each cell has the title of its column above it. */
function tableView(label: string, [columns = [], ...rows]: Table): VNode {
  const cellView = (text: string, column: number): VNode | null =>
    text === '' ? null : (
      <div data-column={columns[column]} class={text.length > 24 && /[a-z]/i.test(text) ? 'long' : undefined}>
        {text}
      </div>
    );
  return <DataTable label={label} columns={columns} rows={rows.map((row) => row.map(cellView))} hasNumbers />;
}

function checkView({ outcome, about, claim, details }: CheckRow): VNode {
  return (
    <li>
      <b class={`state ${checkLooks[outcome]}`}>{outcome}</b>
      <span class="soft">{about}</span>
      <div>
        {claim}
        {details.map((detail) => (
          <p class="note soft">{detail}</p>
        ))}
      </div>
    </li>
  );
}

function blockView(block: Block): VNode {
  switch (block.type) {
    case 'sentence':
      return <p class="prose">{block.text}</p>;
    case 'note':
      return <p class="prose note soft">{block.text}</p>;
    case 'text':
      return <pre class="card">{block.text}</pre>;
    case 'grids':
      return <FaultGrids grids={block.grids} />;
    case 'checks':
      return <ul class="checks">{block.checks.map(checkView)}</ul>;
    case 'table':
      return tableView(block.label, block.table);
    case 'intervals':
      return <Intervals charts={block.charts} />;
    case 'latencies':
      return <Latencies charts={block.charts} />;
    case 'conflict':
      return <ConflictChart rows={block.rows} />;
    case 'runs':
      return <Runs runs={block.runs} />;
  }
}
