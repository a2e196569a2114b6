import * as l10n from '@vscode/l10n';
import type { AuditRequest } from '#capabilities/encryption/index';
import { askConfigurationFile } from '../../shared/atRest/askConfigurationFile';
import type { Services } from '../../shared/services';

/**
 * Asks for the EncryptionConfiguration to compare with: that of the connection, one found on this machine, any other
 * file, or none. Returns undefined if the user closed the list or the file cannot be used.
 */
export async function chooseConfiguration(
  services: Pick<Services, 'connections'>,
  request: AuditRequest,
): Promise<AuditRequest | undefined> {
  const { configurationFile, ...rest } = request;
  const own = services.connections.find(request.connectionId)?.configuration.encryptionConfigurationFile;
  const answer = await askConfigurationFile({
    title: l10n.t('Audit Encryption at Rest'),
    placeHolder: l10n.t('Choose the EncryptionConfiguration of the API server to compare with'),
    files: [configurationFile, own],
    without: { description: l10n.t('shows what is encrypted, but not whether the key is current') },
  });
  return answer && { ...rest, ...(answer.file !== undefined && { configurationFile: answer.file }) };
}
