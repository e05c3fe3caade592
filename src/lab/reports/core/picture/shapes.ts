/**
 * Drawings as plain data. A page turns them into elements, and `svgText` into a file. They need no style sheet: text
 * and lines have the colour of the surrounding text, so they suit light and dark pages.
 */
import { escapeXml } from '../format.ts';

type Attributes = Readonly<Record<string, string | number>>;

/** An SVG element. Strings among its children are text. */
export interface Shape {
  readonly tag: string;
  readonly attributes: Attributes;
  readonly children: readonly (Shape | string)[];
}

export interface Drawing {
  readonly width: number;
  readonly height: number;
  readonly shapes: readonly Shape[];
}

/** The attributes that the element around a drawing needs. */
export const textStyle = { 'font-family': 'system-ui, sans-serif', 'font-size': 12, fill: 'currentColor' } as const;

export function shape(tag: string, attributes: Attributes, ...children: readonly (Shape | string)[]): Shape {
  return { tag, attributes, children };
}

export function tooltip(text: string): Shape {
  return shape('title', {}, text);
}

export function moved(x: number, y: number, children: readonly Shape[]): Shape {
  return { tag: 'g', attributes: { transform: `translate(${x} ${y})` }, children };
}

export function svgText(part: Shape | string): string {
  if (typeof part === 'string') return escapeXml(part);
  const attributes = Object.entries(part.attributes).map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`);
  const start = `<${part.tag}${attributes.join('')}`;
  return part.children.length === 0 ? `${start}/>` : `${start}>${part.children.map(svgText).join('')}</${part.tag}>`;
}
