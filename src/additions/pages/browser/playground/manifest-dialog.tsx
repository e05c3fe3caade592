/** The playground's dialog in which the user edits a Kubernetes manifest and applies it. */
import { proxy } from 'comlink';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Dialog } from '../components/layout.tsx';
import type { Connection } from './connection.ts';

interface ManifestDialogProps {
  readonly manifest: string;
  /** Keeps the changed text of each manifest while the dialog is closed. */
  readonly drafts: Map<string, string>;
  readonly use: Connection['use'];
  readonly onClose: () => void;
}

export function ManifestDialog({ manifest, drafts, use, onClose }: ManifestDialogProps): VNode {
  const [text, setText] = useState(drafts.get(manifest) ?? manifest);
  const [problem, setProblem] = useState<string | null>(null);
  const [isApplying, setApplying] = useState(false);
  const done = (failure: string | null): void => {
    setApplying(false);
    setProblem(failure);
    if (failure === null) onClose();
  };
  const apply = (event: Event): void => {
    event.preventDefault();
    if (isApplying) return;
    setApplying(true);
    setProblem(null);
    use((controls) => controls.apply(text.replace(/\n?$/, '\n'), proxy(done)));
  };
  const type = (typed: string): void => {
    drafts.set(manifest, typed);
    setText(typed);
  };
  return (
    <Dialog title="Apply a manifest" onClose={onClose}>
      <form class="stack" onSubmit={apply}>
        <textarea
          aria-label="YAML"
          rows={18}
          spellcheck={false}
          autofocus
          value={text}
          onInput={({ currentTarget }) => type(currentTarget.value)}
        />
        <div class="row">
          <button type="submit" class="primary" aria-disabled={isApplying}>
            {isApplying ? 'Applying …' : 'Apply'}
          </button>
          <p role="alert" class={problem === null ? undefined : 'state bad'}>
            {problem}
          </p>
        </div>
      </form>
    </Dialog>
  );
}
