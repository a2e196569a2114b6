import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes } from '../../core/base/bytes';
import type { Connection } from '../../host/connections/connection';
import { liveStore } from '../../host/connections/liveStore';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { showInputBox } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { commands } from '../../host/ids';
import type { ConnectionTarget, DeletionTarget } from '../../host/keys/keyTarget';
import { durationText } from '../../host/keys/objectDetailTexts';
import { type ResultTab, ResultTabs } from '../../host/panels/resultTabs';
import type { Services } from '../../host/services';
import { shortened } from '../../report/messageText';
import type { ReportView } from '../../report/reportView';
import { describeLogCopy } from './logCopy';
import { type RecoveryContent, recoveryActions, recoveryView } from './recoveryView';
import { findExisting, searchDeleted } from './searchDeleted';

/** Guides from "I deleted something" to the place that still has it, one tab per cluster. */
export class Recoveries extends ResultTabs<RecoveryContent> {
  /** What the user has searched for, to search for it again. */
  private lastText = '';

  constructor(services: Services) {
    super(services, {
      panel: 'recovery',
      icon: 'history',
      title: l10n.t('Recover Deleted Keys'),
      tabTitle: name => l10n.t('Recover: {0}', name),
    });
  }

  /** Asks what was deleted, and searches for it. Returns what the tab shows; undefined if the user closes a question. */
  async recover(target: unknown): Promise<ReportView | undefined> {
    const title = l10n.t('Recover Deleted Keys');
    const cluster = await chooseConnection(this.services, target ?? this.activeTarget, {
      title,
      applies: ({ configuration }) => configuration.snapshot === undefined,
    });
    const text =
      cluster &&
      (await showInputBox({
        title: `${title}: ${shortened(cluster.configuration.name)}`,
        prompt: l10n.t('Parts of what was deleted, such as a namespace or a name. Leave empty for everything.'),
        value: this.lastText,
      }));
    if (!cluster || text === undefined) {
      return undefined;
    }
    this.lastText = text;
    return this.showResult(cluster.configuration, await this.search(cluster, text));
  }

  private async search(cluster: Connection, text: string): Promise<RecoveryContent> {
    const { id, name } = cluster.configuration;
    const store = await liveStore(this.services.connections, id);
    return withCancellableProgress(
      l10n.t('Searching for deleted keys'),
      undefined,
      async (_report, signal): Promise<RecoveryContent> => {
        const sources = await searchDeleted(this.services, cluster, { text, signal });
        const isFound = sources.some(({ found }) => found > 0);
        const existing =
          text === '' || isFound
            ? undefined
            : await findExisting(await this.services.connections.reader(id), text, { signal });
        const copy = await describeLogCopy(store, { signal });
        return {
          ...{ name, text, sources, copy },
          ...(existing && { existing }),
          ...(copy.reach !== undefined && { reach: durationText(copy.reach) }),
        };
      },
    );
  }

  protected viewOf(content: RecoveryContent): ReportView {
    return recoveryView(content);
  }

  protected again(target: ConnectionTarget): Promise<unknown> {
    return this.recover(target);
  }

  protected async act(
    action: string,
    { connectionId, content }: ResultTab<RecoveryContent>,
  ): Promise<RecoveryContent | undefined> {
    const run = (command: string, target?: unknown) => vscode.commands.executeCommand(command, target);
    const opening = {
      [recoveryActions.openLog]: commands.openLog,
      [recoveryActions.openSnapshot]: commands.openSnapshot,
    }[action];
    if (opening) {
      const cluster = this.services.connections.find(connectionId);
      if ((await run(opening)) && cluster) {
        return this.search(cluster, content.text);
      }
    } else if (action === recoveryActions.openExisting && content.existing) {
      await run(commands.openKey, { connectionId, key: content.existing.first });
    } else if (action === recoveryActions.saveSnapshot) {
      await run(commands.saveSnapshot, { connectionId });
    } else {
      const source = content.sources[Number(action.slice(recoveryActions.show.length))];
      if (source?.kind === 'snapshot' && source.remnants === 0) {
        await run(commands.compareWith, { connectionId: source.connectionId });
      } else if (source) {
        const target: DeletionTarget = {
          connectionId: source.connectionId,
          prefix: emptyBytes,
          text: content.text,
          omitsExpired: true,
        };
        await run(commands.showDeletedKeys, target);
      }
    }
    return undefined;
  }
}
