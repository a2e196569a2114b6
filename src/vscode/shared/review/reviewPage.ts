import { once } from 'node:events';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ChangeControl, type ChangeOutcome, type ClusterChange, findOverride } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import { type RowFields, separateRow } from '#capabilities/keys/shared/rowFields';
import { emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode, throwIfUnexpected } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { StartData } from '#protocol/contract';
import { type PageMessage, type ReviewView, reviewContract } from '#protocol/review';
import { errorSentence } from '#report/errors/errorSentences';
import { quoted } from '#report/keyInput';
import { numberText, textLanguage } from '#report/messageText';
import { showError } from '../commandRegistry';
import { Batcher } from '../panels/batcher';
import { Panel, type PanelOptions } from '../panels/panel';
import { RepeatedTask } from '../panels/repeatedTask';
import type { Services } from '../services';
import { clusterToChange } from '../writes/confirmChange';
import { ChosenPlan } from './chosenPlan';
import { planReview } from './planReview';
import type { Review, ReviewRow } from './review';
import { describeCount, describeHeading } from './reviewHeading';
import { type ReviewEntry, ReviewList } from './reviewList';
import { describeOutcome, describeStaleRows, ReviewWriter, type WriterOptions } from './reviewWriter';
import { saveReviewedPlan } from './saveReviewedPlan';
import { showRowDiff } from './showRowDiff';
import { markStaleRows } from './staleRows';
import { keepUnticked, rowsOfAll, tickField, tickOfAll, tickOnly, tickRows } from './ticks';

/** The pace of batches of rows: about one per frame, fewer for a slower page. */
const pace = { interval: 20, max: 2, patience: 1000 };

/** Milliseconds between two checks of the keys on screen. All ticked keys are checked before they are written. */
const checkInterval = 2000;

/** Up to this many keys, their fields are shown from the start. */
const maxOpenAtFirst = 50;

type PageOptions = Pick<PanelOptions<typeof reviewContract>, 'name' | 'connectionId' | 'title' | 'restoredTab'> & {
  /** The first words of the page. */
  readonly heading: string;
};

interface PageButton {
  readonly label: string;
  run(): Promise<unknown> | undefined;
}

/** The page Review Changes. Nothing is written before its button is pressed. */
export class ReviewPage<Outcome extends ChangeOutcome> extends DisposableOwner {
  readonly panel: Panel<typeof reviewContract>;
  private list: ReviewList;
  private plan: ChosenPlan<Outcome>;
  private readonly writer: ReviewWriter<Outcome>;
  private readonly closing = new AbortController();
  /** Set while a button is being carried out. Nothing can be ticked then. */
  private task: { readonly stopping: AbortController; progress: NonNullable<ReviewView['progress']> } | undefined;
  private message: PageMessage | undefined;
  /** True once the rows no longer describe the cluster, because they were written. */
  private isDone = false;
  /** Ticks and buttons are carried out in the order of their clicks. */
  private queue: Promise<void> = Promise.resolve();
  private sentView = '';
  private readonly describing = new RepeatedTask(() => this.attempt(() => this.describe(this.list.onScreen)));
  private readonly checking = new RepeatedTask(() => this.checkScreen());
  private readonly batches = this.disposables.add(new Batcher(() => this.send(), pace));

  constructor(
    private readonly services: Services,
    private review: Review<Outcome>,
    private readonly options: PageOptions & WriterOptions<Outcome>,
  ) {
    super();
    const { connections } = services;
    this.list = new ReviewList(review, '');
    this.plan = this.createPlan(review);
    this.writer = new ReviewWriter(services, options, () => this.closing.signal.aborted);
    this.panel = this.disposables.add(this.createPanel());
    const timer = setInterval(() => void this.checking.ask(), checkInterval);
    this.disposables.addAll(
      { dispose: () => this.closing.abort() },
      { dispose: () => this.plan.dispose() },
      { dispose: () => clearInterval(timer) },
      this.panel.onDidDispose(() => this.dispose()),
      connections.onDidChangeList(() => connections.find(options.connectionId) || this.dispose()),
    );
  }

  /** Resolves when the page is closed, and what it was writing has ended. */
  async whenClosed(): Promise<void> {
    if (!this.closing.signal.aborted) {
      await once(this.closing.signal, 'abort');
    }
    await this.queue;
  }

