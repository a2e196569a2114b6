import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { EtcdscopeError } from '#core/base/errors';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { targetFromUri, uriFromKey } from '../../shared/targets/keyUri';
import { SecretPanel } from './secretPanel';

/** The tabs with decoded data, one per Secret and revision. */
export class SecretPanels extends DisposableOwner {
  /** By the URI of the document. Each belongs to an open tab. */
  private readonly panels = new Map<string, SecretPanel>();

  constructor(private readonly services: Services) {
    super();
  }

  /** Shows the decoded data of a Secret: that of an editor's title, or that of the active editor. */
  show(given: unknown): void {
    const target = givenTarget(given);
    if (!target) {
      throw new EtcdscopeError('key.invalid');
    }
    const open = this.panels.get(idOf(target));
    if (open) {
      open.reveal();
    } else {
      this.open(target);
    }
  }

  /** Restores a tab of an earlier window, with masked values. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const target = typeof kept === 'string' ? targetFromUri(vscode.Uri.parse(kept, true)) : undefined;
    if (!target || !this.services.connections.find(target.connectionId)) {
      return false;
    }
    this.open(target, tab);
    return true;
  }

  private open({ connectionId, key, revision }: KeyTarget, restoredTab?: vscode.WebviewPanel): void {
    const target = { connectionId, key, revision };
    const panel = this.disposables.add(new SecretPanel(this.services, target, restoredTab));
    this.panels.set(idOf(target), panel);
    panel.onDidDispose(() => {
      this.panels.delete(idOf(target));
      this.disposables.delete(panel);
    });
  }
}

function idOf(target: KeyTarget): string {
  return uriFromKey(target, { revision: target.revision }).toString();
}
