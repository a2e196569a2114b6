/** Says which files and members a diagnosis could not use. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { hasCode } from '#core/base/errors';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { UnreadDiagnosticReason } from '#core/diagnosis/diagnosticFile';
import { type Evidence, evidenceWithoutLine } from '#core/diagnosis/evidence';
import { plainSentence } from '#report/errors/plainSentence';
import { andMore, numberText, withoutControls } from '#report/messageText';
import type { ReportSection } from '#report/reportView';
import { sentencesOf } from '#report/sentences';
import { unreadText } from './otherTexts';

const maxUnread = 20;

export function placeText({ file, line }: Evidence): string {
  const name = withoutControls(file);
  return `${name.length > 200 ? `…${name.slice(-200)}` : name}${line > 0 ? `:${line}` : ''}`;
}

/** Returns why a machine or a member could not be asked. */
export function reasonText(error: unknown): string {
  const sentences = sentencesOf(plainSentence(error, { all: [] }));
  // The first sentence of an error of ssh or kubectl is about a connection to a cluster.
  return sentences
    .slice(Number(hasCode(error, 'connection.tunnelDown', 'connection.tunnelRefused') && sentences.length > 1))
    .join(' ');
}

/**
 * Returns a sentence for each member that could not be asked and each file that could not be read, and one for all
 * unrelated files.
 */
export function unreadLines({ unread: all, cluster }: Diagnosis): readonly string[] {
  // A machine that was reset is a cause.
  const unread = all.filter(
    ({ name }) => !cluster.members.some(({ emptyNode }) => emptyNode?.isComplete && emptyNode.sshHost === name),
  );
  const unrelated = unread.filter(({ reason }) => isUnrelated(reason));
  const listed = unrelated.length > 1 ? unread.filter(({ reason }) => !isUnrelated(reason)) : unread;
  const lines = listed
    .slice(0, maxUnread)
    .map(({ name, reason, error }) =>
      `${placeText(evidenceWithoutLine(name))} ${unreadText(reason)}. ${error ? reasonText(error) : ''}`.trim(),
    );
  const unasked = cluster.files.flatMap(({ name, inquiry }) =>
    inquiry?.error ? `${placeText(evidenceWithoutLine(name))}: ${reasonText(inquiry.error)}` : [],
  );
  return presentItems([
    ...unasked,
    ...lines,
    ...andMore(listed.length - lines.length),
    unrelated.length > 1 &&
      l10n.t('{0} files have nothing about etcd that etcdscope knows.', numberText(unrelated.length)),
  ]);
}

function isUnrelated(reason: UnreadDiagnosticReason): boolean {
  return reason === 'unknown' || reason === 'privateKey';
}

export function unreadSection(diagnosis: Diagnosis): ReportSection | false {
  const items = unreadLines(diagnosis).map(line => [line]);
  const isFolded = items.length === 1 && diagnosis.unread.some(({ reason }) => isUnrelated(reason));
  return items.length > 0 && { title: l10n.t('Not Used'), isFolded, items };
}
