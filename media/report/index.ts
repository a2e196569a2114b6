import { list, text } from '../../src/core/base/shape';
import type { report } from '../../src/protocol/report';
import type {
  Prose,
  ReportAction,
  ReportBar,
  ReportFinding,
  ReportSeats,
  ReportSection,
  ReportStep,
  ReportTable,
  ReportView,
} from '../../src/report/reportView';
import { announcement, button, errorLine, iconButton } from '../ui/controls';
import { element, icon } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { openPage } from '../ui/page';
import {
  commandLines,
  findingCard,
  findingList,
  folded,
  heading,
  proseNodes,
  section,
  verdictCard,
} from '../ui/reportParts';
import { drawTimeline } from './timelineBars';
import { Treemap } from './treemap';

const problem = errorLine();
const page = openPage<typeof report, readonly string[]>({
  state: list(text(200), 50),
  handlers: { view: show },
  onError: problem.show,
});
const { host } = page;
/** The titles of the sections that the user has unfolded. They stay open when the report changes. */
const unfolded = new Set(page.state);
const header = element('header', { class: 'heading' });
const content = element('div');
const news = announcement();
document.getElementById('root')?.append(header, content, problem.element, news);
host.post('ready');

const copy = (text: string) => host.post('copy', { text });

function show({ title, facts, notice, verdict, sections, actions }: ReportView): void {
  header.replaceChildren(...heading({ title, facts, buttons: actions.map(actionButton) }));
  content.replaceChildren(
    ...(notice ? [element('div', { class: 'notice' }, icon(icons.information), paragraph(notice))] : []),
    verdictCard(verdict),
    ...sections.map(drawSection),
  );
  problem.element.hidden = true;
  news.textContent = verdict.sentence;
}

function actionButton({ id, ...rest }: ReportAction): HTMLElement {
  return button({ ...rest, onClick: () => host.post('act', { id }) });
}

function drawSection(view: ReportSection): HTMLElement {
  const { title, isFolded, text: words, bars, seats, steps, findings, items, timeline, treemap, table } = view;
  const { commands = [] } = view;
  const parts = [
    ...(words ? [paragraph(words)] : []),
    ...(bars ? [element('div', { class: 'meters' }, ...bars.flatMap(drawBar))] : []),
    ...(seats ? [element('div', { class: 'seats-rows' }, ...seats.flatMap(drawSeats))] : []),
    ...(steps ? [element('ol', { class: 'steps' }, ...steps.map(drawStep))] : []),
    ...(findings ? [findingList(findings.map(drawFinding))] : []),
    ...(items ? [drawItems(items)] : []),
    ...(timeline ? [drawTimeline(timeline, (from, to) => host.post('select', { from, to }))] : []),
    ...(treemap ? [new Treemap(treemap, id => host.post('act', { id })).element] : []),
    ...(table ? [drawTable(table, title)] : []),
    ...commandLines(commands, copy),
  ];
  if (!isFolded) {
    return section(title, ...parts);
  }
  const made = folded(title, ...parts);
  made.open = unfolded.has(title);
  made.addEventListener('toggle', () => {
    if (made.open) {
      unfolded.add(title);
    } else {
      unfolded.delete(title);
    }
    page.keep([...unfolded]);
  });
  return made;
}

function drawBar({ name, detail, parts }: ReportBar): readonly HTMLElement[] {
  const pieces = parts.map(({ look, share }) => {
    const piece = element('div', { class: `meter-part ${look}` });
    piece.style.width = `${share * 100}%`;
    return piece;
  });
  return [
    element('div', { class: 'meter-name' }, ...proseNodes(name)),
    element('div', { class: 'meter', attributes: { 'aria-hidden': 'true' } }, ...pieces),
    element('div', { class: 'meter-detail', text: detail }),
  ];
}

