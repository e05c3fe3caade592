/**
 * The dashboard's dialog for details. It shows the pods of a node, the log of a pod, or one object with its events and
 * the causes of its state.
 */

import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { BoardView } from '../../dashboard/core/messages.ts';
import type { ObjectName } from '../../dashboard/core/source.ts';
import { DataTable } from '../components/data-table.tsx';
import { Dialog } from '../components/layout.tsx';
import { type Failure, type Opened, podResource, useControls, useView } from './context.ts';
import { PodButtons } from './fault-buttons.tsx';
import { NodeButtons } from './nodes.tsx';
import { ObjectTable } from './objects.tsx';
import { Absence, Stale } from './stale.tsx';

const eventResource = 'events.v1.';
/** A log that is scrolled to within this distance of its end follows new lines. */
const nearEndPx = 20;

interface ViewerProps {
  readonly opened: Opened;
  readonly board: BoardView;
  readonly stale: Failure | null;
  readonly onEdit: ((yaml: string) => void) | undefined;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function Viewer({ opened, board, stale, onEdit, onClose, children }: ViewerProps): VNode {
  const { name } = opened;
  const title =
    opened.type === 'object' ? `${opened.kind} ${name}` : `${opened.type === 'log' ? 'Log of' : 'Pods on'} ${name}`;
  const node = board.nodes.find((each) => opened.type === 'node' && each.name === name);
  return (
    <Dialog title={title} onClose={onClose}>
      <div class="viewer">
        {node !== undefined && <NodeButtons node={node} />}
        {opened.type === 'object' && opened.kind === 'Pod' && <PodButtons namespace={opened.namespace} name={name} />}
        {opened.type === 'node' ? (
          <ObjectTable kind="Pod" selection={{ resource: podResource, namespace: '', node: name }} stale={stale} />
        ) : (
          <Stale because={stale} />
        )}
        {opened.type === 'log' && <Log namespace={opened.namespace} name={name} />}
        {opened.type === 'object' && <ObjectDetails {...opened} onEdit={onEdit} />}
      </div>
      {children}
    </Dialog>
  );
}

function ObjectDetails(props: ObjectName & Pick<ViewerProps, 'onEdit'> & { readonly kind: string }): VNode {
  const { kind, resource, namespace, name, onEdit } = props;
  const { source } = useControls();
  const why = useView(source, { type: 'why', resource, namespace, name });
  const events = useView(source, { type: 'table', resource: eventResource, namespace, about: name, kind });
  const yaml = useView(source, { type: 'yaml', resource, namespace, name });
  const { columns = [], rows = [] } = events.view ?? {};
  const others = (cells: readonly string[]): readonly string[] => cells.filter((_, at) => columns[at] !== 'Object');
  const { headline = '', steps = [], spent = '' } = why.view ?? {};
  const text = yaml.view;
  return (
    <>
      <h3>Why</h3>
      <Absence of={why} />
      {headline !== '' && <p>{headline}</p>}
      {steps.length > 0 && (
        <div class="sentences causes">
          <DataTable
            label="Causes"
            columns={['After', 'Who', 'Revision', 'Because of', 'What']}
            rows={steps.map(({ after, who, revision, because, what }) => [after, who, revision, because, what])}
          />
        </div>
      )}
      {spent !== '' && <p class="soft">{spent}</p>}
      <h3>Events</h3>
      <Absence of={events} />
      {events.view?.rows.length === 0 && <p class="soft">No events found.</p>}
      {rows.length > 0 && (
        <div class="sentences">
          <DataTable label="Events" columns={others(columns)} rows={rows.map(({ cells }) => others(cells))} />
        </div>
      )}
      <div class="row">
        <h3>YAML</h3>
        {/* An edit of a Secret would replace its values, which are hidden. */}
        {onEdit !== undefined && text !== null && kind !== 'Secret' && (
          <button type="button" onClick={() => onEdit(text)}>
            Edit
          </button>
        )}
      </div>
      <Absence of={yaml} />
      {text !== null && <pre class="card">{text}</pre>}
    </>
  );
}

function Log({ namespace, name }: { readonly namespace: string; readonly name: string }): VNode {
  const [container, choose] = useState('');
  const log = useView(useControls().source, { type: 'log', namespace, name, container });
  const containers = useRef<readonly string[]>([]);
  containers.current = log.view?.containers ?? containers.current;
  const lines = useRef<HTMLPreElement>(null);
  const box = lines.current;
  const isAtEnd = box === null || box.scrollTop + box.clientHeight >= box.scrollHeight - nearEndPx;
  useLayoutEffect(() => {
    if (isAtEnd) lines.current?.scrollTo(0, lines.current.scrollHeight);
  }, [log.view?.text]);
  return (
    <>
      {containers.current.length > 1 && (
        <label>
          Container{' '}
          <select
            value={log.view?.container ?? container}
            onChange={({ currentTarget }) => choose(currentTarget.value)}
          >
            {containers.current.map((each) => (
              <option>{each}</option>
            ))}
          </select>
        </label>
      )}
      <Absence of={log} />
      {log.view !== null && (
        <pre ref={lines} class="card scroll" role="log" aria-label="Lines" tabIndex={0}>
          {log.view.text === '' ? 'The log is empty.' : log.view.text}
        </pre>
      )}
    </>
  );
}
