/**
 * The parts of which the pages with a verdict consist, so that all of them look alike. Their styles are in report.css.
 */

import { presentItems } from '#core/base/collections';
import type { Prose } from '#report/reportView';
import { isBlock } from '#report/reportView';
import { sentencesOf, withoutPeriod } from '#report/sentences';
import type { Verdict } from '#report/verdict';
import { iconButton } from './controls';
import { element, icon, setText } from './element';
import { icons } from './icons';
import { l10n, language } from './l10n';
import { levelNames } from './levelNames';

export interface HeadingParts {
  readonly title: string;
  /** The subject, then short facts about it. */
  readonly facts: readonly string[];
  /** Replaces all facts but the subject with the age. In milliseconds since 1970. */
  readonly takenAt?: number | undefined;
  readonly buttons: readonly HTMLElement[];
  /** See {@link refreshButton}. */
  readonly refresh?: HTMLElement | undefined;
}

/** Returns what each page begins with: the title, its subject below, and the buttons at the end of the line. */
export function heading({ title, facts, takenAt, buttons, refresh }: HeadingParts): readonly HTMLElement[] {
  const spans = facts.map(text => element('span', { text }));
  const words = element(
    'div',
    {},
    element('h1', { text: title }),
    takenAt === undefined
      ? element('div', { class: 'facts' }, ...spans)
      : element('div', { class: 'facts', title: facts.join(' · ') }, ...spans.slice(0, 1), age(takenAt)),
  );
  return presentItems([words, buttons.length > 0 && element('div', { class: 'toolbar' }, ...buttons), refresh]);
}

/** Returns the button that stays in the upper right corner of a heading, also if the others move to a second line. */
export function refreshButton(label: string, onClick: () => void): HTMLElement {
  const made = iconButton({ label, icon: icons.refresh, onClick });
  made.classList.add('refresh');
  return made;
}

/** In minutes. */
const ageUnits = [
  ['day', 24 * 60],
  ['hour', 60],
  ['minute', 1],
] as const;

/** Returns a text such as "5 minutes ago", which stays true while it is in the page. */
function age(time: number): HTMLElement {
  const made = element('span');
  const update = () => {
    const minutes = (Date.now() - time) / 60_000;
    const [unit, length = 1] = ageUnits.find(([, size]) => minutes >= size) ?? [];
    const format = new Intl.RelativeTimeFormat(language);
    setText(made, unit ? format.format(-Math.floor(minutes / length), unit) : l10n.t('just now'));
    setTimeout(() => made.isConnected && update(), 20_000);
  };
  update();
  return made;
}

/** Returns the card with the worst thing that is true. */
export function verdictCard({ level, sentence, detail }: Verdict, buttons: readonly HTMLElement[]): HTMLElement {
  return element(
    'div',
    { class: `verdict ${level}`, attributes: { 'data-level': level } },
    icon(icons[level]),
    element(
      'div',
      {},
      element('div', { class: 'announcement', text: levelNames[level] }),
      element('p', { class: 'verdict-sentence', text: headline(sentence) }),
      detail !== '' && element('p', { class: 'verdict-detail', text: detail }),
      ...actionLine(buttons),
    ),
  );
}

/** Returns a sentence without its period, unless there are several. */
export function headline(text: string): string {
  return sentencesOf(text).length > 1 ? text : withoutPeriod(text);
}

export function commandLines(commands: readonly string[], copy: (text: string) => void): readonly HTMLElement[] {
  return commands.map(command =>
    element(
      'div',
      { class: 'command' },
      // A long block scrolls, which must also work with the keyboard.
      Object.assign(element('code', { text: command }), isBlock(command) && { className: 'block', tabIndex: 0 }),
      iconButton({ label: l10n.t('Copy'), icon: icons.copy, onClick: () => copy(command) }),
    ),
  );
}

export function section(title: string, ...content: readonly HTMLElement[]): HTMLElement {
  return element('section', {}, element('h2', { text: title }), ...content);
}

/** Returns content that is displayed once its title was clicked. */
export function folded(title: string, ...content: readonly HTMLElement[]): HTMLDetailsElement {
  return element('details', { class: 'folded' }, element('summary', { text: title }), ...content);
}

/** Returns the parts of a sentence as text and elements. */
export function proseNodes(prose: Prose): readonly (Node | string)[] {
  return prose.map(part => {
    if (typeof part === 'string') {
      return part;
    }
    return 'code' in part ? element('code', { text: part.code }) : element('strong', { text: part.strong });
  });
}

export function actionLine(buttons: readonly HTMLElement[]): readonly HTMLElement[] {
  return buttons.length === 0 ? [] : [element('div', { class: 'actions' }, ...buttons)];
}