  /** Replaces all that the page shows, after what it is writing has ended. */
  replace(review: Review<Outcome>): Promise<void> {
    return this.enqueue(async () => {
      this.message = undefined;
      this.writer.written = undefined;
      this.show(review, '');
    });
  }

  private show(review: Review<Outcome>, filter = this.list.filter): void {
    const { viewport } = this.list;
    this.review = review;
    this.list = new ReviewList(review, filter);
    this.list.viewport = { ...viewport, from: 0 };
    this.plan.dispose();
    this.plan = this.createPlan(review);
    this.isDone = false;
    this.showScreen();
  }

  private createPlan(review: Review<Outcome>): ChosenPlan<Outcome> {
    return new ChosenPlan(review, error => (error === undefined ? this.batches.ask() : this.fail(error)));
  }

  private createPanel(): Panel<typeof reviewContract> {
    const { connectionId } = this.options;
    return new Panel(this.services, {
      ...this.options,
      page: 'review',
      icon: 'eye',
      contract: reviewContract,
      startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
      kept: () => ({ connectionId }),
      handlers: {
        requests: { press: id => this.press(id) },
        events: {
          ready: () => {
            this.sentView = '';
            this.batches.cancel();
            this.showScreen();
          },
          taken: () => this.batches.taken(),
          viewport: viewport => {
            this.list.viewport = viewport;
            this.showScreen();
          },
          filter: text => this.setFilter(text),
          tick: ({ isTicked, ...id }) => this.changeTicks(() => this.tick(this.list.find(id), isTicked)),
          tickAll: isTicked => {
            // The filter can change before this click has its turn.
            const { shown } = this.list;
            this.changeTicks(() => this.tickAll(shown, isTicked));
          },
          toggle: id => this.toggle(this.list.find(id)?.row),
          open: id => void this.attempt(() => this.open(this.list.find(id)?.row)),
        },
      },
    });
  }

  private get canTick(): boolean {
    return this.review.canTick && !this.task && !this.isDone;
  }

  private setFilter(text: string): undefined {
    this.list.setFilter(text);
    this.showScreen();
  }

  private showScreen(): void {
    this.batches.ask();
    void this.describing.ask();
  }

  /** Compares the values of rows, which only happens for those that are seen. */
  private async describe(rows: readonly ReviewRow[]): Promise<void> {
    const { review, list } = this;
    const isShort = review.rows.length <= maxOpenAtFirst;
    const missing = (isShort ? review.rows : rows).filter(({ fields }) => !fields);
    await review.load?.(missing, { signal: this.closing.signal });
    for (const row of missing) {
      await yieldIfDue();
      row.fields = row.change ? await separateRow(review.keyspace, row.change) : noFields;
      row.isOpen = isShort && row.fields.lines.length > 1;
    }
    if (isShort) {
      list.unfold();
    }
  }

  private toggle(row: ReviewRow | undefined): void {
    if (row?.fields && row.fields.lines.length > 1) {
      row.isOpen = !row.isOpen;
      this.list.unfold();
      this.showScreen();
    }
  }

  private async open(row: ReviewRow | undefined): Promise<void> {
    if (row) {
      await showRowDiff(this.review, row);
    }
  }

  private changeTicks(change: () => Promise<void> | void): undefined {
    const { review, canTick } = this;
    void this.enqueue(async () => {
      if (canTick && this.canTick && review === this.review) {
        this.message = this.writer.written && this.message;
        await change();
        this.plan.outdate();
      }
    });
  }

  private async tick(entry: ReviewEntry | undefined, isTicked: boolean): Promise<void> {
    const { row, line } = entry ?? {};
    const part = row?.fields?.lines[line ?? -1]?.part;
    if (row && line === undefined) {
      tickRows([row, ...(this.review.findMembers?.(row) ?? [])], isTicked);
    } else if (row?.fields && part !== undefined && !(await tickField(row, row.fields, part, isTicked))) {
      const text = l10n.t(
        'This field cannot be separated from the other changes of {0}. Tick the whole key, or edit it.',
        quoted(row.key),
      );
      this.message = { level: 'warning', text };
    }
  }

