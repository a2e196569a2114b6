import type { Source } from '../../../src/capabilities/source';
import { Emitter } from '../../../src/core/base/emitter';
import { EtcdscopeError } from '../../../src/core/base/errors';
import type { KeyspaceReader } from '../../../src/core/keyspace/keyspaceReader';
import type { Connection, ConnectionState, Connections } from '../../../src/vscode/shared/connections/connection';
import { readerSource } from '../../support/sources';

/** One connection named `a` whose states a test decides, over any reader. */
export class FakeConnections implements Connections {
  readonly listChanges = new Emitter<void>();
  readonly stateChanges = new Emitter<Connection>();
  readonly onDidChangeList = this.listChanges.event;
  readonly onDidChangeState = this.stateChanges.event;
  readonly conditionChanges = new Emitter<Connection>();
  readonly onDidChangeCondition = this.conditionChanges.event;
  readonly configuration = { id: 'a', name: 'A', endpoints: ['http://127.0.0.1:1'] };
  state: ConnectionState = { kind: 'disconnected' };
  /** What connecting ends with. */
  failure: EtcdscopeError | undefined;
  connects = 0;
  browsedRevision: bigint | undefined;

  /** @param opened Replaces the source that has only these keys. */
  constructor(
    public keys: KeyspaceReader,
    private readonly opened?: Source,
  ) {}

  get source(): Source | undefined {
    return this.state.kind === 'connected' ? (this.opened ?? readerSource(this.keys, this.configuration)) : undefined;
  }

  get all(): readonly Connection[] {
    return [this];
  }

  find(id: string): Connection | undefined {
    return id === 'a' ? this : undefined;
  }

  async reader(): Promise<KeyspaceReader> {
    await this.connect();
    return this.keys;
  }

  async allowChanges(): Promise<boolean> {
    return false;
  }

  readonly entries = [];

  requireChangeable(): never {
    throw new EtcdscopeError('store.readOnly');
  }

  async connect(): Promise<void> {
    if (this.state.kind === 'connected') {
      return;
    }
    this.connects++;
    this.setState({ kind: 'connecting' });
    await Promise.resolve();
    if (this.failure) {
      this.setState({ kind: 'failed', error: this.failure });
      throw this.failure;
    }
    this.setState({ kind: 'connected' });
  }

  async disconnect(): Promise<void> {
    this.setState({ kind: 'disconnected' });
  }

  follow(): { dispose(): void } {
    return { dispose: () => undefined };
  }

  async check(): Promise<void> {}

  browseAt(_id: string, revision: bigint | undefined): void {
    this.browsedRevision = revision;
    this.listChanges.fire();
  }

  private setState(state: ConnectionState): void {
    this.state = state;
    this.stateChanges.fire(this);
  }
}
