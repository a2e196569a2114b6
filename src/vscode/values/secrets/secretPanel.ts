import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { isInRange } from '#core/base/keyRange';
import { dataEntriesOf } from '#core/kubernetes/dataEntries';
import { commands } from '#manifest/commands';
import type { StartData } from '#protocol/contract';
import { type SecretEntryView, type SecretView, secretData } from '#protocol/secretData';
import { errorSentence } from '#report/errors/errorSentences';
import { shortenedKey } from '#report/keyInput';
import { bytesText, numberText, shortened, textLanguage } from '#report/messageText';
import { resumeConnection } from '../../shared/connections/resumeConnection';
import { setStatusBarMessage } from '../../shared/dialogs/dialogs';
import { Panel } from '../../shared/panels/panel';
import type { Services } from '../../shared/services';
import { nameOfDocument } from '../../shared/targets/documentTitle';
import { KeyFollower } from '../../shared/targets/followKey';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { readDecoded } from '../opening/readDecoded';
import { type SecretEntry, secretEntries } from './secretEntries';

/** An API server accepts Secrets of up to 1 MiB (kubernetes, pkg/apis/core/types.go, MaxSecretSize). */
const maxRevealed = 1024 * 1024;
/** Maximum number of values that the page lists. */
const maxEntries = 500;
/** Maximum length of the URI that VS Code stores for the next window. */
const maxKept = 16 * 1024;
/** Milliseconds. */
const statusTime = 2000;

/**
 * The data of one Secret in an editor tab, with masked values. It is not a text document, because VS Code's chat and
 * other extensions read those.
 */
