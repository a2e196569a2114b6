import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type LeftOut, type PlannedReplacements, wantedIn } from '#capabilities/search/shared/planReplacements';
import { replaceAll, type ValueReplacer } from '#capabilities/search/shared/replaceInValue';
import { DisposableOwner } from '#core/base/disposable';
import type { KeyValue } from '#core/base/keyValue';
import { keyScheme, replacementScheme } from '#manifest/ids';
import { shortenedKey } from '#report/keyInput';
import type { Services } from '../services';
import { targetFromUri, uriFromKey } from '../targets/keyUri';

export interface Review {
  readonly connectionId: string;
  /** What is done, for the title of the view. */
  readonly title: string;
  readonly planned: PlannedReplacements;
  readonly replacer: ValueReplacer;
  /** Returns the name of the key that gets the new value, if it is a copy. */
  readonly newName?: (key: Uint8Array) => Uint8Array;
  /** Asks and writes. Returns false if the user declines: the view then stays. */
  readonly apply: (leftOut: LeftOut) => Promise<boolean>;
}

/** Distinguishes the documents of each review, because VS Code keeps those of earlier ones for a while. */
let reviews = 0;

/**
 * The texts of values before and after their changes, which are read when the user compares them. They are read-only.
 */
export class ReplacementDocuments extends DisposableOwner implements vscode.TextDocumentContentProvider {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<vscode.Uri>());
  private readonly name = `${++reviews}`;
  readonly onDidChange = this.changes.event;

  constructor(
    private readonly services: Services,
    private readonly review: Review,
    private readonly leftOut: LeftOut,
  ) {
    super();
    this.disposables.add(vscode.workspace.registerTextDocumentContentProvider(replacementScheme, this));
  }

  /** Returns the command that compares the value of a key with what it is to become. */
  comparisonOf(key: Uint8Array): vscode.Command {
    const title = l10n.t('{0} (planned changes)', shortenedKey(key));
    const options = { preview: true, preserveFocus: true };
    const documents = [this.uriOf(key, 'before'), this.uriOf(key, 'after')];
    return { command: 'vscode.diff', title: l10n.t('Compare'), arguments: [...documents, title, options] };
  }

  /** Updates an open comparison after the user has chosen other places. */
  update(key: Uint8Array): void {
    this.changes.fire(this.uriOf(key, 'after'));
  }

  async provideTextDocumentContent(uri: vscode.Uri): Promise<string> {
    const { connectionId, key } = targetFromUri(uri.with({ scheme: keyScheme, query: '' }));
    const keyValue = await this.read(connectionId, key);
    const whole = keyValue && (await this.review.replacer.replace(keyValue));
    if (typeof whole !== 'object') {
      return '';
    }
    const isWanted = wantedIn(this.leftOut, key);
    const replacements = whole.replacements.filter((_, place) => isWanted(place));
    return uri.query.startsWith('before') ? whole.text : replaceAll({ ...whole, replacements }).text;
  }

  /**
   * Returns the value as it was planned. The revision of the plan can be compacted by now, but most values are still
   * the same.
   */
  private async read(connectionId: string, key: Uint8Array): Promise<KeyValue | undefined> {
    const { revision } = this.review.planned;
    const reader = await this.services.connections.reader(connectionId);
    const [current] = (await reader.range({ key })).keyValues;
    return current && current.modRevision <= revision ? current : (await reader.range({ key, revision })).keyValues[0];
  }

  private uriOf(key: Uint8Array, side: string): vscode.Uri {
    const { connectionId } = this.review;
    return uriFromKey({ connectionId, key }).with({ scheme: replacementScheme, query: `${side}=${this.name}` });
  }
}
