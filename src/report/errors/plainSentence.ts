import * as l10n from '@vscode/l10n';
import { describeError, type EtcdscopeError, hasCode, isEtcdscopeError } from '#core/base/errors';
import { stdinPath } from '#core/base/remotePath';
import { shellWord } from '#core/base/shellQuoting';
import { shortened, withSuggestion } from '../messageText';
import { tooLargeSentence, tooManyFilesSentence } from '../tooLargeSentence';
import { errorSentence } from './errorSentences';
import type { KnownConnections } from './knownConnections';
import { sentences } from './texts/errorText';
import { sudoReason } from './texts/tunnelTexts';
import { withoutWindowAdvice } from './windowAdvice';

/** Their sentences are the same in a window and in a terminal. */
const reasonsOfLogs: ReadonlySet<unknown> = new Set(['noLog', 'severalLogs', 'emptyLog', 'noAuditLog']);

/** Like `errorSentence`, for a terminal and for agents. */
export function plainSentence(error: unknown, connections: KnownConnections): string {
  if (!isEtcdscopeError(error)) {
    return l10n.t('An internal error occurred in etcdscope: {0}', describeError(error));
  }
  if (
    hasCode(error, 'file.unreadable', 'snapshot.unreadable') &&
    error.facts.path !== undefined &&
    !reasonsOfLogs.has(error.facts.reason)
  ) {
    return unreadableFileSentence(error);
  }
  if (error.code === 'file.unwritable') {
    // Unlike a fact in a window, these sentences are not shortened.
    return sentences(errorSentence(error, connections), error.facts.gaps);
  }
  if (error.code === 'key.notFound') {
    const sentence = sentences(
      withSuggestion(missingKeySentence(error), error.facts.meant),
      error.facts.advice?.toString(),
    );
    // A similar name must not suggest that the object has never existed.
    return error.facts.isSimilar
      ? `${sentence} ${l10n.t('If the key was deleted, a backup or a write-ahead log can still have it.')}`
      : sentence;
  }
  return withoutWindowAdvice(errorSentence(error, connections));
}

function missingKeySentence({ facts }: EtcdscopeError): string {
  if (facts.reason === 'noKeys') {
    return sentences(l10n.t('There are no keys to export, so nothing was written.'), facts.gaps);
  }
  if (facts.reason === 'noObjects') {
    return `${l10n.t('There are no Kubernetes objects to export here.')} ${facts.omitted}`.trim();
  }
  const key = shortened(String(facts.key ?? ''));
  if (facts.reason === 'prefix') {
    return l10n.t("No key has the prefix '{0}'.", key);
  }
  if (facts.isPrefix === true) {
    return l10n.t("'{0}' is a prefix, not a key. To see its keys, run: {1}", key, `etcdscope list ${shellWord(key)}`);
  }
  if (facts.lastRevision !== undefined) {
    return l10n.t(
      "'{0}' was deleted. Run history to see when, restore to bring it back, or get with --at {1} for its last value.",
      key,
      String(facts.lastRevision),
    );
  }
  if (facts.gaps !== undefined) {
    return `${l10n.t("'{0}' was not found.", key)} ${facts.gaps}`;
  }
  return facts.isUncertain
    ? l10n.t("'{0}' is not in this file, which lacks some keys.", key)
    : l10n.t("'{0}' does not exist.", key);
}

function unreadableFileSentence({ facts }: EtcdscopeError): string {
  const { path, reason } = facts;
  const name = path === stdinPath ? l10n.t('The input') : shortened(String(path));
  if (reason === 'tooLarge' && facts.limit !== undefined) {
    return tooLargeSentence(name, facts.limit, facts.file);
  }
  if (reason === 'tooManyFiles' && facts.limit !== undefined) {
    return tooManyFilesSentence(name, facts.limit);
  }
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: l10n.t('{0} does not exist.', name),
    EACCES: sentences(
      l10n.t('The current user has no permission to read {0}.', name),
      sudoReason(fact => facts[fact]),
    ),
    notAFile: l10n.t('{0} is not a file.', name),
    notJson: l10n.t('{0} is not valid JSON. Open it in VS Code and correct it.', name),
    tooLarge: l10n.t('{0} is too large.', name),
  };
  return reasons[String(reason)] ?? l10n.t('{0} cannot be read ({1}).', name, String(reason));
}
