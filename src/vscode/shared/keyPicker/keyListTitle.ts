import * as l10n from '@vscode/l10n';
import type { Disposable } from '#core/base/disposable';
import { durationText } from '#report/messageText';

/** Milliseconds. Less is no older than the answer of a distant cluster. */
const minAge = 2000;

export interface KeyListState {
  /** When the listed keys were read, in milliseconds since 1970, if they are kept ones. */
  readonly readAt?: number | undefined;
  /** The progress, or why the keys cannot be read. A row for that can be far out of sight. */
  readonly note?: string | undefined;
}

/** The title of a quick pick of keys. It says how old they are, and keeps counting. */
export class KeyListTitle implements Disposable {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly pick: { title: string | undefined }) {}

  show(title: string, { readAt, note }: KeyListState = {}): void {
    const update = () => {
      const age = readAt === undefined ? 0 : Date.now() - readAt;
      const ageText = age < minAge ? undefined : l10n.t('as read {0} ago', durationText(age));
      const text = [title, ageText, note].filter(part => part !== undefined).join(' · ');
      if (text !== this.pick.title) {
        this.pick.title = text;
      }
    };
    update();
    clearInterval(this.timer);
    this.timer = readAt === undefined ? undefined : setInterval(update, 1000);
  }

  dispose(): void {
    clearInterval(this.timer);
  }
}
