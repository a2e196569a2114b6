import { loadKubernetes } from '../../../core/lazy';
import type { Services } from '../../../host/services';
import { isKubernetesObject, isListedByApiServer, isObjectKey } from '../../../host/values/documentFormat';
import { loadCodec } from '../../../host/values/encodeDocument';
import { createAskToReplace } from './askToReplace';
import { EncryptionChooser } from './chooseEncryption';
import { confirmBrokenText } from './confirmBrokenText';
import { DocumentSaver } from './documentSaver';
import { presumeForm } from './presumeForm';
import { type Memory, SaveWarning } from './saveWarning';

/** Creates the saver of this window with its questions to the user. Loaded with the first save. */
export function createSaver({ atRest, connections, log }: Services, memory: Memory | undefined): DocumentSaver {
  const warning = new SaveWarning(connections, memory);
  const chooser = new EncryptionChooser(connections);
  return new DocumentSaver({
    askToReplace: createAskToReplace(connections, error => log.error('Reloading a document', error)),
    loadCodec,
    atRest,
    presumeForm,
    chooseEncryption: (target, change) => chooser.choose(target, change),
    confirmBrokenText: (target, error) => confirmBrokenText(connections, target, error),
    confirmWrite: async (target, value) => {
      const { key } = target;
      const isObject = isKubernetesObject((await loadKubernetes()).decodeValue(key, value));
      if (!isObject && isListedByApiServer(key)) {
        await warning.askAboutInvalidObject(target);
      } else if ((isObject || isObjectKey(key)) && warning.isNeeded(target)) {
        await warning.ask(target);
      }
    },
  });
}
