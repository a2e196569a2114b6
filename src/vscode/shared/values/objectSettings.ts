import * as vscode from 'vscode';
import { settings } from '#manifest/ids';

/** Returns the form in which objects open, according to the settings. */
export function objectSettings(): { readonly language: 'json' | 'yaml'; readonly hideManagedFields: boolean } {
  const configuration = vscode.workspace.getConfiguration(settings.section);
  return {
    language: configuration.get<unknown>(settings.kubernetesLanguage) === 'json' ? 'json' : 'yaml',
    hideManagedFields: configuration.get<unknown>(settings.kubernetesHideManagedFields) !== false,
  };
}
