import * as l10n from '@vscode/l10n';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { storesKubernetes } from '#capabilities/knownRegistries';
import { emptyBytes, equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { searchValues } from '#core/inspection/searchValues';
import { countKeys } from '#core/keyspace/countKeys';
import { keyText } from '#core/keyspace/keyText';
import { shortened } from '#report/messageText';
import { shownSource } from '../../shared/connections/connectedSource';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';
import { focusedRows } from '../../shared/targets/focusedRow';
import { isConnectionTarget, isKeyTarget, isPrefixTarget, rowsOf } from '../../shared/targets/keyTarget';
import { loadMessageTypes } from '../../shared/values/messageTypeSettings';
import { askQuery } from './askQuery';
import { replaceValues } from './replaceValues';
import { ResultsView } from './resultsView';
import { type SearchRequest, ValueSearch } from './valueSearch';

/** The search in values of this window, and the commands for it. There is at most one at a time. */
export class ValueSearches implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly view: ResultsView;
  private current: ValueSearch | undefined;

  constructor(private readonly services: Services) {
    const { connections, log } = services;
    this.view = this.disposables.add(new ResultsView(connections));
    this.disposables.add(
      connections.onDidChangeList(() => {
        if (this.current && !connections.find(this.current.place.connectionId)) {
          this.clearSearch().catch(error => log.error('Closing search results', error));
        }
      }),
    );
  }

  /** Asks what to search for, in a connection or below a prefix, and lists what is found. */
  async searchValues(target: unknown): Promise<void> {
    const title = l10n.t('Search Values');
    const connection = await chooseConnection(this.services, target, { title });
    if (!connection) {
      return;
    }
    const { id: connectionId, name } = connection.configuration;
    const given = isConnectionTarget(target) ? target : this.services.selection.targets()[0];
    const prefix = isPrefixTarget(given) && given.connectionId === connectionId ? given.prefix : emptyBytes;
    const where = presentItems([name, prefix.length > 0 && keyText(prefix)])
      .map(shortened)
      .join(' · ');
    const reader = async () => (await shownSource(this.services.connections, connectionId)).reader;
    const asked = await askQuery(`${title}: ${where}`, {
      before: this.current?.request.text ?? '',
      count: async signal => countKeys(await reader(), prefix, { signal }),
      isKubernetes: async () => storesKubernetes(await reader()),
    });
    if (asked) {
      await this.start({ connectionId, prefix, ...asked });
    }
  }

  /** Replaces what the last search has found. */
  async replaceValues(): Promise<void> {
    if (this.current && (await replaceValues(this.services, this.current))) {
      await this.start(this.current.request, this.current.dismissed);
    }
  }

  /**
   * Removes the keys of rows from the results, so that they are not replaced. The key binding passes no row: then those
   * with the focus.
   */
  async dismissResult(row: unknown, selected: unknown): Promise<void> {
    const rows = isKeyTarget(row) ? rowsOf(row, selected).filter(isKeyTarget) : await focusedRows(this.view.tree);
    const [first] = rows;
    const place = this.current?.found.findIndex(({ key }) => first && equalBytes(key, first.key)) ?? -1;
    for (const { key } of rows) {
      this.current?.dismiss(key);
    }
    if (place >= 0) {
      await this.view.focus(place);
    }
  }

  /** Searches for the same again. */
  async repeatSearch(): Promise<void> {
    if (this.current) {
      await this.start(this.current.request);
    }
  }

  stopSearch(): void {
    this.current?.stop();
  }

  async clearSearch(): Promise<void> {
    this.current?.dispose();
    this.current = undefined;
    await this.view.show(undefined);
  }

  dispose(): void {
    this.current?.dispose();
    this.disposables.dispose();
  }

  private async start(request: SearchRequest, dismissed = new Set<string>()): Promise<void> {
    const { services, view } = this;
    const { reader, revision } = await shownSource(services.connections, request.connectionId);
    const messageTypeOf = await loadMessageTypes(reader.etcdPrefixes);
    this.current?.dispose();
    const search = new ValueSearch(request, revision, dismissed);
    this.current = search;
    search.onDidChange(() => view.update());
    await view.show(search);
    await search.run(options =>
      searchValues(reader, request.query, {
        ...options,
        messageTypeOf,
        decrypt: decrypting(services, request.connectionId, options.signal),
      }),
    );
  }
}
