import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Drift } from '#capabilities/keys/shared/folders';
import { asUnwritable } from '#capabilities/outputFile';
import { ruleNameOf } from '#core/folders/ignoredFields';
import { escapeWildcards } from '#core/folders/keyRules';
import { projectFileName } from '#core/folders/ownFiles';
import { addRules } from '#core/folders/projectFile';
import { findDifferingPaths } from '#core/formats/takeFields';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { containsSecret } from '#core/secrets/secretText';
import { readValueFields } from '#core/values/valueFields';
import { firstNames, shortened } from '#report/messageText';
import { offerCommands, showInformationMessage, showQuickPick } from '../../shared/dialogs/dialogs';
import type { ReviewRow } from '../../shared/review/review';

/** Asks what to ignore of some rows, and adds these rules to the repository. Returns false if the user declines. */
export async function ignoreRows(
  { folder, rules }: Drift,
  ticked: readonly ReviewRow[],
  etcdPrefixes: EtcdPrefixes,
): Promise<boolean> {
  const keys = ticked.map(({ key }) => rules.patternOf(key));
  const inKeys = ticked.flatMap(row =>
    listTickedFields(row, etcdPrefixes).map(field => ({ key: rules.patternOf(row.key), field })),
  );
  const fields = [...new Set(inKeys.map(({ field }) => field))];
  const names = firstNames(fields, 5, shortened);
  const ofFields = [
    { label: l10n.t('These Fields in These Keys'), detail: names, rules: inKeys },
    { label: l10n.t('These Fields in All Keys'), detail: names, rules: fields.map(field => ({ field })) },
  ];
  const ofKeys = { label: l10n.t('The Whole Keys'), detail: firstNames(keys, 5, shortened), rules: keys };
  const title = l10n.t('Ignore from Now On');
  const chosen = await showQuickPick([...(fields.length > 0 ? ofFields : []), ofKeys], { title });
  if (!chosen) {
    return false;
  }
  const path = await addRules(folder.path, chosen.rules).catch(error => {
    throw asUnwritable(projectFileName, error);
  });
  void offerCommands(showInformationMessage, l10n.t('Added the rules to {0}.', basename(path)), [
    l10n.t('Open File'),
    'vscode.open',
    vscode.Uri.file(path),
  ]);
  return true;
}

/** Returns the patterns of the fields that the ticks of a row would change. */
function listTickedFields({ key, change, choice }: ReviewRow, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const value = typeof choice === 'object' ? choice.value : change?.value;
  const before = change?.before && readValueFields(key, change.before.value, etcdPrefixes);
  const after = value && readValueFields(key, value, etcdPrefixes);
  const paths = before === undefined || after === undefined ? [] : findDifferingPaths(before, after);
  // The name of a field can be a token, which must not get into the repository.
  const names = paths.map(ruleNameOf).filter(name => name !== '' && !containsSecret(name, 'field'));
  return [...new Set(names)].map(escapeWildcards);
}
