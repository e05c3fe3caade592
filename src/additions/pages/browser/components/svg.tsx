/** A component that renders a `Drawing`, which describes SVG shapes as plain data, as real SVG elements. */
import { type ComponentChild, h, type VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { type Drawing, type Shape, textStyle } from '../../../../lab/reports/core/picture/shapes.ts';

interface SvgProps {
  readonly label: string;
  readonly drawing: Drawing;
  /**
   * A shape on top of the drawing, such as a cursor. A drawing can have thousands of shapes, which are not rendered
   * again when only the overlay changes.
   */
  readonly overlay?: Shape;
}

export function Svg({ label, drawing: { width, height, shapes }, overlay }: SvgProps): VNode {
  const marks = useMemo(() => <g>{shapes.map(elementOf)}</g>, [shapes]);
  return (
    <svg role="img" aria-label={label} width={width} height={height} viewBox={`0 0 ${width} ${height}`} {...textStyle}>
      {marks}
      {overlay && elementOf(overlay)}
    </svg>
  );
}

function elementOf(part: Shape | string): ComponentChild {
  return typeof part === 'string' ? part : h(part.tag, part.attributes, ...part.children.map(elementOf));
}
