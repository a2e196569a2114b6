/**
 * Creates elements without markup: data from a cluster only goes into `textContent` and attributes, so it cannot become
 * markup.
 */

export interface ElementOptions {
  readonly class?: string;
  readonly text?: string;
  readonly id?: string;
  readonly title?: string;
  readonly role?: string;
  readonly hidden?: boolean;
  /** `aria-…` and other attributes. Undefined ones are omitted. */
  readonly attributes?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly on?: { readonly [N in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[N]) => void };
}

/** Children that are undefined or false are omitted. */
type Child = Node | string | undefined | false;

export function element<N extends keyof HTMLElementTagNameMap>(
  name: N,
  options: ElementOptions = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[N] {
  return apply(document.createElement(name), options, children);
}

/** Applies the same options to an element that the browser has no type for. */
export function apply<E extends HTMLElement>(made: E, options: ElementOptions, children: readonly Child[] = []): E {
  const { class: classes, text, id, title, role, hidden, attributes = {}, on = {} } = options;
  if (classes !== undefined) {
    made.className = classes;
  }
  if (text !== undefined) {
    made.textContent = text;
  }
  setAttributes(made, { id, title, role, hidden: hidden ? '' : undefined, ...attributes });
  for (const [type, listener] of Object.entries(on)) {
    made.addEventListener(type, listener as EventListener);
  }
  made.append(...children.filter(child => child !== undefined && child !== false));
  return made;
}

export function setAttributes(made: Element, attributes: NonNullable<ElementOptions['attributes']>): void {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined) {
      made.removeAttribute(name);
    } else {
      made.setAttribute(name, String(value));
    }
  }
}

/** Sets the text only if it differs: an unchanged text keeps its selection and causes no layout. */
export function setText(node: Node, text: string): void {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

/**
 * Replaces the children of an element, but leaves those in place that it already has. They keep the focus, and a click
 * is not lost.
 */
export function keepChildren(parent: HTMLElement, children: readonly HTMLElement[]): void {
  for (const child of [...parent.children].filter(each => !children.includes(each as HTMLElement))) {
    child.remove();
  }
  for (const [index, child] of children.entries()) {
    if (parent.children[index] !== child) {
      parent.insertBefore(child, parent.children[index] ?? null);
    }
  }
}

/** The maximum number of characters at the end that are always shown. */
const maxEnd = 24;
const minEnd = 12;

/**
 * Sets a text that is shortened in the middle if it does not fit: keys often differ only in their last part. The
 * element needs the class `cut-text`.
 */
export function setCutText(node: HTMLElement, text: string): void {
  if (node.textContent === text) {
    return;
  }
  const slash = text.lastIndexOf('/', text.length - 2);
  let end = slash >= 0 && text.length - slash <= maxEnd ? slash : Math.max(0, text.length - minEnd);
  if (/^[\udc00-\udfff]/.test(text.slice(end))) {
    // Not between the two halves of a surrogate pair.
    end--;
  }
  node.replaceChildren(element('span', { text: text.slice(0, end) }), element('span', { text: text.slice(end) }));
}

const drawn = new Map<string, SVGSVGElement>();

/** Returns one of the icons in icons.ts, in the color of the surrounding text. Screen readers ignore it. */
export function icon(markup: string): SVGSVGElement {
  let template = drawn.get(markup);
  if (!template) {
    // The markup is part of the bundle, never data.
    template = new DOMParser().parseFromString(markup, 'image/svg+xml').documentElement as unknown as SVGSVGElement;
    setAttributes(template, { 'aria-hidden': 'true', class: 'icon' });
    drawn.set(markup, template);
  }
  return document.importNode(template, true);
}
