/** Creates and changes elements. Texts from the cluster are inserted as text, never as HTML. */

export type Child = Node | string;

type Attributes = Readonly<Record<string, string | ((event: Event) => void)>>;

/** Creates an element. Attributes that are functions become event listeners. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'string') made.setAttribute(key, value);
    else made.addEventListener(key, value);
  }
  made.append(...children);
  return made;
}

export function button(text: string, onClick: () => void, attributes: Attributes = {}): HTMLButtonElement {
  return element('button', { type: 'button', click: onClick, ...attributes }, text);
}

/** Returns the element of the page with this id. */
export function byId<Kind extends HTMLElement = HTMLElement>(id: string): Kind {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`the page has no ${id}`);
  return found as Kind;
}

/** Changes a string only if it is different. Otherwise, screen readers would read it again. */
export function setText(target: Element, text: string): void {
  if (target.textContent !== text) target.textContent = text;
}

/**
 * Keeps one child element for each item, in the same order. Elements are reused by their keys, so that the focus stays
 * and nothing flickers.
 */
export class KeyedList<Item> {
  readonly #parent: Element;
  readonly #make: (key: string) => { readonly root: Element; readonly show: (item: Item) => void };
  readonly #shown = new Map<string, { readonly root: Element; readonly show: (item: Item) => void }>();

  constructor(parent: Element, make: (key: string) => { readonly root: Element; readonly show: (item: Item) => void }) {
    this.#parent = parent;
    this.#make = make;
  }

  show(items: readonly (readonly [key: string, item: Item])[]): void {
    const keys = new Set(items.map(([key]) => key));
    for (const [key, { root }] of this.#shown) {
      if (keys.has(key)) continue;
      root.remove();
      this.#shown.delete(key);
    }
    for (const [index, [key, item]] of items.entries()) {
      const view = this.#shown.get(key) ?? this.#make(key);
      this.#shown.set(key, view);
      view.show(item);
      const there = this.#parent.children[index];
      if (there !== view.root) this.#parent.insertBefore(view.root, there ?? null);
    }
  }
}

/** Creates a table. Cells are strings or elements. */
export function table(columns: readonly string[], rows: readonly (readonly Child[])[]): HTMLTableElement {
  const head = element('tr', {}, ...columns.map((column) => element('th', { scope: 'col' }, column)));
  const body = rows.map((cells) => element('tr', {}, ...cells.map((cell) => element('td', {}, cell))));
  return element('table', {}, element('thead', {}, head), element('tbody', {}, ...body));
}
