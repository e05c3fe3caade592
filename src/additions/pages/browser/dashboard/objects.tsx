/** The dashboard's section with a table of Kubernetes objects of any kind, which is updated when they change. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { KindView, TableView } from '../../dashboard/core/messages.ts';
import type { TableSelection } from '../../dashboard/core/source.ts';
import { DataTable } from '../components/data-table.tsx';
import { Section } from '../components/layout.tsx';
import { type Controls, type Failure, podResource, useControls, useView } from './context.ts';
import { Absence, Stale } from './stale.tsx';

const pods: KindView = { resource: podResource, kind: 'Pod', group: '', isNamespaced: true };

/** `stale` is why no API server has current objects. */
export function Objects({ stale }: { readonly stale: Failure | null }): VNode {
  const { view: kinds } = useView(useControls().source, { type: 'kinds' });
  const [resource, setResource] = useState(podResource);
  const [namespace, setNamespace] = useState('');
  const [find, want] = useState('');
  const sorted = useMemo(() => (kinds ?? [pods]).toSorted((one, other) => one.kind.localeCompare(other.kind)), [kinds]);
  const chosen = sorted.find((each) => each.resource === resource) ?? pods;
  const beside = (
    <>
      <label>
        Kind{' '}
        <select value={chosen.resource} onChange={({ currentTarget }) => setResource(currentTarget.value)}>
          {sorted.map(({ resource: value, kind, group }) => (
            <option key={value} value={value}>
              {group === '' ? kind : `${kind} (${group})`}
            </option>
          ))}
        </select>
      </label>
      <label>
        Namespace{' '}
        <input
          placeholder="all"
          disabled={!chosen.isNamespaced}
          spellcheck={false}
          onInput={({ currentTarget }) => setNamespace(currentTarget.value.trim())}
        />
      </label>
      <input
        type="search"
        class="end"
        aria-label="Find an object"
        placeholder="Find an object"
        onInput={({ currentTarget }) => want(currentTarget.value.trim())}
      />
    </>
  );
  const selection = { resource: chosen.resource, namespace: chosen.isNamespaced ? namespace : '', find };
  return (
    <Section title="Objects" beside={beside}>
      <ObjectTable kind={chosen.kind} selection={selection} stale={stale} />
    </Section>
  );
}

interface ObjectTableProps {
  readonly kind: string;
  readonly selection: TableSelection;
  readonly stale: Failure | null;
}

export function ObjectTable({ kind, selection, stale }: ObjectTableProps): VNode {
  const { source, open } = useControls();
  const watched = useView(source, { type: 'table', ...selection });
  const { view, failure } = watched;
  const table = useMemo(() => view && tableOf(view, kind, selection.resource, open), [view]);
  return (
    <div class="objects">
      {stale === null ? <Absence of={watched} /> : <Stale because={stale} />}
      <div class={(stale ?? failure) === null ? undefined : 'stale'}>{table}</div>
      {view?.isCut === true && (
        <p class="soft">These are the first {view.rows.length} objects. Use “Find an object” to see others.</p>
      )}
    </div>
  );
}

function tableOf({ columns, rows }: TableView, kind: string, resource: string, open: Controls['open']): VNode {
  if (rows.length === 0) return <p class="soft">No objects found.</p>;
  const hasNamespaces = rows.some(({ namespace }) => namespace !== '');
  const hasLogs = resource === podResource;
  // The table of events has no column for the name.
  const others = (cells: readonly string[]): readonly string[] => cells.filter((_, index) => columns[index] !== 'Name');
  return (
    <DataTable
      label={`${kind} objects`}
      columns={[...(hasNamespaces ? ['Namespace'] : []), 'Name', ...others(columns), ...(hasLogs ? ['Log'] : [])]}
      keys={rows.map(({ namespace, name }) => `${namespace}/${name}`)}
      rows={rows.map(({ namespace, name, cells }) => {
        const link = (
          <button type="button" class="link" onClick={() => open({ type: 'object', kind, resource, namespace, name })}>
            {name}
          </button>
        );
        const log = (
          <button
            type="button"
            class="link"
            aria-label={`Log of ${name}`}
            onClick={() => open({ type: 'log', namespace, name })}
          >
            Log
          </button>
        );
        return [...(hasNamespaces ? [namespace] : []), link, ...others(cells), ...(hasLogs ? [log] : [])];
      })}
    />
  );
}
