import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Answer } from '#capabilities/answer';
import { errorAbout } from '#capabilities/errorAbout';
import {
  type History,
  type HistoryButton,
  type HistoryInput,
  historyCapability,
  type RevisionDetails,
  type RevisionRow,
} from '#capabilities/history/index';
import { type Host, runCapability } from '#capabilities/runCapability';
import { DisposableOwner } from '#core/base/disposable';
import { hasCode } from '#core/base/errors';
import { isInRange } from '#core/base/keyRange';
import { readKey, readKeyAtRevision } from '#core/keyspace/readKey';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { errorSentence } from '#report/errors/errorSentences';
import { shortenedKey } from '#report/keyInput';
import { numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { connectedSource, otherFiles } from '../shared/connections/connectedSource';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import { pickKey } from '../shared/keyPicker/keyPicker';
import { historyFrame } from '../shared/panels/historyFrame';
import { ReportTabs } from '../shared/panels/reportTabs';
import { createWindowHost, withWindowHost } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { KeyFollower } from '../shared/targets/followKey';
import { isKeyTarget, type KeyTarget } from '../shared/targets/keyTarget';
import { loadDescribeChange } from '../shared/values/messageTypeSettings';
import { requireGeneration } from '../shared/writes/confirmChange';
import { compareWrite, openRevision } from './historyCommands';

type Listing = Pick<HistoryInput, 'all' | 'limit'>;

interface ReadHistory {
  readonly answer: Answer<HistoryInput, History, HistoryButton>;
  /** See `Connection.generation`. */
  readonly generation: number | undefined;
  /** See `HistorySubject.known`. */
  readonly known: Map<string, RevisionDetails>;
}

/** The page of one key. Its fields change while it follows the key. */
interface Page {
  readonly target: KeyTarget;
  listing: Listing;
  read: ReadHistory;
  /** Why the last attempt to read it again has failed. */
  failure?: string | undefined;
  /** Set while it is read again. `isOutdated` if the key has changed once more in the meantime. */
  reading?: { isOutdated: boolean } | undefined;
}

/**
 * A read replays history on the member, so the page rests several times as long as one took, up to `maxRest`
 * milliseconds.
 */
const restFactor = 5;
const maxRest = 30_000;

/** The page History for one key. It follows the writes of other clients while it is visible. */
export class KeyHistories extends DisposableOwner {
  readonly tabs: ReportTabs<Page, HistoryButton>;
  /** By the id of the connection. */
  private readonly followers = new Map<string, KeyFollower>();
  private readonly closing = new AbortController();

  constructor(private readonly services: Services) {
    super();
    const { connections, atRest, keyChanges } = services;
    this.tabs = this.disposables.add(
      new ReportTabs<Page, HistoryButton>(services, 'revisions', {
        icon: 'history',
        title: historyCapability.title,
        closesWithConnection: true,
        run: given => this.open(given),
        view: ({ content }) => viewOf(content),
        act: (button, { content }) => this.act(button, content),
        closed: ({ connectionId }) => {
          this.followers.get(connectionId)?.dispose();
          this.followers.delete(connectionId);
        },
      }),
    );
    this.disposables.addAll(
      { dispose: () => this.closing.abort() },
      this.tabs.onDidChangeVisibleTabs(() => this.follow()),
      connections.onDidChangeState(() => this.follow()),
      atRest.onDidChange(id => {
        const page = this.tabs.contentOf(id);
        page?.read.known.clear();
        void this.readAgain(page);
      }),
      keyChanges.event(({ connectionId, ...range }) => {
        const page = this.tabs.contentOf(connectionId);
        if (page && isInRange(page.target.key, range)) {
          void this.readAgain(page);
        }
      }),
    );
  }

  /** Shows the history of a key, which may no longer exist. Asks for one if the target names none. */
  async show(given: unknown): Promise<ReportView<HistoryButton> | undefined> {
    const view = await this.tabs.run(given);
    this.follow();
    return view;
  }

  private async open(given: unknown) {
    const { services } = this;
    const { title } = historyCapability;
    const { configuration } = (await chooseConnection(services, given, { title })) ?? {};
    if (!configuration) {
      return undefined;
    }
    const picked = isKeyTarget(given) ? given : await pickKey(services, configuration, { title, use: 'past' });
    if (!isKeyTarget(picked)) {
      return undefined;
    }
    const target = { connectionId: configuration.id, key: picked.key };
    const read = await this.readWithProgress(target, {});
    if (!this.followers.has(configuration.id)) {
      this.followers.set(configuration.id, new KeyFollower(services, () => void this.readIfChanged(configuration.id)));
    }
    return { configuration, content: { target, listing: {}, read } };
  }

  private follow(): void {
    for (const [id, follower] of this.followers) {
      follower.follow(this.tabs.isVisible(id) ? this.tabs.contentOf(id)?.target : undefined);
    }
  }

  private readWithProgress(target: KeyTarget, listing: Listing): Promise<ReadHistory> {
    const title = l10n.t("Reading the history of '{0}'", shortenedKey(target.key));
    return withWindowHost(this.services, title, host => this.read(target, listing, host));
  }

  private async read(target: KeyTarget, listing: Listing, host: Host, earlier?: ReadHistory): Promise<ReadHistory> {
    const { connections } = this.services;
    try {
      const source = await connectedSource(connections, target.connectionId);
      const files = otherFiles(connections, target.connectionId);
      const known = earlier && earlier.generation === source.generation ? earlier.known : new Map();
      const tab = { key: target.key, files, known, describe: await loadDescribeChange(source.etcdPrefixes) };
      const answer = await runCapability(historyCapability, source, { ...listing, tab }, host);
      return { answer, generation: source.generation, known };
    } catch (error) {
      throw errorAbout(error, target);
    }
  }

  /** A watch also reports that it has begun, which is no reason to read a whole history. */
  private async readIfChanged(connectionId: string): Promise<void> {
    const page = this.tabs.contentOf(connectionId);
    const source = this.services.connections.find(connectionId)?.source;
    if (!page || !source) {
      return;
    }
    const current = await readKey(source.reader, page.target.key, { keysOnly: true }).catch(() => undefined);
    const { rows, source: shown } = page.read.answer.result;
    const isShown = current ? current.modRevision <= shown.revision : rows[0]?.written.type !== 'put';
    if (!isShown || page.failure !== undefined || source.generation !== page.read.generation) {
      await this.readAgain(page);
    }
  }

  /** Reads in the background, one read at a time. If that fails, the page says that it is outdated. */
  private async readAgain(page: Page | undefined): Promise<void> {
    if (page?.reading) {
      page.reading.isOutdated = true;
    }
    if (!page || page.reading) {
      return;
    }
    const { services, tabs } = this;
    const { connectionId } = page.target;
    const { signal } = this.closing;
    const reading = { isOutdated: true };
    page.reading = reading;
    while (reading.isOutdated && !signal.aborted && tabs.contentOf(connectionId) === page) {
      reading.isOutdated = false;
      const started = performance.now();
      try {
        const { listing } = page;
        const read = await this.read(page.target, listing, createWindowHost(services, signal), page.read);
        // The user can have asked for more rows in the meantime.
        reading.isOutdated ||= listing !== page.listing;
        page.read = listing === page.listing ? read : page.read;
        page.failure = undefined;
      } catch (error) {
        if (!hasCode(error, 'cancelled')) {
          services.log.error('Reading a history again', error);
          page.failure = errorSentence(error, services.connections);
        }
      }
      tabs.update(connectionId);
      const rest = Math.min(maxRest, restFactor * (performance.now() - started));
      await sleep(rest, undefined, { signal }).catch(() => undefined);
    }
    page.reading = undefined;
  }

  private async refresh(page: Page): Promise<void> {
    page.read = await this.readWithProgress(page.target, page.listing);
    page.failure = undefined;
    this.tabs.update(page.target.connectionId);
  }

  private async act(button: HistoryButton, page: Page): Promise<void> {
    if (button.id === 'refine') {
      page.listing = { ...page.listing, ...button[about] };
      await this.refresh(page);
      return;
    }
    const row = await this.findReadableRow(page, button[about]);
    if (!row) {
      return;
    }
    switch (button.id) {
      case 'openRevision':
        return openRevision(row);
      case 'compareWrite':
        return compareWrite(row);
      case 'browseWrite':
        return browseWrite(row);
      case 'restorePrevious':
        return restorePrevious(row);
    }
  }

  /**
   * Returns the row with revisions that can be read. Revisions are compacted while the page lists them, so this reads
   * the history again if necessary. If the row is no longer in it, informs the user and returns undefined.
   * @throws EtcdscopeError what `requireGeneration` throws.
   */
  private async findReadableRow(page: Page, row: RevisionRow): Promise<RevisionRow | undefined> {
    const { connections } = this.services;
    const { key, written, previous } = row;
    requireGeneration(connections, page.target.connectionId, page.read.generation);
    for (const { connectionId, type, readRevision: revision } of previous ? [written, previous] : [written]) {
      const reader = await connections.reader(connectionId);
      if (type === 'put' && (await readKeyAtRevision(reader, key, { revision, keysOnly: true })) === 'compacted') {
        await this.refresh(page);
        const found = page.read.answer.result.rows.find(each => each.written.modRevision === written.modRevision);
        if (!found) {
          void showInformationMessage(
            l10n.t(
              'Revision {0} was compacted and can no longer be read. It was removed from the history.',
              numberText(written.modRevision),
            ),
          );
        }
        return found;
      }
    }
    return row;
  }
}

/** The value can outlast its revision, but the other keys of that moment do not. So this is not `readRevision`. */
async function browseWrite({ key, written: { connectionId, type, modRevision } }: RevisionRow): Promise<void> {
  const revision = type === 'put' ? modRevision : modRevision - 1n;
  await vscode.commands.executeCommand(commands.browseAtRevision, { connectionId, key, revision });
}

async function restorePrevious({ key, previous }: RevisionRow): Promise<void> {
  if (!previous) {
    void showInformationMessage(l10n.t('The previous value was compacted and can no longer be read.'));
    return;
  }
  const target = { connectionId: previous.connectionId, key, revision: previous.readRevision };
  await vscode.commands.executeCommand(commands.restoreRevision, target);
}

function viewOf({ target, read, failure }: Page): ReportView<HistoryButton> {
  const scope = { key: target.key };
  const exists = read.answer.result.rows[0]?.written.type === 'put';
  const view: ReportView<HistoryButton> = {
    ...read.answer.report,
    ...historyFrame('changes', scope, exists ? {} : scope),
    actions: [{ id: 'refine', label: l10n.t('Refresh'), isRefresh: true, [about]: {} }],
  };
  return failure === undefined ? view : { ...view, notice: [l10n.t('Later writes can be missing: {0}', failure)] };
}
