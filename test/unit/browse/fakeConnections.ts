import type { Source } from '#capabilities/source';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readerSource } from '#test/support/sources';
import type { Connection, ConnectionState, Connections } from '#vscode/shared/connections/connection';

/** One connection named `a` whose states a test decides, over any reader. */
export class FakeConnections implements Connections {
  readonly listChanges = new Emitter<void>();
  readonly stateChanges = new Emitter<Connection>();
  readonly onDidChangeList = this.listChanges.event;
  readonly onDidChangeState = this.stateChanges.event;
  readonly conditionChanges = new Emitter<Connection>();
  readonly onDidReadMembers = () => ({ dispose: () => undefined });
  readonly updateCondition = () => undefined;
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
