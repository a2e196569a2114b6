import { anything } from '#core/base/shape';
import type { SecretEntryView, SecretView, secretData } from '#protocol/secretData';
import { announcement, errorLine, iconButton, setPressed } from '../ui/controls';
import { element, icon } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import { heading } from '../ui/reportParts';

const problem = errorLine();
// Nothing is kept while the tab is hidden: all values are masked again.
const { host } = openPage<typeof secretData, unknown>({
  state: anything,
  handlers: { view: show },
  onError: problem.show,
});

/** The same for every value, because the length of a password is a hint. */
const mask = '•'.repeat(12);

const header = element('header', { class: 'heading' });
const list = element('ul', { class: 'entries', attributes: { 'aria-label': l10n.t('Decoded Data') } });
const rest = element('p', { class: 'muted' });
const externalChange = announcement();
document.getElementById('root')?.append(header, problem.element, list, rest, externalChange);
host.post('ready');

function show(view: SecretView): void {
  header.replaceChildren(...heading({ title: view.title, facts: view.facts, buttons: [] }));
  problem.element.hidden = true;
  if (view.problem !== undefined) {
    problem.show(new Error(view.problem));
  }
  list.replaceChildren(...view.entries.map(drawEntry));
  rest.textContent = describeRest(view);
}

function describeRest(view: SecretView): string {
  if (view.omitted > 0) {
    return l10n.t('and {0} more values', view.omitted);
  }
  return view.entries.length === 0 && view.problem === undefined ? l10n.t('This Secret has no data.') : '';
}

function drawEntry(entry: SecretEntryView): HTMLElement {
  const { id, name, note, canEdit } = entry;
  const masked = element('div', { class: 'value muted', text: note ?? mask });
  const place = element('div', {}, masked);
  const copy = iconButton({
    label: l10n.t('Copy {0}', name),
    icon: icons.copy,
    onClick: () => {
      host.post('copy', { id });
      externalChange.textContent = l10n.t('{0} copied', name);
    },
  });
  const edit = iconButton({
    label: l10n.t('Edit {0}', name),
    icon: icons.edit,
    onClick: () => host.post('edit', { id }),
  });
  return element(
    'li',
    { class: 'entry' },
    element(
      'div',
      { class: 'entry-heading' },
      element('h2', { text: name }),
      note === undefined && revealButton(entry, place, masked),
      copy,
      canEdit && edit,
    ),
    place,
  );
}

/** Returns a toggle button that shows the value in its place, or masks it again. */
function revealButton({ id, name }: SecretEntryView, place: HTMLElement, masked: HTMLElement): HTMLElement {
  let isRevealed = false;
  const toggle = (text: string | undefined) => {
    isRevealed = text !== undefined;
    setPressed(button, isRevealed);
    button.replaceChildren(icon(isRevealed ? icons.hide : icons.reveal));
    place.replaceChildren(text === undefined ? masked : revealed(name, text));
  };
  const button = iconButton({
    label: l10n.t('Reveal {0}', name),
    icon: icons.reveal,
    onClick: () => {
      if (isRevealed) {
        toggle(undefined);
      } else {
        host.request('reveal', { id }).then(({ text }) => toggle(text), problem.show);
      }
    },
  });
  setPressed(button, false);
  return button;
}

/** Returns the text of a value. Long ones scroll, also by keyboard. */
function revealed(name: string, text: string): HTMLElement {
  return element('pre', { class: 'value', text, role: 'region', attributes: { 'aria-label': name, tabindex: 0 } });
}
