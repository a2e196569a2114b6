import { type FillView, type PutDraft, type PutNote, type PutResult, putDraft } from '#protocol/watch';
import { type ButtonOptions, button, failureText } from '../ui/controls';
import { element, setText } from '../ui/element';
import { l10n } from '../ui/l10n';
import { isMac } from '../ui/platform';

export interface PutFormActions {
  /** Reads the current state of the key of a row. Returns nothing if the row no longer exists. */
  readonly read: (row: number, signal: AbortSignal) => Promise<{ readonly fill?: FillView }>;
  readonly put: (draft: PutDraft) => Promise<PutResult>;
  /** Hands the text to the extension, because a page is discarded while its tab is hidden. */
  readonly keep: (draft: PutDraft) => void;
  readonly open: (row: number) => void;
  readonly undo: () => void;
  /** Called after a key was written. */
  readonly onWritten: () => void;
}

/** Milliseconds that a row must stay selected before its key is read, so that a held arrow key reads nothing. */
const selectionPause = 60;

/** The fields and the button that write one key, and a line with the result. */
export class PutForm {
  readonly element: HTMLElement;
  private readonly key = element('input', { class: 'put-key', attributes: fieldAttributes(l10n.t('Key')) });
  private readonly value = element('textarea', { class: 'put-value', attributes: fieldAttributes(l10n.t('Value')) });
  private readonly ttl = element('input', { class: 'put-ttl', attributes: fieldAttributes(l10n.t('Time to live')) });
  private readonly note = element('span', { role: 'status' });
  private readonly offer = element('span');
  private base: number | undefined;
  /** The key as it was last typed or filled in. */
  private keptKey = '';
  private isEdited = false;
  private isWriting = false;
  private reading: AbortController | undefined;

  constructor(private readonly actions: PutFormActions) {
    const put = button({ label: l10n.t('Put'), isPrimary: true, onClick: () => void this.put() });
    put.title = l10n.t('Put (Ctrl+Enter)');
    this.ttl.title = l10n.t('Has etcd delete the key after this time, such as 30s or 2h.');
    this.element = element(
      'section',
      {
        class: 'put-bar',
        hidden: true,
        attributes: { 'aria-label': l10n.t('Put a key') },
        on: { input: event => this.onInput(event), keydown: event => this.onKey(event) },
      },
      element('div', { class: 'put-fields' }, this.key, this.value, this.ttl, put),
      element('div', { class: 'put-note' }, this.note, this.offer),
    );
    this.showHint();
  }

  /** Replaces the content of all fields. */
  show({ key, value, ttl, base, isEdited }: PutDraft): void {
    this.key.value = key;
    this.keptKey = key;
    this.value.value = value;
    this.ttl.value = ttl;
    this.base = base;
    this.isEdited = isEdited;
  }

  focusValue(): void {
    this.value.focus();
  }

  /** Fills the bar with the key of the selected row. If that would discard what the user has typed, only offers it. */
  select(row: number | undefined): void {
    this.reading?.abort();
    if (row === undefined || this.element.hidden) {
      return;
    }
    if (this.isEdited) {
      this.offerToFill(row);
      return;
    }
    // The user can type before the key is read. That text must not go to the key that the bar has shown so far.
    this.show({ key: '', value: '', ttl: '', base: undefined, isEdited: false });
    this.keep();
    const reading = new AbortController();
    this.reading = reading;
    setTimeout(() => void this.fill(row, reading.signal), selectionPause);
  }

  private get draft(): PutDraft {
    const { key, value, ttl, base, isEdited } = this;
    return { key: key.value, value: value.value, ttl: ttl.value, base, isEdited };
  }

  private async fill(row: number, signal: AbortSignal): Promise<void> {
    try {
      const { fill } = await this.actions.read(row, signal);
      if (this.isEdited) {
        this.key.value ||= fill?.key ?? '';
        this.offerToFill(row);
      } else if (fill) {
        this.show({ ...fill, ttl: '', isEdited: false });
        this.keep();
        const open = { label: l10n.t('Open to the Side'), onClick: () => this.actions.open(row) };
        this.showNote(fill.note, fill.note.offer === 'open' ? open : undefined);
      }
    } catch (error) {
      if (!signal.aborted) {
        this.showFailure(error);
      }
    }
  }

