import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import { DisposableStore } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { onFirstUse } from '../commandRegistry';
import type { Connections } from '../connections/connection';
import type { Log } from '../log';

/** Creates a wrapper that loads the decryption code when it is first used. */
export function createAtRestValues(services: { readonly connections: Connections; readonly log: Log }): AtRestValues {
  const disposables = new DisposableStore();
  const changes = disposables.add(new Emitter<string>());
  const create = async () => {
    const [{ ConnectionVaults }, { watchFile }] = await Promise.all([
      import('#capabilities/encryption/shared/index'),
      import('../afterActivation'),
    ]);
    return new ConnectionVaults({ ...services, watchFile }, id => changes.fire(id));
  };
  const load = disposables.add(onFirstUse(create)).get;
  return {
    onDidChange: changes.event,
    open: async (target, value, options) => (await load()).open(target, value, options),
    seal: async (target, plaintext, options) => (await load()).seal(target, plaintext, options),
    providerCheck: async connectionId => (await load()).providerCheck(connectionId),
    kmsDecrypt: connectionId => async request => (await load()).kmsDecrypt(connectionId)(request),
    kmsKeyId: connectionId => async (plugin, options) => (await load()).kmsKeyId(connectionId)(plugin, options),
    dispose: () => disposables.dispose(),
  };
}