  private async tickAll(shown: readonly ReviewRow[], isTicked: boolean): Promise<void> {
    const { review } = this;
    if (isTicked && review.loadsOptional) {
      await this.runTask(l10n.t('Reading values'), async ({ signal }) => review.load?.(shown, { signal }));
    }
    tickRows(isTicked ? rowsOfAll(shown) : shown, isTicked);
  }

  private async checkScreen(): Promise<void> {
    const { services, review, list } = this;
    const isConnected = services.connections.find(review.keyspace.configuration.id)?.state.kind === 'connected';
    if (!this.panel.isVisible || !this.canTick || !isConnected) {
      return;
    }
    await this.enqueue(async () => {
      if (review !== this.review || this.isDone) {
        return;
      }
      const ticked = new Set(list.onScreen.filter(({ choice }) => choice));
      // If the cluster does not answer now, the check before the write reports it.
      const stale = await markStaleRows(services, review, list.onScreen, { signal: this.closing.signal }).catch(
        error => void throwIfUnexpected(error),
      );
      const unticked = stale?.filter(row => ticked.has(row)) ?? [];
      if (unticked.length > 0) {
        this.message = describeStaleRows(unticked);
        this.plan.outdate();
      }
    });
  }

  private async press(id: string): Promise<ReviewView> {
    const { ticked } = this.plan;
    const { review, task } = this;
    if (id === 'cancel') {
      task?.stopping.abort();
    } else if (id === 'apply' && !task) {
      // A row that a check unticks between the click and the write must be seen first.
      const isSame = () => review === this.review && !ticked.some(({ isStale }) => isStale);
      await this.enqueue(async () => (isSame() ? this.apply() : undefined));
    } else if (!task) {
      const button = [...this.listChips(), ...this.listButtons()].find(({ label }) => label === id);
      await this.attempt(async () => button?.run());
    }
    this.sentView = '';
    return this.createView();
  }

  private async apply(): Promise<void> {
    const { review, plan, writer } = this;
    if (this.isDone || plan.ticked.length === 0) {
      return;
    }
    const chosen = await this.runTask(l10n.t('Checking the keys'), control => writer.check(review, plan, control));
    if (!('change' in chosen)) {
      this.message = chosen;
      return;
    }
    const outcome = await this.runTask(chosen.change.task ?? l10n.t('Changing keys'), control =>
      writer.apply(chosen, control),
    );
    if (outcome?.changedQuestion) {
      this.show(await planReview(chosen.cluster, outcome.changedQuestion as ClusterChange<Outcome>, {}));
      this.message = describeOutcome(outcome);
    } else {
      await this.finish(outcome);
    }
  }

  /** Shows an outcome. A comparison continues with the differences that remain. */
  private async finish(outcome: ChangeOutcome | undefined): Promise<void> {
    const { whole, again } = this.review;
    if (!outcome) {
      return;
    }
    this.message = describeOutcome(outcome);
    this.isDone = true;
    if (!whole && again && !outcome.resume && !this.closing.signal.aborted) {
      const compared = this.runTask(l10n.t('Comparing keys'), again);
      // An error must not replace the outcome.
      await compared.then(
        next => this.show(next),
        error => showError(this.services, error),
      );
    }
  }

  private listChips(): readonly PageButton[] {
    const { presets, groups = [], rows } = this.review;
    return [
      ...(this.canTick ? presets : []).map(({ label, keys }) => ({
        label: `${label} (${numberText(keys.length)})`,
        run: () => this.changeTicks(() => tickOnly(rows, keys)),
      })),
      ...groups.map(({ label, filter }) => ({
        label,
        run: () => this.setFilter(filter === this.list.filter ? '' : filter),
      })),
    ];
  }

