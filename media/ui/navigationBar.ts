import type { Navigation } from '../../src/protocol/navigation';
import { element, icon } from './element';
import { icons } from './icons';
import { l10n } from './l10n';

/** Returns the first line of a page: the way back, the connection, and the pages of the same kind. Alt+Left goes back, too. */
export function navigationBar(
  { subject, home, links, back }: Navigation,
  current: string | undefined,
  open: (page: string) => void,
): HTMLElement {
  const link = (page: string, content: Node | string, attributes = {}) => {
    const click = (event: Event) => {
      // VS Code would scroll to the fragment.
      event.preventDefault();
      event.stopPropagation();
      open(page);
    };
    return element('a', { attributes: { href: '#', ...attributes }, on: { click } }, content);
  };
  const parent = home === current ? undefined : home;
  const previous = back?.page ?? parent;
  document.addEventListener('keydown', event => {
    // On macOS, these keys move the cursor of a text field.
    const isTyping = event.composedPath()[0] instanceof HTMLInputElement;
    if (previous !== undefined && event.altKey && event.key === 'ArrowLeft' && !isTyping) {
      event.preventDefault();
      event.stopPropagation();
      open(previous);
    }
  });
  const backLabel = back && l10n.t('Back to {0}', back.label);
  return element(
    'nav',
    { class: 'pages', attributes: { 'aria-label': l10n.t('Pages') } },
    back && link(back.page, icon(icons.back), { 'aria-label': backLabel, title: backLabel, class: 'back' }),
    parent === undefined ? element('span', { text: subject }) : link(parent, subject),
    icon(icons.below),
    ...links.map(({ page, label }) =>
      link(page, label, { class: 'page', 'aria-current': page === current ? 'page' : undefined }),
    ),
  );
}
