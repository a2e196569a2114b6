/** The tab of a `LongChange`. It shows the plan, asks the question, follows the run, and shows the outcome. */

import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import type { ChangeOutcome } from '#capabilities/clusterChange';
import { type ChangeButton, type ChangeRun, isPlanTooOld } from '#capabilities/longChange';
import type { Disposable } from '#core/base/disposable';
import type { Button } from '#report/buttons';
import { shortened } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { showInformationMessage, showWarningMessage } from '../dialogs/dialogs';
import type { Services } from '../services';
import { isConnectionTarget } from '../targets/keyTarget';
import { type ConfirmedRun, confirmLongChange, type PlannedChange } from '../writes/confirmLongChange';
import type { PanelName } from './pageList';
import { type ReportKind, ReportTabs } from './reportTabs';

/** What distinguishes one kind of change from the others. The id of a tab is that of its connection, if it has one. */
export interface ChangeKind<Request, Progress, Own extends Button = never>
  extends Pick<ReportKind<unknown>, 'icon' | 'title'> {
  /** Runs the capability for what the user has entered. */
  readonly plan: (id: string, request: Request) => Promise<ChangePlan<Progress, Own>>;
  /**
   * Returns the request for Check Again, and for a plan that has become too old; undefined if there is nothing to plan.
   * @param last Undefined in a tab of an earlier window.
   */
  readonly requestAgain: (id: string, last: LastRequest<Request, Progress> | undefined) => Promise<Request | undefined>;
  /**
   * Asks the question of a button that only this kind has. Returns the new request; undefined if the user closes it.
   */
  readonly ask?: (button: Own, id: string, request: Request) => Promise<Request | undefined>;
  /** Returns the view for a tab of an earlier window. Only the tabs of connections are restored. */
  readonly forgottenView?: (name: string) => ReportView;
}

export interface ChangePlan<Progress, Own extends Button> extends PlannedChange<Progress, Own> {
  /** The name of what is changed, for the title of the tab. */
  readonly name: string;
  /** Closes what the change needs. Called once, when it can no longer be carried out. */
  readonly close?: () => Promise<void>;
}

export interface LastRequest<Request, Progress> {
  readonly request: Request;
  /** Undefined unless its plan was carried out. */
  readonly run: ChangeRun<Progress> | undefined;
}

interface ShownChange<Request, Progress, Own extends Button> extends ChangePlan<Progress, Own> {
  readonly id: string;
  readonly request: Request;
  run: ChangeRun<Progress> | undefined;
  isClosed?: boolean;
}

/** Shows the changes of one kind, and carries out at most one for each id. A run continues if its tab is closed. */
export class ChangeTabs<Request, Progress, Own extends Button = never> implements Disposable {
  private readonly tabs: ReportTabs<ShownChange<Request, Progress, Own>, ChangeButton | Own>;
  private readonly running = new Map<string, { readonly shown: ShownChange<Request, Progress, Own>; stop(): void }>();

  constructor(
    private readonly services: Services,
    panel: PanelName,
    private readonly kind: ChangeKind<Request, Progress, Own>,
  ) {
    this.tabs = new ReportTabs(services, panel, {
      icon: kind.icon,
      title: kind.title,
      lostView: kind.forgottenView,
      exported: { title: l10n.t('Export the Log'), suffix: panel },
      view: ({ content }) => content.change.view(content.run),
      run: async target => {
        const content = isConnectionTarget(target) ? await this.planAgain(target.connectionId) : undefined;
        return content && { configuration: content, content };
      },
      act: (button, { content }) => this.act(button, content),
      closed: ({ content }) => this.release(content),
    });
  }

  /** Shows the progress of the change that is being carried out. Returns false if there is none. */
  showRunning(id: string): boolean {
    const running = this.running.get(id);
    if (running) {
      this.show(running.shown);
    }
    return running !== undefined;
  }

  /** Shows the plan for a request. While a change is being carried out, shows its progress instead. */
  async plan(id: string, request: Request): Promise<void> {
    if (!this.showRunning(id)) {
      this.show(await this.makePlan(id, request));
    }
  }

  /** Takes over a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    return this.tabs.restore(tab, kept);
  }

  dispose(): void {
    for (const { stop } of this.running.values()) {
      stop();
    }
    this.tabs.dispose();
  }

  private show(shown: ShownChange<Request, Progress, Own>): void {
    this.tabs.show(shown, shown, shown.change.plannedAt);
  }

  /** Returns what the tab has to show next, and releases what it shows now. */
  private async makePlan(id: string, request: Request): Promise<ShownChange<Request, Progress, Own>> {
    const made = { ...(await this.kind.plan(id, request)), id, request, run: undefined };
    const running = this.running.get(id);
    if (running) {
      // It was started in the meantime, and its progress must stay visible.
      this.release(made);
      return running.shown;
    }
    this.release(this.tabs.contentOf(id));
    return made;
  }

