import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { hasCode } from '../../core/base/errors';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { errorSentence } from '../../report/errors/errorSentences';
import { textLanguage } from '../../report/numberText';
import { againAction } from '../../report/reportActions';
import type { ReportView } from '../../report/reportView';
import { dateTimeText } from '../../report/timeText';
import type { PanelName } from '../ids';
import type { ConnectionTarget } from '../keys/keyTarget';
import type { Services } from '../services';
import { type ReportTab, ReportTabs } from './reportTabs';

export interface ResultTabsOptions {
  readonly panel: PanelName;
  /** The name of one of VS Code's icons that scripts/build.mjs writes for tabs. */
  readonly icon: string;
  /** The title of the report. */
  readonly title: string;
  readonly tabTitle: (name: string) => string;
}

/** A tab that has its result. */
export type ResultTab<T> = ReportTab<T> & { readonly content: T };

/** The results of a command, one tab per connection. After the window has reloaded, a tab offers to run the command again. */
export abstract class ResultTabs<T> implements Disposable {
  protected readonly disposables = new DisposableStore();
  private readonly tabs: ReportTabs<T>;
  /** Why a result could not be replaced with a new one, by connection. */
  private readonly failures = new Map<string, string>();

  protected constructor(
    protected readonly services: Services,
    private readonly options: ResultTabsOptions,
  ) {
    const { panel, icon, tabTitle } = options;
    this.tabs = this.disposables.add(
      new ReportTabs<T>(services, {
        panel,
        icon,
        title: tabTitle,
        view: tab => (hasResult(tab) ? this.datedView(tab) : this.lostView(tab.name)),
        act: async (action, tab) => {
          if (action === againAction) {
            await this.repeat(tab);
          } else if (hasResult(tab)) {
            this.change(tab, await this.act(action, tab));
          }
        },
        select: (selected, tab) => hasResult(tab) && this.change(tab, this.select(selected, tab.content)),
      }),
    );
  }

  protected abstract viewOf(content: T, name: string): ReportView;

  /** Runs the command again, for {@link againAction}. */
  protected abstract again(target: ConnectionTarget): Promise<unknown>;

  /** Runs any other action of the report. Returns the new result if it has changed. */
  protected abstract act(action: string, tab: ResultTab<T>): Promise<T | undefined>;

  /** Returns the result after the user has selected periods of a timeline, by the indexes of the first and the last one. */
  protected select(_selected: readonly [from: number, to: number], _content: T): T | undefined {
    return undefined;
  }

  /** The connection whose result the user is looking at, which a command from the palette is about. */
  protected get activeTarget(): ConnectionTarget | undefined {
    return this.tabs.activeTarget;
  }

  /** Shows a result in the tab of its connection. Returns what the tab shows. */
  protected showResult({ id, name }: ConnectionConfiguration, content: T): ReportView {
    this.failures.delete(id);
    this.tabs.show({ connectionId: id, name, takenAt: Date.now(), content });
    return this.viewOf(content, name);
  }

  protected close(connectionId: string): void {
    this.tabs.close(connectionId);
  }

  /** Restores a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    return this.tabs.restore(tab, kept);
  }

  dispose(): void {
    this.disposables.dispose();
  }

  /** Runs the command again. If that fails, the tab must not look current. */
  private async repeat({ connectionId }: ReportTab<T>): Promise<void> {
    try {
      await this.again({ connectionId });
    } catch (error) {
      if (!hasCode(error, 'cancelled')) {
        this.failures.set(connectionId, errorSentence(error, this.services.connections));
        this.tabs.update(connectionId);
      }
      throw error;
    }
  }

  private datedView({ connectionId, name, takenAt, content }: ResultTab<T>): ReportView {
    const view = this.viewOf(content, name);
    const reason = this.failures.get(connectionId);
    const time = dateTimeText(takenAt, textLanguage);
    return reason === undefined
      ? view
      : {
          ...view,
          notice: [l10n.t('This result is from {time}. A new attempt failed: {reason}', { time, reason })],
        };
  }

  private change(tab: ResultTab<T>, content: T | undefined): void {
    if (content !== undefined) {
      this.tabs.change({ ...tab, content });
    }
  }

  private lostView(name: string): ReportView {
    return {
      title: this.options.title,
      facts: [name],
      verdict: {
        level: 'information',
        sentence: l10n.t('The result was not kept when the window reloaded.'),
        detail: l10n.t('Run it again to see it.'),
      },
      sections: [],
      actions: [{ id: againAction, label: l10n.t('Run Again'), isPrimary: true }],
    };
  }
}

function hasResult<T>(tab: ReportTab<T>): tab is ResultTab<T> {
  return tab.content !== undefined;
}
