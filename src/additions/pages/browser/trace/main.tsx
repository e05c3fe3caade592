/**
 * The entry point of the trace viewer, a page that lists the messages of a simulated run. Its data is embedded as JSON,
 * compressed with gzip and encoded in base64.
 */
import { mount } from '../components/mount.tsx';
import './trace.css';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { TracePage } from '../../../../lab/replay/core/view/trace-view.ts';
import { TraceViewer } from './trace-viewer.tsx';

async function unpack(packed: string): Promise<TracePage> {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length).map((_, index) => text.charCodeAt(index));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
}

function Unpacked({ packed }: { readonly packed: string }): VNode {
  const [view, setView] = useState(<p role="status">Opening the trace…</p>);
  useEffect(() => {
    unpack(packed).then(
      (page) => setView(<TraceViewer page={page} />),
      (error: unknown) => setView(<p role="alert">The trace cannot be opened: {String(error)}</p>),
    );
  }, [packed]);
  return view;
}

mount((packed: string) => <Unpacked packed={packed} />);