  private listButtons(): readonly PageButton[] {
    const { review, plan, writer, isDone } = this;
    const { written } = writer;
    const inTask = (label: string, work: (control: ChangeControl) => Promise<void>) => ({
      label,
      run: () => this.enqueue(() => this.runTask(label.replace('…', ''), work)),
    });
    const readAgain = (label: string, read: (control: ChangeControl) => Promise<Review<Outcome> | undefined>) =>
      inTask(label, async control => {
        const next = await read(control);
        if (next) {
          keepUnticked(next, review);
          this.message = undefined;
          this.show(next);
        }
      });
    // The larger change of all rows keeps those that are not ticked on the page.
    const override = presentItems([review.whole, plan.shown]).map(findOverride).find(Boolean);
    const cluster = async () => clusterToChange(this.services, review.keyspace.configuration.id);
    const canSave = !isDone && plan.ticked.length > 0 && review.nameEffect(plan.ticked) !== undefined;
    const rows = () => (plan.ticked.length > 0 ? plan.ticked : this.list.shown);
    return presentItems([
      written?.outcome.resume && inTask(l10n.t('Retry'), async control => this.finish(await writer.retry(control))),
      written?.write && inTask(l10n.t('Undo'), async () => this.finish(await writer.undo())),
      !isDone &&
        override &&
        readAgain(override.label, async control => planReview(await cluster(), await override.plan(), control)),
      canSave &&
        inTask(l10n.t('Save Plan…'), async control => {
          this.message = await saveReviewedPlan((await plan.get()).change, control);
        }),
      ...(review.buttons ?? []).map(({ label, run }) => readAgain(label, control => run(rows(), control))),
      review.again && (!isDone || !review.whole) && readAgain(l10n.t('Refresh'), review.again),
      review.whole && { label: isDone ? l10n.t('Close') : l10n.t('Discard'), run: () => void this.dispose() },
    ]);
  }

  private async runTask<T>(text: string, work: (control: ChangeControl) => Promise<T>): Promise<T> {
    const outer = this.task;
    const task = { stopping: new AbortController(), progress: { text } as NonNullable<ReviewView['progress']> };
    const progress = (share: number) => {
      task.progress = { text, share };
      this.batches.ask();
    };
    this.task = task;
    this.batches.ask();
    try {
      return await work({ signal: task.stopping.signal, progress });
    } finally {
      this.task = outer;
    }
  }

  private enqueue(work: () => Promise<void>): Promise<void> {
    this.queue = this.queue.then(() => this.attempt(async () => (this.closing.signal.aborted ? undefined : work())));
    return this.queue;
  }

  /** Shows the error of some work on the page, and then draws the page. */
  private async attempt(work: () => Promise<unknown>): Promise<void> {
    await work().catch(error => this.fail(error));
    this.batches.ask();
  }

  private fail(error: unknown): void {
    const { services } = this;
    if (hasCode(error, 'cancelled')) {
      return;
    }
    const about = errorAbout(error, { connectionId: this.review.keyspace.configuration.id, prefix: emptyBytes });
    services.log.error('Reviewing changes', error);
    if (this.closing.signal.aborted) {
      showError(services, about);
    } else {
      this.message = { level: 'bad', text: errorSentence(about, services.connections) };
      this.batches.ask();
    }
  }

  /** Sends the view and the rows on screen. Returns false if there is no page. */
  private send(): boolean {
    if (!this.panel.hasPage || this.closing.signal.aborted) {
      return false;
    }
    const view = this.createView();
    const json = JSON.stringify(view);
    this.panel.post('rows', this.list.draw(this.canTick));
    if (json !== this.sentView) {
      this.sentView = json;
      this.panel.post('view', view);
    }
    return true;
  }

  private createView(): ReviewView {
    const { review, list, plan, task, message, isDone } = this;
    const { ticked } = plan;
    const label = isDone ? undefined : review.nameEffect(ticked);
    const drawButton = (button: PageButton) => ({ id: button.label, label: button.label });
    return {
      ...describeHeading(review, plan.shown, isDone),
      title: this.options.heading,
      all: review.canTick && !isDone ? tickOfAll(list.shown) : undefined,
      filter: list.filter,
      chips: this.listChips().map(drawButton),
      count: describeCount(review, ticked, list.shown),
      emptyText: review.rows.length > 0 ? l10n.t('No row matches the filter.') : '',
      progress: task?.progress,
      message,
      apply: label === undefined ? undefined : { label, isEnabled: ticked.length > 0 && !task },
      buttons: task ? [{ id: 'cancel', label: l10n.t('Cancel') }] : this.listButtons().map(drawButton),
    };
  }
}

const noFields: RowFields = { lines: [], parts: [], take: async () => undefined };
