import { presentItems } from '#core/base/collections';
import { list, optional, record, type ShapeType, text } from '#core/base/shape';
import type { report } from '#protocol/report';
import type { Button } from '#report/buttons';
import type {
  AnyReport,
  Prose,
  ReportAction,
  ReportBar,
  ReportFinding,
  ReportList,
  ReportSeats,
  ReportSection,
  ReportStep,
  ReportTable,
} from '#report/reportView';
import { announcement, button, errorLine, iconButton, progressLine } from '../ui/controls';
import { element, icon, keepChildren, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { levelNames } from '../ui/levelNames';
import { openPage } from '../ui/page';
import {
  actionLine,
  commandLines,
  folded,
  heading,
  proseNodes,
  refreshButton,
  section,
  verdictCard,
} from '../ui/reportParts';
import { drawLanes } from './lanes';
import { drawList, type LongList, listLayout } from './longList';
import { DrawnParts, drawLines, drawScope, drawTasks, drawTiles, plainButton } from './overviewParts';
import { drawShares } from './shares';
import { drawStages } from './stages';
import { Treemap } from './treemap';

const pageState = record({
  unfolded: list(text(200), 50),
  ticked: optional(list(text(200), 50)),
  list: optional(listLayout),
});
const problem = errorLine();
const page = openPage<typeof report, ShapeType<typeof pageState>>({
  state: pageState,
  handlers: { view: show },
  onError: problem.show,
});
const { host } = page;
/** The titles of the sections that the user has unfolded. They stay open when the report changes. */
const unfolded = new Set(page.state?.unfolded);
/** The ids of the tasks that the user has ticked. */
const ticked = new Set(page.state?.ticked);
let layout = page.state?.list;
let longList: LongList | undefined;
let shownHeading = '';
const header = element('header', { class: 'heading' });
const content = element('div');
const externalChange = announcement();
document.getElementById('root')?.append(header, content, problem.element, externalChange);
host.post('ready');

const drawn = new DrawnParts();
const act = (id: string) => host.post('act', { id });
const copy = (text: string) => host.post('copy', { text });
const keep = () => page.keep({ unfolded: [...unfolded].slice(-50), ticked: [...ticked].slice(-50), list: layout });

function show(view: AnyReport): void {
  const { title, facts, takenAt, notice, progress, stages, verdict, verdictActions = [], sections, actions } = view;
  // While only the progress changes, a button keeps the focus, and a click on it is not lost.
  const headingNow = JSON.stringify([title, facts, takenAt, actions]);
  if (headingNow !== shownHeading) {
    shownHeading = headingNow;
    const buttons = actions.filter(({ isRefresh }) => !isRefresh).map(actionButton);
    const [refresh] = actions.filter(({ isRefresh }) => isRefresh).map(actionButton);
    header.replaceChildren(...heading({ title, facts, takenAt, buttons, refresh }));
  }
  const { finder } = view;
  keepChildren(
    content,
    presentItems([
      finder && drawn.of(finder, () => drawScope(finder, act)),
      stages && drawStages(stages),
      progress ? progressLine(title, progress) : drawVerdict(verdict, verdictActions),
      notice && element('div', { class: 'notice' }, icon(icons.information), paragraph(notice)),
      ...sections.map(keptSection),
    ]),
  );
  drawn.finish();
  problem.element.hidden = true;
  setText(externalChange, verdict.sentence);
}

function drawVerdict(verdict: AnyReport['verdict'], actions: readonly ReportAction<Button>[]): HTMLElement {
  return drawn.of([verdict, actions], () => verdictCard(verdict, actions.map(actionButton)));
}

/** Leaves a section in place if it has not changed. Not those with a state of their own, such as the rows of a list. */
function keptSection(view: ReportSection<Button>): HTMLElement {
  if (view.tiles) {
    return drawTiles(view.title, view.tiles, drawn, act);
  }
  if (view.list || view.treemap) {
    return drawSection(view);
  }
  return drawn.of(view, () => {
    const made = drawSection(view);
    made.classList.toggle('dimmed', view.isDimmed === true);
    return made;
  });
}

function actionButton(action: ReportAction<Button>): HTMLElement {
  const { id, isRefresh, isLink, ...rest } = action;
  if (isLink) {
    return plainButton('link', action, act);
  }
  const options = { ...rest, onClick: () => act(id) };
  return isRefresh ? refreshButton(options.label, options.onClick) : button(options);
}

function drawSection(view: ReportSection<Button>): HTMLElement {
  const { title, isFolded, text: words, bars, seats, steps, findings, items, treemap, table } = view;
  const { shares, list, commands = [] } = view;
  const parts = presentItems([
    words && paragraph(words),
    bars && element('div', { class: 'meters' }, ...bars.flatMap(drawBar)),
    ...(shares ? drawShares(shares, title) : []),
    seats && element('div', { class: 'seats-rows' }, ...seats.flatMap(drawSeats)),
    steps && element('ol', { class: 'steps' }, ...steps.map(drawStep)),
    findings &&
      element(
        'div',
        { class: 'findings' },
        ...findings.map(each => (view.isBrief && !each.isUrgent ? drawBriefFinding(each) : drawFinding(each))),
      ),
    view.tasks && drawTasks(view.tasks, act),
    view.lines && drawLines(view.lines, act),
    items && drawItems(items),
    view.lanes && drawLanes(view.lanes),
    treemap && new Treemap(treemap, act).element,
    table && drawTable(table, title),
    list && drawLongList(list, title),
    ...commandLines(commands, copy),
  ]);
  if (view.taskId !== undefined) {
    return asTask(section(title, ...parts), view.taskId, title);
  }
  if (!isFolded) {
    return section(title, ...parts);
  }
  return remembered(folded(title, ...parts), title);
}

/** Keeps something folded or unfolded when the report changes. */
function remembered(made: HTMLDetailsElement, title: string): HTMLElement {
  made.open = unfolded.has(title);
  made.addEventListener('toggle', () => {
    unfolded[made.open ? 'add' : 'delete'](title);
    keep();
  });
  return made;
}

/** Adds a box to tick to a section. */
function asTask(made: HTMLElement, id: string, title: string): HTMLElement {
  const box = element('input', { attributes: { type: 'checkbox', 'aria-label': l10n.t('Done: {0}', title) } });
  box.checked = ticked.has(id);
  box.addEventListener('change', () => {
    ticked[box.checked ? 'add' : 'delete'](id);
    keep();
  });
  made.classList.add('task');
  made.prepend(box);
  return made;
}

function drawLongList(view: ReportList<Button>, title: string): HTMLElement {
  longList = drawList(view, {
    title,
    layout,
    keep: changed => {
      layout = changed;
      keep();
    },
    load: (query, signal) => host.request('rows', query, signal),
    act: (id, row) => host.post('act', { id, row }),
    onError: problem.show,
  });
  return longList.element;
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
      element('span', { class: 'seat-name ellipsis', text: seat.name }),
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

function drawFinding(finding: ReportFinding<Button>): HTMLElement {
  const { level, title, items, paragraphs, commands, action, nextActions = [], listedState } = finding;
  const buttons = presentItems([
    ...[action, ...nextActions].flatMap(each => (each ? [actionButton(each)] : [])),
    listedState
      ? button({ label: l10n.t('Show in Table'), onClick: () => longList?.showOnly(listedState) })
      : undefined,
  ]);
  const words = element(
    'div',
    { class: 'finding-text' },
    element('h3', {}, element('span', { class: 'announcement', text: `${levelNames[level]}: ` }), title),
    items.length > 0 && drawItems(items, finding.itemActions),
    ...paragraphs.map(({ label, text }) =>
      paragraph(label === undefined ? text : [{ strong: `${label}:` }, ' ', ...text]),
    ),
    ...commandLines(commands, copy),
    ...actionLine(buttons),
  );
  return element('article', { class: `finding ${level}` }, icon(icons[level]), words);
}

/** Returns a finding that shows only its title until that is clicked. */
function drawBriefFinding(finding: ReportFinding<Button>): HTMLElement {
  const [mark = '', words] = drawFinding(finding).children;
  const summary = element('summary', {}, mark, words?.firstElementChild ?? '', icon(icons.unfold));
  // The figures in a title change with each check.
  const name = finding.title.replace(/[\d.,]+/g, '').slice(0, 200);
  return remembered(element('details', { class: `brief ${finding.level}` }, summary, words ?? ''), name);
}

function drawLink(action: ReportAction<Button>): HTMLElement {
  return plainButton('item-link', action, act);
}

function drawItems(items: readonly Prose[], actions: ReportFinding<Button>['itemActions'] = []): HTMLElement {
  const drawItem = (item: Prose, index: number) => {
    const action = actions[index];
    const link = action && drawLink(action);
    const nodes = link ? [link, ...proseNodes(item.slice(1))] : proseNodes(item);
    return element('li', {}, ...nodes);
  };
  return element('ul', { class: 'items' }, ...items.map(drawItem));
}

/** Returns a table that scrolls if it is too wide. The keyboard has to reach it for that. */
function drawTable(
  { head, rows, numbers = [], rowActions = [], rowLinks = [], rowButtons, actionText }: ReportTable<Button>,
  title: string,
): HTMLElement {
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
      rowLinks[row]
        ? element(
            'th',
            { attributes: { scope: 'row', class: numbers.includes(0) ? 'number' : undefined } },
            drawLink(rowLinks[row]),
          )
        : cell('th', 'row')(name, 0),
      ...values.map((value, index) => cell('td', undefined)(value, index + 1)),
      ...rowActions.slice(row, row + 1).map(action => {
        if (!action) {
          return element('td');
        }
        const { id, label } = action;
        const onClick = () => act(id);
        const open = actionText
          ? button({ label: actionText, onClick })
          : iconButton({ label, icon: icons.more, onClick });
        open.setAttribute('aria-label', label);
        return element('td', {}, open);
      }),
      rowButtons && drawRowButtons(rowButtons[row] ?? [], name),
    ),
  );
  const hasButtons = rowActions.length > 0 || rowButtons !== undefined;
  const headRow = head && element('tr', {}, ...head.map(cell('th', 'col')), hasButtons && element('td'));
  return element(
    'div',
    { class: 'figures', role: 'region', attributes: { tabindex: 0, 'aria-label': title } },
    element('table', {}, headRow && element('thead', {}, headRow), element('tbody', {}, ...body)),
  );
}

function drawRowButtons(actions: readonly ReportAction<Button>[], rowName: Prose): HTMLElement {
  const name = element('span', {}, ...proseNodes(rowName)).textContent;
  const links = actions.map(action => plainButton('link', action, act));
  return element(
    'td',
    {},
    element('div', { class: 'row-links', role: 'group', attributes: { 'aria-label': name } }, ...links),
  );
}

function paragraph(prose: Prose): HTMLElement {
  return element('p', {}, ...proseNodes(prose));
}
