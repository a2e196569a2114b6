import type { Disposable } from '#core/base/disposable';
import type { Source } from '../../source';
import type { AtRest } from './atRestValues';
import { ConnectionVaults } from './vaultsByConnection';

/**
 * Returns what decrypts and encrypts values with the `encryptionConfigurationFile` and the `kmsPlugins` of a
 * connection, whichever source they are from. The file is read with the first value that requires it. Dispose the
 * result to close the plugins.
 */
export function openAtRest({
  configuration,
  etcdPrefixes,
  wholeReader,
}: Pick<Source, 'configuration' | 'etcdPrefixes'> & Partial<Pick<Source, 'wholeReader'>>): AtRest & Disposable {
  const ignore = () => undefined;
  const never = () => ({ dispose: ignore });
  const connections = {
    find: () => ({ configuration, etcdPrefixes, source: { wholeReader } }),
    onDidChangeState: never,
    onDidChangeList: never,
  };
  return new ConnectionVaults({ connections, log: { info: ignore }, watchFile: never }, ignore);
}