  private offerToFill(row: number): void {
    // The user has turned to a different row, so the text replaces no value without a question.
    this.base = undefined;
    this.keep();
    const onClick = () => {
      this.isEdited = false;
      this.select(row);
      this.focusValue();
    };
    this.showNote({ text: l10n.t('Your text was kept.') }, { label: l10n.t('Replace with Selected Key'), onClick });
  }

  private async put(): Promise<void> {
    const { draft } = this;
    if (this.isWriting) {
      return;
    }
    if (!putDraft(draft)) {
      this.showNote({ text: l10n.t('Nothing was written: the text is too long.'), isProblem: true });
      return;
    }
    this.reading?.abort();
    this.isWriting = true;
    this.showNote({ text: l10n.t('Writing…') });
    try {
      this.showResult(draft, await this.actions.put(draft));
    } catch (error) {
      this.showFailure(error);
    } finally {
      this.isWriting = false;
    }
  }

  private showResult(sent: PutDraft, { base, note }: PutResult): void {
    if (base !== undefined) {
      const { key, value, ttl } = this.draft;
      this.base = base;
      // The user can have typed more during the write.
      this.isEdited &&= key !== sent.key || value !== sent.value || ttl !== sent.ttl;
      this.keep();
      this.actions.onWritten();
    }
    const onClick = () => {
      this.actions.undo();
      if (!this.isEdited) {
        // The key no longer has this value.
        this.show({ ...this.draft, value: '', base: undefined });
        this.keep();
      }
      this.showHint();
      this.focusValue();
    };
    const unwritten = {
      text: `${l10n.t('What you typed during the put is not written yet.')} ${note.text}`,
      isProblem: true,
    };
    this.showNote(
      base !== undefined && this.isEdited ? unwritten : note,
      note.offer === 'undo' ? { label: l10n.t('Undo'), onClick } : undefined,
    );
  }

  private onInput(event: Event): void {
    // A page has one history for all its fields. It does not know what was filled in, and would mix that with an
    // earlier key.
    if (event instanceof InputEvent && event.inputType.startsWith('history') && event.target === this.key) {
      this.key.value = this.keptKey;
      return;
    }
    this.isEdited = [this.key, this.value, this.ttl].some(({ value }) => value !== '');
    this.keep();
  }

  private onKey(event: KeyboardEvent): void {
    const action = event.isComposing ? undefined : this.findShortcut(event);
    if (action) {
      event.preventDefault();
      // Otherwise, VS Code also runs its own key binding.
      event.stopPropagation();
      action();
    }
  }

  private findShortcut({ key, target, ctrlKey, metaKey, altKey, shiftKey }: KeyboardEvent): (() => void) | undefined {
    if (altKey || shiftKey) {
      return undefined;
    }
    if (key === 'Enter' && (ctrlKey || metaKey)) {
      return () => void this.put();
    }
    if (key === 'Enter' && target === this.key) {
      return () => this.focusValue();
    }
    // VS Code selects all with a delay. That would also select the next typed character, which is then overwritten.
    const field = [this.key, this.value, this.ttl].find(each => each === target);
    const isSelectAll = key.toLowerCase() === 'a' && (isMac ? metaKey : ctrlKey);
    return field && isSelectAll ? () => field.select() : undefined;
  }

  private keep(): void {
    const { draft } = this;
    this.keptKey = draft.key;
    if (putDraft(draft)) {
      this.actions.keep(draft);
    }
  }

  private showHint(): void {
    this.showNote({ text: l10n.t('Ctrl+Enter puts. Select an event and press F2 to edit its key.') });
  }

  private showFailure(error: unknown): void {
    this.showNote({ text: failureText(error), isProblem: true });
  }

  private showNote({ text, isProblem = false }: PutNote, offer?: ButtonOptions): void {
    setText(this.note, text);
    this.note.className = isProblem ? 'problem' : 'muted';
    this.offer.replaceChildren(offer ? button(offer) : '');
  }
}

function fieldAttributes(label: string) {
  return { 'aria-label': label, placeholder: label, spellcheck: false, autocomplete: 'off' };
}
