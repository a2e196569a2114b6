/** The parts of which the pages with a verdict consist, so that all of them look alike. Their styles are in report.css. */
import type { Level, Prose } from '../../src/report/reportView';
import { iconButton } from './controls';
import { element, icon } from './element';
import { icons } from './icons';
import { l10n } from './l10n';
import { levelNames } from './levelNames';

export interface HeadingParts {
  readonly title: string;
  /** The subject, then short facts about it. */
  readonly facts: readonly string[];
  readonly buttons: readonly HTMLElement[];
}

/** Returns what each page begins with: the title, its subject below, and the buttons at the end of the line. */
export function heading({ title, facts, buttons }: HeadingParts): readonly HTMLElement[] {
  const words = element(
    'div',
    {},
    element('h1', { text: title }),
    element('div', { class: 'facts' }, ...facts.map(text => element('span', { text }))),
  );
  return buttons.length === 0 ? [words] : [words, element('div', { class: 'toolbar' }, ...buttons)];
}

export interface VerdictParts {
  readonly level: Level;
  readonly sentence: string;
  readonly detail: string;
  readonly buttons?: readonly HTMLElement[];
}

/** Returns the card with the worst thing that is true. */
export function verdictCard({ level, sentence, detail, buttons = [] }: VerdictParts): HTMLElement {
  return element(
    'div',
    { class: `verdict ${level}`, attributes: { 'data-level': level } },
    icon(icons[level]),
    element(
      'div',
      {},
      element('div', { class: 'announcement', text: levelNames[level] }),
      element('p', { class: 'verdict-sentence', text: headline(sentence) }),
      ...(detail === '' ? [] : [element('p', { class: 'verdict-detail', text: detail })]),
      ...actionLine(buttons),
    ),
  );
}

/** Returns a sentence without its period, unless there are several. */
export function headline(text: string): string {
  return text.includes('. ') ? text : text.replace(/\.$/, '');
}

export interface FindingParts {
  readonly level: Level;
  readonly title: string;
  readonly content: readonly HTMLElement[];
  /** Each has its own Copy button. */
  readonly commands: readonly string[];
  readonly copy: (text: string) => void;
  readonly buttons?: readonly HTMLElement[];
}

export function findingCard({ level, title, content, commands, copy, buttons = [] }: FindingParts): HTMLElement {
  return element(
    'article',
    { class: `finding ${level}` },
    icon(icons[level]),
    element(
      'div',
      { class: 'finding-text' },
      element('h3', {}, element('span', { class: 'announcement', text: `${levelNames[level]}: ` }), title),
      ...content,
      ...commandLines(commands, copy),
      ...actionLine(buttons),
    ),
  );
}

export function findingList(findings: readonly HTMLElement[]): HTMLElement {
  return element('div', { class: 'findings' }, ...findings);
}

export function commandLines(commands: readonly string[], copy: (text: string) => void): readonly HTMLElement[] {
  return commands.map(command =>
    element(
      'div',
      { class: 'command' },
      element('code', { text: command }),
      iconButton({ label: l10n.t('Copy'), icon: icon(icons.copy), onClick: () => copy(command) }),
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

function actionLine(buttons: readonly HTMLElement[]): readonly HTMLElement[] {
  return buttons.length === 0 ? [] : [element('div', { class: 'actions' }, ...buttons)];
}
