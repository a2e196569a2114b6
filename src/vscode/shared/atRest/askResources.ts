import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { showInputBox } from '../dialogs/dialogs';
import { pickSeveral } from '../dialogs/pickSeveral';

interface ResourceQuestion {
  readonly title: string;
  readonly placeholder: string;
  /** The resources that are selected at first. */
  readonly picked: readonly string[];
}

/**
 * Asks for resources, named as in an EncryptionConfiguration: `secrets`, `*.apps`, `*.*`. Returns undefined if the user
 * closes a dialog.
 */
export async function askResources({
  title,
  placeholder,
  picked,
}: ResourceQuestion): Promise<readonly string[] | undefined> {
  const other = { label: l10n.t('Others…'), description: l10n.t('such as widgets.example.com or *.apps') };
  const usual: readonly vscode.QuickPickItem[] = [
    { label: 'secrets' },
    { label: 'configmaps' },
    { label: '*.*', description: l10n.t('every resource') },
  ];
  const own = picked.filter(name => !usual.some(({ label }) => label === name)).map(label => ({ label }));
  const choices = [...usual, ...own].map(item => ({ ...item, picked: picked.includes(item.label) }));
  const chosen = await pickSeveral([...choices, other], { title, placeholder, ignoreFocusOut: true });
  const named = chosen?.includes(other) ? await askNames(title) : [];
  return chosen && named && [...chosen.filter(item => item !== other).map(({ label }) => label), ...named];
}

const resourceName = /^(\*|[a-z0-9]([a-z0-9-]*[a-z0-9])?)(\.(\*|[a-z0-9.-]*))?$/;

async function askNames(title: string): Promise<readonly string[] | undefined> {
  const names = (text: string) => text.split(/[\s,]+/).filter(name => name !== '');
  const text = await showInputBox({
    title,
    prompt: l10n.t('Resources with their group, separated by commas'),
    placeHolder: 'widgets.example.com, *.apps',
    validateInput: value =>
      names(value).every(name => resourceName.test(name))
        ? undefined
        : l10n.t('Enter resources as name.group, in lowercase.'),
  });
  return text === undefined ? undefined : names(text);
}