  private async planAgain(id: string): Promise<ShownChange<Request, Progress, Own> | undefined> {
    const request = await this.kind.requestAgain(id, this.tabs.contentOf(id));
    return request === undefined ? undefined : this.makePlan(id, request);
  }

  private async act(button: ChangeButton | Own, shown: ShownChange<Request, Progress, Own>): Promise<void> {
    const { id } = shown;
    if (!isChangeButton(button)) {
      const request = await this.kind.ask?.(button, id, shown.request);
      if (request !== undefined) {
        await this.plan(id, request);
      }
    } else if (button.id === 'run') {
      await this.confirmAndRun(shown);
    } else {
      this.running.get(id)?.stop();
    }
  }

  private async confirmAndRun(shown: ShownChange<Request, Progress, Own>): Promise<void> {
    if (this.isReady(shown)) {
      const apply = await confirmLongChange(this.services, shown);
      // An answer can take long, so the plan is checked again. Nothing is awaited between this check and the run.
      if (apply && this.isReady(shown)) {
        await this.carryOut(shown, apply);
        return;
      }
    }
    if (this.isWaiting(shown) && isPlanTooOld(shown.change.plannedAt)) {
      await this.renew(shown);
    }
  }

  /** Returns false if a plan was replaced or closed, or if a different question has already started it. */
  private isWaiting(shown: ShownChange<Request, Progress, Own>): boolean {
    return !shown.isClosed && shown.run === undefined && !this.running.has(shown.id);
  }

  private isReady(shown: ShownChange<Request, Progress, Own>): boolean {
    return this.isWaiting(shown) && !isPlanTooOld(shown.change.plannedAt);
  }

  private async renew({ id }: ShownChange<Request, Progress, Own>): Promise<void> {
    await this.tabs.run({ connectionId: id });
    void showInformationMessage(
      l10n.t('The plan was older than 10 minutes, so it was made again. Check it before you carry it out.'),
    );
  }

  private async carryOut(shown: ShownChange<Request, Progress, Own>, apply: ConfirmedRun<Progress>): Promise<void> {
    const { id } = shown;
    const controller = new AbortController();
    const update = (changed: ChangeRun<Progress>) => {
      shown.run = { ...shown.run, ...changed };
      this.tabs.update(id);
    };
    const stop = () => {
      controller.abort();
      update({ isStopping: true });
    };
    this.running.set(id, { shown, stop });
    shown.run = {};
    this.show(shown);
    try {
      const outcome = await apply({ signal: controller.signal, onProgress: progress => update({ progress }) });
      update({ outcome });
      if (!this.tabs.isOpen(id)) {
        void this.announce(shown, outcome);
      }
    } catch (error) {
      shown.run = undefined;
      this.tabs.update(id);
      throw error;
    } finally {
      this.running.delete(id);
      // After an error, an open tab offers its plan again.
      if (shown.run || !this.tabs.isOpen(id)) {
        this.release(shown);
      }
    }
  }

  /** Says how a run has ended whose tab was closed in the middle. */
  private async announce(shown: ShownChange<Request, Progress, Own>, { note = '' }: ChangeOutcome): Promise<void> {
    const { id, name, change, run } = shown;
    const { title, verdict } = change.view(run);
    const showMessage = verdict.level === 'good' ? showInformationMessage : showWarningMessage;
    const text = l10n.t("{0} in '{1}': {2}", title, shortened(name), `${verdict.sentence} ${note}`.trim());
    const showResult = l10n.t('Show Result');
    // A plan or a run that has begun in the meantime keeps its tab.
    if ((await showMessage(text, showResult)) === showResult && !this.showRunning(id) && !this.tabs.reveal(id)) {
      this.show(shown);
    }
  }

  /** Makes sure that a change is not carried out any more, and closes what it needs. A run keeps that until it ends. */
  private release(shown: ShownChange<Request, Progress, Own> | undefined): void {
    if (!shown || shown.isClosed || this.running.get(shown.id)?.shown === shown) {
      return;
    }
    shown.isClosed = true;
    shown.close?.().catch(error => this.services.log.error('Closing a plan', error));
  }
}

function isChangeButton(button: Button): button is ChangeButton {
  return button.id === 'run' || button.id === 'stop';
}
