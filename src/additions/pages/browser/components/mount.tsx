/**
 * The start-up code of every page. `pageFile` writes a page as one HTML file with its data embedded as JSON, and this
 * file renders that data in the browser.
 */
import './design.css';
import { type ComponentChild, render } from 'preact';

/** Draws the view of the data that the file contains. */
export function mount<Data>(view: (data: Data) => ComponentChild): void {
  const data = JSON.parse(document.getElementById('data')?.textContent ?? 'null') as Data;
  render(view(data), document.body.appendChild(document.createElement('div')));
}
