/** The questions before a document is written: at most one, unless it conflicts with a different write. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { describeWrite } from '#capabilities/describeWrite';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { changeLine, connectionLine, fieldLines } from '#capabilities/keys/shared/changeLines';
import { mayBeProduction } from '#capabilities/protection';
import { remarkLines } from '#capabilities/values/shared/remark';
import { objectionLines, type WriteReview } from '#capabilities/values/shared/reviewWrites';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { quoted } from '#report/keyInput';
import { andMore, shortened } from '#report/messageText';
import { connectedSource } from '../../shared/connections/connectedSource';
import { showWarningMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { uriFromKey } from '../../shared/targets/keyUri';
import { confirmedFiles } from '../../shared/values/confirmedFiles';
import { confirmObjection } from '../../shared/writes/confirmObjection';
import { withFewFields } from '../../shared/writes/questionLines';
import { findOpenDocument } from '../openDocuments';
import { findDocumentProblems } from './documentProblems';
import { bypassLines } from './saveLines';
import type { DocumentSaverOptions } from './saveRequest';
import { SaveWarning } from './saveWarning';

/** The maximum number of problems that a dialog names. */
const maxProblems = 2;

/** What the answers of one save remember, besides the objections. */
const isAsked = 'asked';

export function createConfirmSave({ connections, storage, atRest }: Services): DocumentSaverOptions['confirmWrite'] {
  const warning = new SaveWarning(connections, storage);
  return async ({ target, entry, origin }, write, review, accepted) => {
    const { connectionId, key } = target;
    const { configuration, etcdPrefixes } = await connectedSource(connections, connectionId);
    const objections = listObjections(review).filter(objection => !accepted.has(objection));
    const id = uriFromKey(target, { entry }).toString();
    // Load Value from File… has asked already, and other extensions have no document.
    const document = origin && !confirmedFiles.has(id) && !accepted.has(isAsked) ? findOpenDocument(id) : undefined;
    const problems = document ? await findDocumentProblems(document) : [];
    const isProduction = mayBeProduction(configuration);
    if (document && (isProduction || problems.length > 0) && review.objection !== 'placeholder') {
      await connections.allowChanges(connectionId);
      const context = { decrypt: decrypting({ atRest }, connectionId, undefined) };
      const described = await describeWrite(key, write.before?.value, write.value, etcdPrefixes, context, {
        showsValue: true,
      });
      const changes = write.before
        ? fieldLines(described, '').filter(Boolean)
        : [changeLine(described, [undefined, write.value.length])];
      await askWithChanges(document, configuration, { key, review, problems, changes });
      accepted.add(isAsked);
    } else {
      const needsWarning =
        review.isKubernetes && !review.objection && !accepted.has(isAsked) && warning.isNeeded(target);
      // One question covers the first change and the warning, except in production.
      const lines = needsWarning && !isProduction ? bypassLines(key, review.remarks) : undefined;
      const wasAsked = await connections.allowChanges(connectionId, lines);
      if (wasAsked && lines) {
        warning.skip(target);
      } else if (needsWarning) {
        await warning.ask(target, review.remarks);
      }
      if (objections.length > 0) {
        await confirmObjection(configuration, key, review);
      }
    }
    for (const objection of objections) {
      accepted.add(objection);
    }
  };
}

function listObjections({ objection, remarks }: WriteReview): readonly string[] {
  const reasons = remarks.filter(({ level }) => level === objection).map(({ sentence }) => sentence);
  return objection ? [objection, ...reasons] : [];
}

interface SaveQuestion {
  readonly key: Uint8Array;
  readonly review: WriteReview;
  readonly problems: readonly string[];
  /** The lines that say what changes. */
  readonly changes: readonly string[];
}

/** @throws EtcdscopeError `cancelled` unless the user saves. */
async function askWithChanges(
  { uri }: vscode.TextDocument,
  configuration: ConnectionConfiguration,
  { key, review, problems, changes }: SaveQuestion,
): Promise<void> {
  const { lines, isCut } = withFewFields(
    presentItems([
      connectionLine(configuration),
      ...[...problems.slice(0, maxProblems), ...andMore(problems.length - maxProblems)].map(problem => `⚠ ${problem}`),
      ...(review.objection ? objectionLines(review) : remarkLines(review.remarks)).map(line => `⚠ ${line}`),
      review.isKubernetes && l10n.t('This bypasses the Kubernetes API server, with its admission and validation.'),
      ...changes.map(line => line.trim()),
    ]),
  );
  const hasProblems = problems.length > 0 || review.objection !== undefined;
  const question = hasProblems
    ? l10n.t('{0} has problems. Save it anyway?', quoted(key))
    : l10n.t('Save {0} to {1}?', quoted(key), shortened(configuration.name));
  const save = hasProblems ? l10n.t('Save Anyway') : l10n.t('Save');
  const showAll = l10n.t('Review Changes…');
  // Enter presses the first button, and must not write a value with problems.
  const buttons = presentItems([hasProblems && l10n.t('Keep Editing'), save, isCut && showAll]);
  const answer = await showWarningMessage(question, { modal: true, detail: lines.join('\n') }, ...buttons);
  if (answer === showAll) {
    void vscode.commands.executeCommand(commands.saveTogether, uri, { isAlone: true });
  }
  if (answer !== save) {
    throw new EtcdscopeError('cancelled');
  }
}
