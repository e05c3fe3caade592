/** The page of an experiment, a stress test or a timeline. */
import type { VNode } from 'preact';
import type { Block, Condition, ReportPage } from '../../lab/reports/core/report-page.ts';
import { DataTable } from '../components/data-table.tsx';
import { Page, Section } from '../components/layout.tsx';
import { mount } from '../components/mount.tsx';
import { Intervals } from './intervals.tsx';
import { Latencies } from './latencies.tsx';
import { Runs } from './runs.tsx';
import './report.css';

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
            {name !== undefined && <b>{name}: </b>}
            {text}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** Figures stay on one line, and long names wrap. */
function cellView(text: string): VNode {
  return <div class={text.length > 24 && /[a-z]/i.test(text) ? 'long' : undefined}>{text}</div>;
}

function blockView(block: Block): VNode {
  switch (block.type) {
    case 'sentence':
      return <p class="prose">{block.text}</p>;
    case 'note':
      return <p class="prose note soft">{block.text}</p>;
    case 'output':
      return <pre class="card">{block.text}</pre>;
    case 'table':
      return (
        <DataTable
          label={block.label}
          columns={block.table[0] ?? []}
          rows={block.table.slice(1).map((row) => row.map(cellView))}
          hasNumbers
        />
      );
    case 'intervals':
      return <Intervals charts={block.charts} />;
    case 'latencies':
      return <Latencies charts={block.charts} />;
    case 'runs':
      return <Runs runs={block.runs} />;
  }
}
