import type { EncryptionConfiguration } from './encryptionConfiguration';
import { ConfigurationText } from './internal/configuration/configurationText';
import { readEntries } from './internal/configuration/readEntries';

/**
 * Parses an EncryptionConfiguration in YAML or JSON, as an API server does.
 *
 * @throws {ConfigurationError} with the position of each problem that prevents an API server from starting with the
 * file. Only {@link EncryptionKey} contains secrets, the error does not.
 */
export function parseEncryptionConfiguration(text: string): EncryptionConfiguration {
  const parsed = new ConfigurationText(text);
  return readEntries(parsed.readFirst(), parsed.problems);
}
