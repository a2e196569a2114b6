import type { Navigation, PageLink } from '#protocol/navigation';
import { element, icon } from './element';
import { icons } from './icons';
import { l10n } from './l10n';

export interface NavigationHandlers {
  open(page: string): void;
  moveAside(): void;
}

/**
 * Returns the first line of a page: the way back, the main pages, and a menu with the others. Alt+Left goes back, too.
 */
export function navigationBar({ strip, menu, marked, back }: Navigation, handlers: NavigationHandlers): HTMLElement {
  const pageLink = ({ page, label }: PageLink) =>
    drawLink(label, () => handlers.open(page), { class: 'page', 'aria-current': page === marked ? 'page' : undefined });
  const moveAside = drawLink(l10n.t('Open to the Side'), handlers.moveAside, { class: 'move-aside' });
  const isInMenu = menu.some(({ page }) => page === marked);
  return element(
    'nav',
    { class: 'pages', attributes: { 'aria-label': l10n.t('Pages') } },
    drawBack(back, handlers),
    ...strip.map(pageLink),
    drawMenu([...menu.map(pageLink), moveAside], isInMenu),
  );
}

function drawLink(content: Node | string, run: () => void, attributes = {}): HTMLElement {
  const click = (event: Event) => {
    // VS Code would scroll to the fragment.
    event.preventDefault();
    event.stopPropagation();
    run();
  };
  return element('a', { attributes: { href: '#', ...attributes }, on: { click } }, content);
}

/** Without a page before this one, the arrow keeps its place, so that the links never move. */
function drawBack(back: PageLink | undefined, { open }: NavigationHandlers): HTMLElement {
  if (!back) {
    return element('span', { class: 'back' }, icon(icons.back));
  }
  document.addEventListener('keydown', event => {
    // On macOS, these keys move the cursor of a text field.
    const isTyping = event.composedPath()[0] instanceof HTMLInputElement;
    if (event.altKey && event.key === 'ArrowLeft' && !isTyping) {
      event.preventDefault();
      event.stopPropagation();
      open(back.page);
    }
  });
  const label = l10n.t('Back to {0}', back.label);
  return drawLink(icon(icons.back), () => open(back.page), { 'aria-label': label, title: label, class: 'back' });
}

function drawMenu(links: readonly HTMLElement[], isCurrent: boolean): HTMLElement {
  const summary = element('summary', { class: isCurrent ? 'current' : '' }, l10n.t('More'), icon(icons.unfold));
  const list = element('div', { class: 'page-menu' }, ...links);
  const menu = element('details', { class: 'more-pages' }, summary, list);
  const close = () => menu.removeAttribute('open');
  const closeIfOutside = (event: Event) => {
    if (!event.composedPath().includes(menu)) {
      close();
    }
  };
  // The links stop their clicks, and some of them only ask a question.
  list.addEventListener('click', close, { capture: true });
  document.addEventListener('pointerdown', closeIfOutside);
  document.addEventListener('focusin', closeIfOutside);
  window.addEventListener('blur', close);
  menu.addEventListener('keydown', event => {
    if (event.key === 'Escape') {
      close();
      summary.focus();
    }
  });
  menu.addEventListener('toggle', () => {
    list.classList.toggle('to-the-left', menu.offsetLeft + list.offsetWidth > document.body.clientWidth);
  });
  return menu;
}