const seatLooks = {
  voter: { icon: icons.check, name: l10n.t('votes') },
  learner: { icon: icons.learner, name: l10n.t('learner, no vote') },
  starting: { icon: icons.unknown, name: l10n.t('not started yet') },
  absent: { icon: icons.close, name: l10n.t('does not answer') },
} as const;

function drawSeats({ name, detail, seats }: ReportSeats): readonly HTMLElement[] {
  const drawn = seats.map(seat =>
    element(
      'li',
      { class: `seat ${seat.look}`, title: `${seat.name}: ${seatLooks[seat.look].name}` },
      icon(seatLooks[seat.look].icon),
      element('span', { class: 'seat-name', text: seat.name }),
      element('span', { class: 'announcement', text: `: ${seatLooks[seat.look].name}` }),
    ),
  );
  return [
    element('div', { class: 'meter-name', text: name }),
    element(
      'div',
      {},
      element('ul', { class: 'seats' }, ...drawn),
      element('div', { class: 'meter-detail', text: detail }),
    ),
  ];
}

const stepStates = {
  planned: { icon: icons.follower, name: l10n.t('Planned') },
  running: { icon: icons.running, name: l10n.t('Running') },
  done: { icon: icons.good, name: l10n.t('Done') },
  failed: { icon: icons.bad, name: l10n.t('Failed') },
} as const;

function drawStep({ state, title, detail }: ReportStep): HTMLElement {
  return element(
    'li',
    { class: `step ${state}`, ...(state === 'running' && { attributes: { 'aria-current': 'step' } }) },
    icon(stepStates[state].icon),
    element(
      'div',
      {},
      element('span', { class: 'announcement', text: `${stepStates[state].name}: ` }),
      ...proseNodes(title),
      element('div', { class: 'step-detail' }, ...proseNodes(detail)),
    ),
  );
}

function drawFinding({ level, title, items, paragraphs, commands, action, nextAction }: ReportFinding): HTMLElement {
  return findingCard({
    level,
    title,
    content: [
      ...(items.length === 0 ? [] : [drawItems(items)]),
      ...paragraphs.map(({ label, text }) =>
        paragraph(label === undefined ? text : [{ strong: `${label}:` }, ' ', ...text]),
      ),
    ],
    commands,
    copy,
    buttons: [action, nextAction].flatMap(each => (each ? [actionButton(each)] : [])),
  });
}

function drawItems(items: readonly Prose[]): HTMLElement {
  return element('ul', { class: 'items' }, ...items.map(item => element('li', {}, ...proseNodes(item))));
}

/** Returns a table that scrolls if it is too wide. The keyboard has to reach it for that. */
function drawTable({ head, rows, numbers = [], rowActions = [] }: ReportTable, title: string): HTMLElement {
  const cell = (name: 'th' | 'td', scope: 'row' | 'col' | undefined) => (prose: Prose, column: number) =>
    element(
      name,
      { attributes: { scope, class: numbers.includes(column) ? 'number' : undefined } },
      ...proseNodes(prose),
    );
  const body = rows.map(([name = [], ...values], row) =>
    element(
      'tr',
      {},
      cell('th', 'row')(name, 0),
      ...values.map((value, index) => cell('td', undefined)(value, index + 1)),
      ...rowActions.slice(row, row + 1).map(({ id, label }) => {
        const open = iconButton({ label, icon: icon(icons.more), onClick: () => host.post('act', { id }) });
        return element('td', {}, open);
      }),
    ),
  );
  return element(
    'div',
    { class: 'figures', role: 'region', attributes: { tabindex: 0, 'aria-label': title } },
    element(
      'table',
      {},
      ...(head
        ? [
            element(
              'thead',
              {},
              element('tr', {}, ...head.map(cell('th', 'col')), ...(rowActions.length > 0 ? [element('td')] : [])),
            ),
          ]
        : []),
      element('tbody', {}, ...body),
    ),
  );
}

function paragraph(prose: Prose): HTMLElement {
  return element('p', {}, ...proseNodes(prose));
}
