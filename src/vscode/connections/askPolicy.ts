import * as l10n from '@vscode/l10n';
import type { EncryptionPolicy } from '../../core/encryption';
import { askResources } from '../shared/atRest/askResources';
import { pickSeveral } from '../shared/dialogs/pickSeveral';

/** As in the table of providers on kubernetes.io, "Encrypting Confidential Data at Rest", strongest first. */
const providers = ['kms v2', 'secretbox', 'aesgcm', 'aescbc'] as const;

/**
 * Asks which resources must be encrypted, and with which providers. Returns an empty policy if no resource is selected, and
 * undefined if the user closes a dialog.
 */
export async function askPolicy(title: string, current: EncryptionPolicy): Promise<EncryptionPolicy | undefined> {
  const names = Object.keys(current);
  const resources = await askResources({
    title,
    placeholder: l10n.t('Choose the resources that must be encrypted at rest'),
    picked: names.length > 0 ? names : ['secrets'],
  });
  if (resources === undefined || resources.length === 0) {
    return resources && {};
  }
  const permitted = new Set(Object.values(current).flat());
  const items = [...new Set([...providers, ...permitted])].map(label => ({
    label,
    picked: permitted.size === 0 || permitted.has(label),
  }));
  const placeholder = l10n.t('Choose the permitted providers, or none to permit all');
  const chosen = await pickSeveral(items, { title, placeholder, ignoreFocusOut: true });
  return chosen && Object.fromEntries(resources.map(resource => [resource, chosen.map(({ label }) => label)]));
}