export class SecretPanel implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly panel: Panel<typeof secretData>;
  private entries: readonly SecretEntry[] = [];
  /** The id of the first entry. Ids are never used again, so that a late click cannot copy a different value. */
  private firstId = 0;
  /** The names of the entries that can be edited. */
  private editable: ReadonlySet<string> = new Set();
  private revision: bigint | undefined;
  private problem: string | undefined;
  /** The number of refreshes that began, and of the last one whose result is shown. */
  private readonly refreshes = { begun: 0, shown: 0 };
  /** What the page shows. The same view is not sent again, because a new one masks all values. */
  private shown: SecretView | undefined;
  /** The watch of the Secret, while the page is visible. */
  private readonly follower: KeyFollower;
  /** False while the page is only open because VS Code has restored it. */
  private mayConnect: boolean;

  readonly onDidDispose: (listener: () => void) => Disposable;

  constructor(
    private readonly services: Services,
    private readonly target: KeyTarget,
    restoredTab?: vscode.WebviewPanel,
  ) {
    const { connections, keyChanges } = services;
    this.mayConnect = !restoredTab;
    this.follower = this.disposables.add(new KeyFollower(services, () => this.refreshIfVisible()));
    const uri = uriFromKey(target, { revision: target.revision }).toString();
    this.panel = this.disposables.add(
      new Panel(services, {
        name: 'secretData',
        connectionId: target.connectionId,
        title: l10n.t('{0} (decoded)', nameOfDocument(target)),
        icon: 'key',
        contract: secretData,
        startData: { language: textLanguage, translations: vscode.l10n.bundle } satisfies StartData,
        kept: () => (uri.length <= maxKept ? uri : undefined),
        restoredTab,
        handlers: {
          requests: { reveal: ({ id }) => ({ text: this.entryOf(id)?.text }) },
          events: {
            ready: () => void this.begin(),
            copy: ({ id }) => void this.copy(id),
            edit: ({ id }) => this.edit(id),
          },
        },
      }),
    );
    this.onDidDispose = this.panel.onDidDispose;
    this.panel.onDidDispose(() => this.dispose());
    this.disposables.addAll(
      keyChanges.event(({ connectionId, ...range }) => {
        if (connectionId === target.connectionId && isInRange(target.key, range)) {
          this.refreshIfVisible();
        }
      }),
      connections.onDidChangeState(({ configuration, state }) => {
        if (configuration.id === target.connectionId && state.kind === 'connected' && this.problem !== undefined) {
          this.refreshIfVisible();
        }
        this.followIfVisible();
      }),
      this.panel.onDidChangeVisibility(() => this.followIfVisible()),
    );
    this.followIfVisible();
  }

  reveal(): void {
    this.mayConnect = true;
    this.refreshIfVisible();
    this.panel.reveal();
  }

  dispose(): void {
    this.entries = [];
    this.refreshes.shown = Number.POSITIVE_INFINITY;
    this.disposables.dispose();
  }

  /** A hidden panel refreshes when it is shown, because its new page reports that it is ready. */
  private refreshIfVisible(): void {
    if (this.panel.isVisible) {
      void this.refresh();
    }
  }

  /** Other clients can change the Secret too. One of a past revision never changes. */
  private followIfVisible(): void {
    this.follower.follow(this.panel.isVisible && this.target.revision === undefined ? this.target : undefined);
  }

  /** Fills a new page. */
  private async begin(): Promise<void> {
    this.shown = undefined;
    await this.refresh();
  }

  /**
   * Reads the Secret again. If it has changed, the page shows it with all values masked. If that fails, the values stay
   * and the page shows the error.
   */
  private async refresh(): Promise<void> {
    const { refreshes, services, target } = this;
    const refresh = ++refreshes.begun;
    // Unpacking a Helm release takes longer than reading what replaced it.
    const isOutdated = () => refresh < refreshes.shown;
    try {
      const { connectionId } = target;
      await resumeConnection(services.connections, connectionId);
      if (!this.mayConnect && services.connections.find(connectionId)?.state.kind === 'disconnected') {
        throw new EtcdscopeError('connection.closed', { connectionId });
      }
      const { keyValue, decoded } = await readDecoded(services, target);
      const entries = await secretEntries(decoded);
      if (isOutdated()) {
        return;
      }
      if (!isDeepStrictEqual(entries, this.entries)) {
        this.firstId += this.entries.length;
        this.entries = entries ?? [];
      }
      this.editable = new Set(this.isWritable() ? dataEntriesOf(decoded.object).keys() : []);
      this.revision = keyValue.modRevision;
      this.problem = entries ? undefined : l10n.t('The value of this key is not a Secret, or is encrypted.');
    } catch (error) {
      services.log.error('Reading the data of a Secret', error);
      if (isOutdated()) {
        return;
      }
      const name = services.connections.find(target.connectionId)?.configuration.name;
      this.problem =
        name && hasCode(error, 'connection.closed')
          ? l10n.t("Connect to '{0}' to open its keys.", shortened(name))
          : errorSentence(errorAbout(error, target), services.connections);
    }
    refreshes.shown = refresh;
    const view = this.view();
    if (!isDeepStrictEqual(view, this.shown)) {
      this.shown = view;
      this.panel.post('view', view);
    }
  }

  private view(): SecretView {
    const { entries, firstId, problem, revision, services, target } = this;
    const { name = target.connectionId } = services.connections.find(target.connectionId)?.configuration ?? {};
    return {
      title: nameOfDocument(target),
      facts: presentItems([
        name,
        shortenedKey(target.key),
        revision !== undefined && l10n.t('revision {0}', numberText(revision)),
      ]),
      ...(problem !== undefined && { problem }),
      entries: entries.slice(0, maxEntries).map((entry, index) => ({
        id: firstId + index,
        name: shortened(entry.name),
        canEdit: this.editable.has(entry.name),
        ...noteOf(entry),
      })),
      omitted: Math.max(0, entries.length - maxEntries),
    };
  }

  private entryOf(id: number): SecretEntry | undefined {
    return this.entries[id - this.firstId];
  }

  private isWritable(): boolean {
    const { configuration, store } = this.services.connections.find(this.target.connectionId)?.source ?? {};
    return this.target.revision === undefined && !configuration?.readOnly && store?.isReadOnly === false;
  }

  private edit(id: number): void {
    const entry = this.entryOf(id);
    if (entry) {
      void vscode.commands.executeCommand(commands.editEntry, this.target, entry.name);
    }
  }

  private async copy(id: number): Promise<void> {
    const entry = this.entryOf(id);
    if (entry) {
      await vscode.env.clipboard.writeText(entry.text ?? entry.base64);
      setStatusBarMessage(
        entry.text === undefined ? l10n.t('Value copied as base64') : l10n.t('Value copied'),
        statusTime,
      );
    }
  }
}

function noteOf({ size, text }: SecretEntry): Pick<SecretEntryView, 'note'> {
  const shownSize = bytesText(size);
  if (text === undefined) {
    return { note: l10n.t('Binary value of {0}. It is copied as base64.', shownSize) };
  }
  return size > maxRevealed ? { note: l10n.t('Too large to show: {0}.', shownSize) } : {};
}
