import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ChangeOutcome } from '#capabilities/clusterChange';
import { DisposableOwner } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import { anyText, record } from '#core/base/shape';
import { commands } from '#manifest/commands';
import { pageTitle } from '../../shared/panels/pageList';
import type { Review } from '../../shared/review/review';
import { ReviewPage } from '../../shared/review/reviewPage';
import type { Services } from '../../shared/services';
import { askComparison } from './askComparison';
import { type ComparisonAnswer, runComparison } from './compare';
import { comparisonReview } from './comparisonReview';

const keptPage = record({ connectionId: anyText });

/** The pages of comparisons, at most one for each connection. */
export class ComparisonPages extends DisposableOwner {
  private readonly pages = new Map<string, ReviewPage<ChangeOutcome>>();

  constructor(private readonly services: Services) {
    super();
  }

  /** Asks what to compare, and shows the differences. Returns their report; undefined if the user closes a question. */
  async run(target: unknown): Promise<ComparisonAnswer['report'] | undefined> {
    const request = await askComparison(this.services, target);
    const answer = request && (await runComparison(this.services, request));
    if (answer) {
      await this.show(comparisonReview(this.services, answer));
    }
    return answer?.report;
  }

  /** The differences are not stored, because they can have changed, and name the keys of a cluster. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const { connections, atRest } = this.services;
    const { configuration } = (keptPage(kept) && connections.find(kept.connectionId)) || {};
    if (configuration && this.pages.has(configuration.id)) {
      tab.dispose();
    } else if (configuration) {
      const compare = async () =>
        void vscode.commands.executeCommand(commands.compareWith, { connectionId: configuration.id });
      const review: Review = {
        keyspace: { configuration, atRest, etcdPrefixes: undefined },
        rows: [],
        unlisted: 0,
        headline: l10n.t('The result was not kept when the window was reloaded.'),
        lines: [],
        canTick: false,
        presets: [],
        buttons: [{ label: l10n.t('Compare With…'), run: compare }],
        nameEffect: () => undefined,
        plan: () => Promise.reject(new EtcdscopeError('cancelled')),
      };
      this.add(review, tab);
    }
    return configuration !== undefined;
  }

  private async show(review: Review): Promise<void> {
    const page = this.pages.get(review.keyspace.configuration.id);
    if (page) {
      page.panel.reveal();
      await page.replace(review);
    } else {
      this.add(review);
    }
  }

  private add(review: Review, restoredTab?: vscode.WebviewPanel): void {
    const { id: connectionId, name } = review.keyspace.configuration;
    const texts = { title: pageTitle('comparison', name), heading: l10n.t('Compare') };
    const page = new ReviewPage(this.services, review, { name: 'comparison', connectionId, restoredTab, ...texts });
    this.pages.set(connectionId, this.disposables.add(page));
    page.panel.onDidDispose(() => {
      this.pages.delete(connectionId);
      this.disposables.delete(page);
    });
  }
}
