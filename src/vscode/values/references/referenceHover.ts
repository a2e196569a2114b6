import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import { detailSentences } from '#capabilities/keys/shared/objectDetailTexts';
import { keyText } from '#core/keyspace/keyText';
import type { Reference } from '#core/kubernetes/references';
import { shortenedKey } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import { appendPlainText } from '../../shared/dialogs/inertText';

/** A reference, and what is known about the key that it refers to. */
export interface ReferenceState {
  readonly reference: Reference;
  readonly state:
    | { readonly kind: 'exists'; readonly key: Uint8Array; readonly details?: ObjectDetails }
    | { readonly kind: 'missing'; readonly revision: bigint | undefined }
    | { readonly kind: 'notConnected' }
    | { readonly kind: 'unknown'; readonly summary: string };
}

const icons = { exists: 'pass', missing: 'warning', notConnected: 'debug-disconnect', unknown: 'question' };

/**
 * Returns the text of a hover. Names and keys come from the cluster, so they are shown as plain text, never as
 * Markdown.
 */
export function referenceHover(states: readonly ReferenceState[], now: number): vscode.MarkdownString[] {
  return states.map(({ reference, state }) => {
    const { kind, name, namespace, keys } = reference;
    const text = new vscode.MarkdownString('', true);
    appendPlainText(text.appendMarkdown('**'), shortened(kind)).appendMarkdown('** ');
    appendPlainText(text, shortened(name));
    if (namespace !== undefined && kind !== 'Namespace' && keyNames(keys[0], namespace)) {
      appendPlainText(text.appendMarkdown(' · '), shortened(namespace));
    }
    const key = state.kind === 'exists' ? state.key : keys[0];
    if (key) {
      text.appendCodeblock(shortenedKey(key), 'text');
    }
    for (const [index, sentence] of sentencesOf(state, now).entries()) {
      appendPlainText(text.appendMarkdown(index === 0 ? `$(${icons[state.kind]}) ` : ' · '), sentence);
    }
    return text;
  });
}

/** Returns true if the object is in the namespace. References to cluster-scoped objects also have a namespace. */
function keyNames(key: Uint8Array | undefined, namespace: string): boolean {
  return key !== undefined && keyText(key).includes(`/${namespace}/`);
}

function sentencesOf(state: ReferenceState['state'], now: number): readonly string[] {
  switch (state.kind) {
    case 'exists':
      return [l10n.t('Exists'), ...(state.details ? detailSentences(state.details, now) : [])];
    case 'missing':
      return [
        state.revision === undefined
          ? l10n.t('The key does not exist')
          : l10n.t('The key did not exist at revision {0}', numberText(state.revision)),
      ];
    case 'notConnected':
      return [l10n.t('Not connected, so it is unknown whether it exists')];
    case 'unknown':
      return [l10n.t('Could not check whether it exists: {0}', state.summary)];
  }
}
