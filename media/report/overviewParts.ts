/** The parts of the Overview. Their styles are in overview.css. */
import type { Button } from '#report/buttons';
import type { ReportAction, ReportLine, ReportTile } from '#report/reportView';
import { element, icon, keepChildren } from '../ui/element';
import { icons } from '../ui/icons';
import { levelNames } from '../ui/levelNames';
import { headline } from '../ui/reportParts';

type Act = (id: string) => void;

export function plainButton(look: string, { id, label }: ReportAction<Button>, act: Act): HTMLElement {
  return element('button', { class: look, text: label, on: { click: () => act(id) } });
}

/** Returns the line above the verdict, with the field for a search. */
export function drawScope(finder: ReportAction<Button>, act: Act): HTMLElement {
  return element('div', { class: 'scope' }, drawFinder(finder, act));
}

function drawFinder({ id, label }: ReportAction<Button>, act: Act): HTMLElement {
  const options = { class: 'finder', on: { click: () => act(id) } };
  return element('button', options, icon(icons.search), element('span', { class: 'ellipsis', text: label }));
}

export function drawTasks(tasks: readonly ReportAction<Button>[], act: Act): HTMLElement {
  return element(
    'div',
    { class: 'chips' },
    ...tasks.map(task => plainButton(task.isLink ? 'link' : 'chip', task, act)),
  );
}

export function drawLines(lines: readonly ReportLine<Button>[], act: Act): HTMLElement {
  const rows = lines.map(({ text, detail, action }) =>
    element(
      'li',
      {},
      element('span', { class: 'line-text ellipsis', text, title: text }),
      element('span', { class: 'line-detail', text: detail }),
      action && plainButton('link', action, act),
    ),
  );
  return element('ul', { class: 'lines' }, ...rows);
}

function meter(share: number): HTMLElement {
  const fill = element('span');
  fill.style.width = `${Math.min(1, share) * 100}%`;
  return element('span', { class: 'gauge', attributes: { 'aria-hidden': 'true' } }, fill);
}

/** Remembers the elements of one drawing for the next. */
export class DrawnParts {
  private before = new Map<string, HTMLElement>();
  private now = new Map<string, HTMLElement>();

  /** Returns the element that showed the same data last time, or a new one. */
  of(data: unknown, draw: () => HTMLElement): HTMLElement {
    const key = JSON.stringify(data);
    const made = (!this.now.has(key) && this.before.get(key)) || draw();
    this.now.set(key, made);
    return made;
  }

  /** Forgets what the last drawing did not use. */
  finish(): void {
    this.before = this.now;
    this.now = new Map();
  }
}

/** Returns the tiles. Their figures change every few seconds, while their buttons stay. */
export function drawTiles(
  title: string,
  tiles: readonly ReportTile<Button>[],
  parts: DrawnParts,
  act: Act,
): HTMLElement {
  const grid = parts.of(['tiles', title], () => element('div', { class: 'glance' }));
  const drawn = tiles.map(({ actions, ...tile }) => {
    const made = parts.of(['tile', tile.title], () => element('section', { attributes: { 'aria-label': tile.title } }));
    made.className = `glance-tile ${tile.level}${tile.isDimmed ? ' dimmed' : ''}`;
    keepChildren(made, [
      parts.of(['content', tile], () => tileContent(tile)),
      parts.of(['actions', tile.title, actions], () =>
        element('div', { class: 'glance-actions' }, ...actions.map(action => plainButton('link', action, act))),
      ),
    ]);
    return made;
  });
  keepChildren(grid, drawn);
  return grid;
}

function tileContent({
  title,
  level,
  age,
  figure,
  detail,
  share,
  dots = [],
}: Omit<ReportTile<Button>, 'actions'>): HTMLElement {
  const mark = drawLevelMark(level);
  return element(
    'div',
    {},
    element(
      'div',
      { class: 'glance-head' },
      element('h2', { text: title }),
      element('span', { class: 'glance-age', text: age }),
      ...mark,
    ),
    element(
      'p',
      { class: 'glance-figure' },
      element('span', { text: figure }),
      element('span', { class: 'glance-dots' }, ...dots.map(dot => element('span', { class: `glance-dot ${dot}` }))),
    ),
    element('p', { class: 'glance-detail', text: headline(detail) }),
    share !== undefined && meter(share),
  );
}

function drawLevelMark(level: ReportTile<Button>['level']): readonly Element[] {
  if (level === 'none') {
    return [];
  }
  if (level === 'unknown') {
    return [icon(icons.notChecked)];
  }
  return [icon(icons[level]), element('span', { class: 'announcement', text: levelNames[level] })];
}
