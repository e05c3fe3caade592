/** Creates and changes elements. Texts from the cluster are inserted as text, never as HTML. */

type Child = Node | string;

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
