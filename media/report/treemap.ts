import { presentItems } from '#core/base/collections';
import type { Button } from '#report/buttons';
import { quantityText, shareText } from '#report/quantityText';
import type { ReportArea, ReportTreemap } from '#report/reportView';
import { button, iconButton, setPressed } from '../ui/controls';
import { element } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n, language } from '../ui/l10n';
import { TreemapPicture } from './treemapPicture';

/** The number of rows until the user asks for all, so that what follows the table is in reach. */
const firstRows = 10;

/**
 * A picture of areas within areas, with a table of what the current one has. The picture is for the pointer; everything
 * can be done in the table too, which screen readers and the keyboard use.
 */
export class Treemap {
  readonly element: HTMLElement;
  private readonly picture: TreemapPicture;
  private readonly hint = element('div', { class: 'treemap-hint', attributes: { 'aria-hidden': 'true' } });
  private readonly path = element('nav', { class: 'treemap-path', attributes: { 'aria-label': l10n.t('Position') } });
  private readonly table = element('tbody');
  private readonly more = element('div', { class: 'actions' });
  private readonly measures: readonly HTMLElement[];
  /** From the whole to the current area. */
  private trail: readonly ReportArea<Button>[];
  private measure = 0;
  private showsAll = false;

  constructor(
    private readonly map: ReportTreemap<Button>,
    private readonly act: (id: string) => void,
  ) {
    this.trail = firstTrail(map.root);
    this.picture = new TreemapPicture({
      sizeOf: area => this.valueOf(area),
      textOf: area => this.text(area),
      onPoint: path => this.describe(path),
      onOpen: path => this.open(path),
      onMenu: area => this.offer(area),
    });
    this.measures = map.measures.map(({ name }, index) =>
      element('button', { class: 'treemap-measure', text: name, on: { click: () => this.choose(index) } }),
    );
    const choices = element('div', { role: 'group', attributes: { 'aria-label': l10n.t('Compare by') } });
    choices.append(...this.measures);
    const bar = element('div', { class: 'treemap-bar' }, this.path, choices);
    this.element = element(
      'div',
      { class: 'treemap' },
      bar,
      this.picture.element,
      this.hint,
      this.tableFrame(),
      this.more,
    );
    this.element.addEventListener('keydown', ({ key }) => {
      if (key === 'Backspace' && this.trail.length > 1) {
        this.enter(this.trail.slice(0, -1));
      }
    });
    this.show();
  }

  private get current(): ReportArea<Button> {
    return this.trail.at(-1) ?? this.map.root;
  }

  private tableFrame(): HTMLElement {
    const head = (text: string, isNumber = true) =>
      element('th', { text, attributes: { scope: 'col', class: isNumber ? 'number' : undefined } });
    const heads = [
      head(l10n.t('Name'), false),
      ...this.map.measures.map(({ name }) => head(name)),
      head(l10n.t('Share')),
      element('td'),
    ];
    return element(
      'div',
      { class: 'figures', role: 'region', attributes: { tabindex: 0, 'aria-label': l10n.t('Parts') } },
      element('table', {}, element('thead', {}, element('tr', {}, ...heads)), this.table),
    );
  }

  private choose(measure: number): void {
    this.measure = measure;
    this.show();
  }

  /** Shows the parts of an area, or the menu of one that has none. */
  private open(path: readonly ReportArea<Button>[]): void {
    const area = path.at(-1);
    if (area?.parts?.length) {
      this.enter([...this.trail, ...path]);
    } else if (area) {
      this.offer(area);
    }
  }

  private enter(trail: readonly ReportArea<Button>[]): void {
    const hadFocus = this.element.contains(document.activeElement);
    this.trail = trail;
    this.showsAll = false;
    this.show();
    if (hadFocus) {
      // What had the focus is gone.
      (this.table.querySelector('button') ?? this.path.querySelector('button'))?.focus();
    }
  }

  private offer({ action }: ReportArea<Button>): void {
    if (action !== undefined) {
      this.act(action.id);
    }
  }

  private show(): void {
    for (const [index, choice] of this.measures.entries()) {
      setPressed(choice, index === this.measure);
    }
    this.path.replaceChildren(
      ...this.trail.map((area, index) =>
        index === this.trail.length - 1
          ? element('span', { text: area.name, attributes: { 'aria-current': 'true' } })
          : element('button', { text: area.name, on: { click: () => this.enter(this.trail.slice(0, index + 1)) } }),
      ),
    );
    const parts = (this.current.parts ?? []).toSorted((a, b) => this.valueOf(b) - this.valueOf(a));
    const listed = this.showsAll ? parts : parts.slice(0, firstRows);
    this.table.replaceChildren(...listed.map(part => this.row(part)));
    const showAll = { label: l10n.t('Show All {0}', parts.length), onClick: () => this.showAll() };
    this.more.replaceChildren(...presentItems([listed.length < parts.length && button(showAll)]));
    this.describe([]);
    this.picture.show(this.current);
  }

  private showAll(): void {
    this.showsAll = true;
    this.show();
    // The button is gone, so the focus continues with the first new row.
    const first = this.table.rows[firstRows];
    first?.setAttribute('tabindex', '-1');
    first?.focus();
  }

  private describe(path: readonly ReportArea<Button>[]): void {
    const area = path.at(-1);
    const names = path.map(({ name }) => name).join(' › ');
    const help = presentItems([
      l10n.t('Click an area to see what is in it. Right-click it for its menu.'),
      this.current.parts?.some(({ hasGrown }) => hasGrown) && l10n.t('Areas with a stronger color have grown.'),
    ]);
    this.hint.textContent = area ? `${names} · ${this.text(area)} · ${this.share(area)}` : help.join(' ');
  }

  private row(part: ReportArea<Button>): HTMLElement {
    const name = part.parts?.length
      ? element('button', { class: 'link', text: part.name, on: { click: () => this.enter([...this.trail, part]) } })
      : part.name;
    const numbers = this.map.measures.map((_, index) => this.text(part, index));
    const more = { label: l10n.t('Actions for {0}', part.name), icon: icons.more, onClick: () => this.offer(part) };
    return element(
      'tr',
      {},
      element('th', { attributes: { scope: 'row' } }, name),
      ...[...numbers, this.share(part)].map(text => element('td', { class: 'number', text })),
      element('td', {}, part.action !== undefined && iconButton(more)),
    );
  }

  private valueOf({ values }: ReportArea<Button>): number {
    return values[this.measure] ?? 0;
  }

  private text({ values }: ReportArea<Button>, measure = this.measure): string {
    return quantityText(values[measure] ?? 0, this.map.measures[measure]?.unit ?? 'count', language);
  }

  private share(part: ReportArea<Button>): string {
    const whole = this.valueOf(this.current);
    return whole === 0 ? '' : shareText(this.valueOf(part) / whole, language);
  }
}

/**
 * The share from which a part is shown instead of its parent at first: `/registry` has nearly all keys of Kubernetes.
 */
const nearlyAll = 0.9;

function firstTrail(root: ReportArea<Button>): readonly ReportArea<Button>[] {
  const trail = [root];
  for (let area: ReportArea<Button> | undefined = root; area; ) {
    const { parts = [], values }: ReportArea<Button> = area;
    area = parts.find(part => part.parts && (part.values[0] ?? 0) >= (values[0] ?? 0) * nearlyAll);
    if (area) {
      trail.push(area);
    }
  }
  return trail;
}
