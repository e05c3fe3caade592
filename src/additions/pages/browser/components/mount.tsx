/** Starts a page that `pageFile` has written. */
import './design.css';
import { type ComponentChild, render } from 'preact';

/** Draws the view of the data that the file contains. */
export function mount<Data>(view: (data: Data) => ComponentChild): void {
  const data = JSON.parse(document.getElementById('data')?.textContent ?? 'null') as Data;
  render(view(data), document.body.appendChild(document.createElement('div')));
}
