import * as l10n from '@vscode/l10n';
import type { Remark } from '#capabilities/values/shared/remark';
import { EtcdscopeError } from '#core/base/errors';
import { anyText } from '#core/base/shape';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { EditorStorage, Stored } from '../../shared/editorStorage';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { bypassLines, connectionLineOf } from './saveLines';

/** Maximum number of connections. The user is asked again about one that is evicted. */
const maxRemembered = 200;

/**
 * Explains, once per connection and window, what it means to bypass the Kubernetes API server. The user can turn the
 * question off permanently. If the endpoints of a connection change, the user is asked again.
 */
export class SaveWarning {
  /** The names that {@link nameOf} returns. */
  private readonly warned = new Set<string>();
  /** The open questions by the same names. VS Code saves several documents at the same time. */
  private readonly questions = new Map<string, Promise<void>>();
  private readonly allowed: Stored<readonly string[]>;

  constructor(
    private readonly connections: Pick<Connections, 'find'>,
    storage: EditorStorage,
  ) {
    this.allowed = storage.list('savesPastApiServer', anyText);
  }

  isNeeded({ connectionId }: KeyTarget): boolean {
    const name = this.nameOf(connectionId);
    return !this.warned.has(name) && !this.allowed.read().includes(name);
  }

  /** Records that a different question has included the warning. */
  skip({ connectionId }: KeyTarget): void {
    this.warned.add(this.nameOf(connectionId));
  }

  /** @throws EtcdscopeError `cancelled` if the user declines. */
  ask(target: KeyTarget, remarks: readonly Remark[] = []): Promise<void> {
    const name = this.nameOf(target.connectionId);
    const question =
      this.questions.get(name) ?? this.askOnce(target, remarks).finally(() => this.questions.delete(name));
    this.questions.set(name, question);
    return question;
  }

  private async askOnce({ connectionId, key }: KeyTarget, remarks: readonly Remark[]): Promise<void> {
    const save = l10n.t('Save and Allow in This Window');
    const never = l10n.t('Save and Always Allow for This Connection');
    const answer = await showWarningMessage(
      l10n.t('Write directly to etcd, bypassing the Kubernetes API server?'),
      {
        modal: true,
        detail: [connectionLineOf(this.connections, connectionId), ...bypassLines(key, remarks)].join('\n'),
      },
      save,
      never,
    );
    if (answer === undefined) {
      throw new EtcdscopeError('cancelled');
    }
    const name = this.nameOf(connectionId);
    this.warned.add(name);
    if (answer === never) {
      await this.allowed.write([name, ...this.allowed.read()].slice(0, maxRemembered));
    }
  }

  /** Returns the ID of the connection and its endpoints. */
  private nameOf(connectionId: string): string {
    return [connectionId, ...(this.connections.find(connectionId)?.configuration.endpoints ?? [])].join(' ');
  }
}
