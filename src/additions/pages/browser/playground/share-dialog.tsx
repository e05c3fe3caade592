/** The playground's dialog that offers the run so far as a link and as a Vitest test. Both repeat it exactly. */

import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { secondsText } from '../../../../lab/reports/core/format.ts';
import { parseAddress, type Run } from '../../playground/core/address.ts';
import { Dialog } from '../components/layout.tsx';
import { saveFile } from '../components/save-file.ts';

export interface Shared {
  readonly address: string;
  readonly test: string;
}

interface ShareDialogProps {
  readonly shared: Shared;
  readonly open: (run: Run) => void;
  readonly onClose: () => void;
}

export function ShareDialog({ shared: { address, test }, open, onClose }: ShareDialogProps): VNode {
  const [isCopied, setCopied] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const link = `${location.href.replace(/#.*/, '')}#${address}`;
  const parsed = parseAddress(address);
  const { end, ...run } = parsed.type === 'run' ? parsed.run : { end: undefined };
  const copy = async (): Promise<void> => {
    // If the browser refuses, the reader can copy the selection.
    input.current?.select();
    await navigator.clipboard?.writeText(link).then(
      () => setCopied(true),
      () => {},
    );
  };
  return (
    <Dialog title="Share this run" onClose={onClose}>
      <div class="stack">
        {end === undefined ? (
          <p class="state bad">The run is too long for a link.</p>
        ) : (
          <>
            <p>
              The link repeats the run up to {secondsText(end.atMs, 3)}, where its trace hash is <code>{end.hash}</code>
              . To use it on another computer, put the part from the # after the address of the playground there.
            </p>
            <div class="row">
              <input ref={input} class="address" type="text" aria-label="Link" readOnly value={link} />
              <button type="button" class="primary" onClick={copy}>
                {isCopied ? 'Copied' : 'Copy the link'}
              </button>
              <button type="button" onClick={() => open(run as Run)}>
                Watch it again
              </button>
            </div>
          </>
        )}
        <div class="row">
          <p>This test gives the same run in Node.js.</p>
          <button type="button" class="end" onClick={() => saveFile('playground.test.ts', 'text/plain', test)}>
            Export as a Vitest test
          </button>
        </div>
        <pre class="scroll" tabIndex={0} role="region" aria-label="The test">
          {test}
        </pre>
      </div>
    </Dialog>
  );
}
