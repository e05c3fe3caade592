/**
 * The entry point of the playground: a page that shows the dashboard for a simulated cluster in a Web Worker. The
 * fragment of the URL holds the run, which is the cluster's settings and the user's actions.
 */
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import {
  addressOf,
  type ParsedAddress,
  parseAddress,
  type Run,
  runOfScenario,
  withPosition,
} from '../../playground/core/address.ts';
import { Page } from '../components/layout.tsx';
import { mount } from '../components/mount.tsx';
import { RunView } from './run-view.tsx';
// These CSS rules are imported last, because they override the shared styles.
import './playground.css';

function readLocation(): ParsedAddress {
  const parsed = parseAddress(location.hash.slice(1));
  return parsed.type === 'run' ? { type: 'run', run: withPosition(parsed.run, history.state) } : parsed;
}

function Playground({ worker }: { readonly worker: string }): VNode {
  const script = useMemo(() => URL.createObjectURL(new Blob([worker], { type: 'text/javascript' })), []);
  const [opened, setOpened] = useState(() => ({ count: 0, parsed: readLocation() }));
  const openAddress = (): void => setOpened(({ count }) => ({ count: count + 1, parsed: readLocation() }));
  const open = (run: Run): void => {
    history.pushState(null, '', `#${addressOf(run)}`);
    openAddress();
  };
  useEffect(() => addEventListener('popstate', openAddress), []);
  const { count, parsed } = opened;
  // A new run replaces all elements, so the keyboard focus moves to the new element with the same id.
  const focusedId = document.activeElement?.id;
  useLayoutEffect(() => {
    if (focusedId) document.getElementById(focusedId)?.focus();
  }, [count]);
  if (parsed.type === 'run') return <RunView key={count} script={script} run={parsed.run} open={open} />;
  return (
    <Page title="threemaster playground">
      <p class="card notice" role="alert">
        {parsed.message}
      </p>
      <button type="button" class="primary" onClick={() => open(runOfScenario('failover'))}>
        Open the first scenario
      </button>
    </Page>
  );
}

mount((data: { readonly worker: string }) => <Playground worker={data.worker} />);
