import * as l10n from '@vscode/l10n';
import type { Remark } from '#capabilities/values/shared/remark';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { Connections } from '../../shared/connections/connection';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { Memory } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { bypassLines, connectionLineOf } from './saveLines';

const memoryKey = 'savesPastApiServer';
/** Maximum number of connections. The user is asked again about one that is evicted. */
const maxRemembered = 200;

/**
 * Explains, once per connection and window, what it means to bypass the Kubernetes API server. The user can turn the
 * question off permanently if there is a memory that stores this. If the endpoints of a connection change, the user is
 * asked again.
 */
export class SaveWarning {
  /** The names that {@link nameOf} returns. */
  private readonly warned = new Set<string>();
  /** The open questions by the same names. VS Code saves several documents at the same time. */
  private readonly questions = new Map<string, Promise<void>>();

  constructor(
    private readonly connections: Pick<Connections, 'find'>,
    private readonly memory: Memory | undefined,
  ) {}

  isNeeded({ connectionId }: KeyTarget): boolean {
    const name = this.nameOf(connectionId);
    return !this.warned.has(name) && !this.remembered().includes(name);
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
      ...presentItems([this.memory && never]),
    );
    if (answer === undefined) {
      throw new EtcdscopeError('cancelled');
    }
    const name = this.nameOf(connectionId);
    this.warned.add(name);
    if (answer === never) {
      await this.memory?.update(memoryKey, [name, ...this.remembered()].slice(0, maxRemembered));
    }
  }

  /** Returns the ID of the connection and its endpoints. */
  private nameOf(connectionId: string): string {
    return [connectionId, ...(this.connections.find(connectionId)?.configuration.endpoints ?? [])].join(' ');
  }

  private remembered(): readonly string[] {
    const remembered = this.memory?.get<unknown>(memoryKey);
    return Array.isArray(remembered) ? remembered.filter(id => typeof id === 'string') : [];
  }
}
