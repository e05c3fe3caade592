/** The layout components that all pages share: the frame of a page, its sections, and modal dialogs. */
import type { ComponentChildren, VNode } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

interface Titled {
  readonly title: string;
  /** Is shown in the same row as the title. */
  readonly beside?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Page({ title, beside, children }: Titled): VNode {
  return (
    <>
      <header class="row">
        <h1>{title}</h1>
        {beside}
      </header>
      <main>{children}</main>
    </>
  );
}

export function Section({ title, beside, children }: Titled): VNode {
  const id = useId();
  return (
    <section class="section" aria-labelledby={id}>
      <header class="row">
        <h2 id={id}>{title}</h2>
        {beside}
      </header>
      {children}
    </section>
  );
}

/** A modal dialog that is open while it is drawn. Its button and the Escape key call `onClose`. */
export function Dialog({ title, beside, children, onClose }: Titled & { readonly onClose: () => void }): VNode {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onClose}>
      <header class="row">
        <h2 id={id}>{title}</h2>
        {beside}
        <button type="button" class="end" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </header>
      {children}
    </dialog>
  );
}
