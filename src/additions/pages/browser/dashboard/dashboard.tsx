/**
 * The root component of the dashboard, which shows a cluster and injects faults into it. It knows the cluster only
 * through a `DashboardSource`, so the playground uses it for its simulated cluster, too.
 */
import './dashboard.css';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { BoardView } from '../../dashboard/core/messages.ts';
import type { DashboardSource } from '../../dashboard/core/source.ts';
import { Page } from '../components/layout.tsx';
import { Actors } from './actors.tsx';
import { type Controls, ControlsContext, type Opened, useView, type Watched } from './context.ts';
import { Faults } from './faults.tsx';
import { Masters } from './masters.tsx';
import { Nodes } from './nodes.tsx';
import { Objects } from './objects.tsx';
import { RecentRun } from './recent-run.tsx';
import { aged, Stale } from './stale.tsx';
import { Timeline, timeOfDay } from './timeline.tsx';
import { Viewer } from './viewer.tsx';

interface DashboardProps {
  /** A change of the source means that another cluster is shown. */
  readonly source: DashboardSource;
  /** Default: `threemaster` and the name of the cluster. */
  readonly title?: string;
  /** Are shown between the title and the sections. */
  readonly children?: ComponentChildren;
  /** Adds the button Edit to the YAML of an object. The button closes the dialog, and passes the YAML. */
  readonly onEdit?: (yaml: string) => void;
  /** Formats the time of a row of the timeline. Default: the local time of day. */
  readonly timeText?: (wallMs: number) => string;
  /** False leaves out Play and the speed below the picture, for a page that has its own. Default: true. */
  readonly canPlay?: boolean;
}

export function Dashboard(props: DashboardProps): VNode {
  const { source, title, children, onEdit, timeText = timeOfDay, canPlay = true } = props;
  const watched = useView(source, { type: 'board' });
  const { view: board, failure } = watched;
  const [said, setSaid] = useState({ id: 0, text: '' });
  const [opened, open] = useState<Opened | null>(null);
  const controls = useMemo((): Controls => {
    const say = (text: string): void => setSaid(({ id }) => ({ id: id + 1, text }));
    const act: Controls['act'] = (command, doing, done) => {
      say(doing);
      source.send(command, (problem) => say(problem ?? done));
    };
    return { source, act, say, open };
  }, [source]);
  useEffect(ignoreSecondClicks, []);
  const heading = title ?? `threemaster ${board?.cluster.name ?? ''}`.trim();
  useEffect(() => {
    if (board !== null && title === undefined)
      document.title = `${board.cluster.name}: ${board.cluster.leader ?? 'no leader'}`;
  }, [board?.cluster.name, board?.cluster.leader]);
  const sections = useMemo(() => board && sectionsOf(board, canPlay, timeText), [board, canPlay]);
  const edit = (yaml: string): void => {
    open(null);
    onEdit?.(yaml);
  };
  // A modal dialog hides the rest of the page, also from screen readers.
  const message = (
    <div class="said" role="status">
      {said.text !== '' && (
        <p key={said.id} onAnimationEnd={() => setSaid({ id: said.id, text: '' })}>
          {said.text}
        </p>
      )}
    </div>
  );
  return (
    <ControlsContext.Provider value={controls}>
      <Page title={heading} beside={<Health {...watched} />}>
        {children}
        <div class={`dashboard${failure === null ? '' : ' disconnected'}`}>{sections}</div>
      </Page>
      {opened === null || board === null ? (
        message
      ) : (
        <Viewer
          key={JSON.stringify(opened)}
          opened={opened}
          board={board}
          stale={aged(board.cluster.stale, board.nowMs)}
          onEdit={onEdit && edit}
          onClose={() => open(null)}
        >
          {message}
        </Viewer>
      )}
    </ControlsContext.Provider>
  );
}

/**
 * Makes a double click on a button of the dashboard count once, so that it does not add two masters, or pause a member
 * and resume it. Returns a function that ends this.
 */
function ignoreSecondClicks(): () => void {
  const ignore = (event: MouseEvent): void => {
    if (event.detail < 2 || (event.target as Element).closest(':is(.dashboard, .viewer) button') === null) return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', ignore, true);
  return () => removeEventListener('click', ignore, true);
}

function sectionsOf(board: BoardView, canPlay: boolean, timeText: (wallMs: number) => string): VNode {
  return (
    <>
      <Masters board={board} />
      <Nodes board={board} />
      <RecentRun canPlay={canPlay} />
      <Faults masters={board.masters.map(({ name }) => name)} />
      <Timeline timeText={timeText} />
      <Objects stale={aged(board.cluster.stale, board.nowMs)} />
      <Actors />
    </>
  );
}

function Health({ view, failure }: Watched<BoardView>): VNode {
  if (view === null) return <p class={failure === null ? 'state' : 'state bad'}>{failure?.message ?? 'connecting'}</p>;
  if (failure !== null)
    return (
      <p class="lost" role="alert">
        <Stale because={failure} />
      </p>
    );
  const { ready, impaired, missing, notes } = view.cluster;
  const isDegraded = impaired.length > 0;
  const reason = missing ?? (isDegraded ? `problems with ${impaired.join(', ')}` : '');
  return (
    <>
      <p class={`state ${ready ? (isDegraded ? 'poor' : 'good') : 'bad'}`}>
        {ready ? (isDegraded ? 'degraded' : 'ready') : 'not ready'}
      </p>
      <p class="soft">{[reason, ...notes].filter(Boolean).join('. ')}</p>
    </>
  );
}
