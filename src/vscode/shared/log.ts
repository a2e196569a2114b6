import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { describeError } from '#core/base/errors';

/**
 * The output channel. It accepts keys, sizes, revisions, durations and error codes. Values, passwords and tokens are
 * never logged, because no method takes one.
 */
export class Log extends DisposableOwner {
  private readonly channel = this.disposables.add(vscode.window.createOutputChannel('etcdscope', { log: true }));

  /**
   * True after the window was closed. Tasks that are still running may fail then, and writing to a closed channel
   * throws.
   */
  private get isClosed(): boolean {
    return this.disposables.isDisposed;
  }

  info(message: string): void {
    if (!this.isClosed) {
      this.channel.info(message);
    }
  }

  error(what: string, error: unknown): void {
    if (!this.isClosed) {
      this.channel.error(`${what}: ${describeError(error)}`);
    }
  }

  show(): void {
    this.channel.show(true);
  }
}
