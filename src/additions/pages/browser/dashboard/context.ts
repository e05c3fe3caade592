/**
 * The React context that all components of the dashboard share: the source of its data, and the functions that send a
 * command, show a notice and open the dialog.
 */
import { type Context, createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import type { DashboardCommand, DashboardSource, ObjectName, Query, Views } from '../../dashboard/core/source.ts';

/** The content of the dialog. */
export type Opened =
  | { readonly type: 'node'; readonly name: string }
  | ({ readonly type: 'object'; readonly kind: string } & ObjectName)
  | { readonly type: 'log'; readonly namespace: string; readonly name: string };

export interface Controls {
  readonly source: DashboardSource;
  /** Sends a command. Shows the text `doing` while it runs, and then `done` or the reason why it failed. */
  readonly act: (command: DashboardCommand, doing: string, done: string) => void;
  /** Shows a short text for a while. Screen readers read it. */
  readonly say: (text: string) => void;
  readonly open: (opened: Opened) => void;
}

export interface Failure {
  readonly message: string;
  readonly ageMs?: number;
}

/** The last view that was read and, if a later read has failed, the reason. */
export interface Watched<View> {
  readonly view: View | null;
  readonly failure: Failure | null;
}

export const podResource = 'pods.v1.';

export const ControlsContext: Context<Controls | null> = createContext<Controls | null>(null);

export function useControls(): Controls {
  const controls = useContext(ControlsContext);
  if (controls === null) throw new Error('this component must be inside a Dashboard');
  return controls;
}

/** Watches a query while the component is drawn. The view of another query or source is never returned. */
export function useView<Asked extends Query>(source: DashboardSource, query: Asked): Watched<Views[Asked['type']]> {
  type State = Watched<Views[Asked['type']]> & { readonly key: string; readonly source: DashboardSource };
  const key = JSON.stringify(query);
  const [state, setState] = useState<State | null>(null);
  useEffect(() => {
    let view: State['view'] = null;
    return source.watch(query, (update) => {
      if (update.type === 'view') view = update.view;
      setState({ key, source, view, failure: update.type === 'failed' ? update : null });
    });
  }, [source, key]);
  return state?.key === key && state.source === source ? state : { view: null, failure: null };
}
