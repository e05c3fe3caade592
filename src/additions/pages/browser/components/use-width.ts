/** A React hook that measures an element, so that a drawing in it can follow its real width. */
import type { RefCallback } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

/** Returns a `ref` for an element, and its width in pixels. The width is 0 until the element is visible. */
export function useWidth(): readonly [ref: RefCallback<HTMLElement>, width: number] {
  const [element, setElement] = useState<HTMLElement | null>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    if (element === null) return undefined;
    const measure = (): void => setWidth(element.clientWidth);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [element]);
  return [setElement, width];
}
