import type { Disposable } from '../../core/base/disposable';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import type { AtRest } from './atRestValues';
import { ConnectionVaults } from './connectionVaults';

/**
 * Returns what decrypts and encrypts values with the `encryptionConfigurationFile` and the `kmsPlugins` of a connection, whichever source they
 * are from. The file is read with the first value that requires it. Dispose the result to close the plugins.
 */
export function openAtRest(configuration: ConnectionConfiguration): AtRest & Disposable {
  const ignore = () => undefined;
  const never = () => ({ dispose: ignore });
  const connections = { find: () => ({ configuration }), onDidChangeState: never, onDidChangeList: never };
  return new ConnectionVaults({ connections, log: { info: ignore }, watchFile: never }, ignore);
}
