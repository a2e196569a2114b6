import type { NoteView } from '#report/membersView';
import type { Level } from '#report/verdict';
import { element } from '../ui/element';
import { levelMark } from '../ui/levelNames';

/** Sentences, each with an icon. They are only redrawn if they changed, so that selected text stays selected. */
export class Notes {
  readonly element = element('ul', { class: 'notes', hidden: true });
  private shown = '';

  show(notes: readonly NoteView[]): void {
    const next = JSON.stringify(notes);
    if (next === this.shown) {
      return;
    }
    this.shown = next;
    this.element.hidden = notes.length === 0;
    this.element.replaceChildren(
      ...notes.map(({ level, text }) =>
        element('li', { class: `note ${level}` }, ...levelMark(level), element('span', { text })),
      ),
    );
  }
}

/**
 * Returns the mark before a figure that requires attention: an icon, and a word for screen readers. Other figures have
 * none.
 */
export function concernMark(level: Level | undefined): readonly Element[] {
  return level === 'bad' || level === 'warning' ? levelMark(level) : [];
}
