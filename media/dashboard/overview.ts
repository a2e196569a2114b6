import type { QuorumView, SeatView, TileView } from '#report/membersView';
import { button } from '../ui/controls';
import { element, icon, setAttributes, setText } from '../ui/element';
import { icons } from '../ui/icons';
import { l10n } from '../ui/l10n';
import { levelMark } from '../ui/levelNames';
import { headline } from '../ui/reportParts';
import { concernMark, Notes } from './notes';

type Remedy = NonNullable<QuorumView['remedy']>;

/** The number of voting members and the quorum: as a sentence, and, of several members, as a row of seats. */
export class Quorum {
  readonly element: HTMLElement;
  private readonly mark = element('div', { class: 'quorum-mark' });
  private readonly sentence = element('p', { class: 'verdict-sentence' });
  private readonly detail = element('p', { class: 'verdict-detail' });
  private readonly picture = element('div', { class: 'quorum-picture', role: 'img' });
  private readonly notes = new Notes();
  private readonly actions: HTMLElement;
  private readonly remedies: Readonly<Record<Remedy, HTMLElement>>;
  private shown = '';

  constructor(run: (remedy: Remedy) => void) {
    this.remedies = {
      diagnose: button({ label: l10n.t('Diagnose'), isPrimary: true, onClick: () => run('diagnose') }),
      freeSpace: button({ label: l10n.t('Free Space…'), isPrimary: true, onClick: () => run('freeSpace') }),
      moveLeader: button({ label: l10n.t('Move Leader…'), onClick: () => run('moveLeader') }),
    };
    this.actions = element('div', { class: 'actions' }, ...Object.values(this.remedies));
    this.element = element(
      'section',
      { class: 'quorum', hidden: true, attributes: { 'aria-label': l10n.t('Quorum') } },
      this.mark,
      element('div', { class: 'quorum-words' }, this.sentence, this.detail, this.actions, this.notes.element),
      this.picture,
    );
  }

  show(quorum: QuorumView | undefined): void {
    const next = JSON.stringify(quorum);
    if (next === this.shown) {
      return;
    }
    this.shown = next;
    this.element.hidden = quorum === undefined;
    if (!quorum) {
      return;
    }
    const { level, sentence, detail, notes, remedy } = quorum;
    this.actions.hidden = remedy === undefined;
    for (const [name, made] of Object.entries(this.remedies)) {
      made.hidden = name !== remedy;
    }
    this.element.className = `verdict quorum ${level}`;
    setAttributes(this.element, { 'data-level': level });
    this.mark.replaceChildren(...levelMark(level));
    setText(this.sentence, headline(sentence));
    setText(this.detail, detail);
    this.drawPicture(quorum);
    this.notes.show(notes);
  }

  private drawPicture({ voters, learners, needed, sentence }: QuorumView): void {
    // A picture of one member says nothing that the sentence does not.
    this.picture.hidden = voters.length + learners.length <= 1;
    const states = [...voters, ...learners].map(({ name, stateText }) => `${name}: ${stateText}`);
    setAttributes(this.picture, { 'aria-label': [sentence, ...states].join(' ') });
    const hasQuorum = voters.filter(({ isUp }) => isUp).length >= needed;
    const bracket = hasQuorum
      ? element('div', { class: 'bracket', text: l10n.t('quorum: {0}', needed) })
      : element('div', { class: 'bracket plain', text: l10n.t('a quorum needs {0}', needed) });
    if (hasQuorum) {
      bracket.style.gridColumn = `1 / span ${Math.max(1, needed)}`;
    }
    const noVote = element('div', { class: 'bracket plain', text: l10n.t('no vote') });
    const aside = learners.length > 0 ? [drawSeats('seats learners', learners, noVote)] : [];
    this.picture.replaceChildren(drawSeats('seats', voters, bracket), ...aside);
  }
}

function drawSeats(look: string, seats: readonly SeatView[], bracket: HTMLElement): HTMLElement {
  const made = element('div', { class: look }, ...seats.map(drawSeat), bracket);
  made.style.setProperty('--seats', String(seats.length));
  return made;
}

/** The icons of reachable members. */
const seatIcons = {
  leader: 'leader',
  follower: 'check',
  learner: 'learner',
  unstarted: 'unknown',
  unknown: 'check',
} as const;

function drawSeat(seat: SeatView): HTMLElement {
  const { name, role, stateText } = seat;
  const state = classifySeat(seat);
  const picture = { up: icons[seatIcons[role]], blocked: icons.warning, down: icons.close }[state];
  return element(
    'div',
    { class: `seat ${state} ${role}`, title: `${name}: ${stateText}` },
    element('div', { class: 'seat-disc' }, icon(picture)),
    element('div', { class: 'seat-name ellipsis', text: name }),
    element('div', { class: 'seat-state muted', text: stateText }),
  );
}

function classifySeat({ isUp, isReachable }: SeatView): 'up' | 'blocked' | 'down' {
  if (isUp) {
    return 'up';
  }
  return isReachable ? 'blocked' : 'down';
}

/** The most important figures at a glance. */
export class Tiles {
  readonly element = element('dl', { class: 'tiles' });
  private tiles: readonly Tile[] = [];

  show(tiles: readonly TileView[]): void {
    if (tiles.length !== this.tiles.length) {
      this.element.hidden = tiles.length === 0;
      this.tiles = tiles.map(() => new Tile());
      this.element.replaceChildren(...this.tiles.map(tile => tile.element));
    }
    for (const [index, tile] of tiles.entries()) {
      this.tiles[index]?.show(tile);
    }
  }
}

class Tile {
  private readonly label = element('dt', { class: 'tile-label muted' });
  private readonly mark = element('span', { class: 'tile-mark' });
  private readonly text = element('span', { class: 'tile-text ellipsis' });
  private readonly value = element('dd', { class: 'tile-value' }, this.mark, this.text);
  private readonly detail = element('dd', { class: 'tile-detail muted' });
  private level: TileView['level'] | 'none' = 'none';
  readonly element = element('div', {}, this.label, this.value, this.detail);

  show({ label, value, detail, level }: TileView): void {
    setText(this.label, label);
    setTextAndTitle(this.text, value);
    setTextAndTitle(this.detail, detail);
    if (level !== this.level) {
      this.level = level;
      this.element.className = `card tile ${level ?? ''}`.trim();
      this.mark.replaceChildren(...concernMark(level));
    }
  }
}

/** The tooltip repeats the text, because it may be cut off on screen. */
function setTextAndTitle(made: HTMLElement, text: string): void {
  if (made.textContent !== text) {
    made.textContent = text;
    made.title = text;
  }
}
