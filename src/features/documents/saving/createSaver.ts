import { isKubernetesObject, isListedByApiServer, isObjectKey } from '../../../capabilities/values/documentFormat';
import { loadCodec } from '../../../capabilities/values/encodeDocument';
import { reviewEdit } from '../../../capabilities/values/reviewEdit';
import { loadKubernetes } from '../../../core/lazy';
import type { Services } from '../../../host/services';
import { toEncoding } from '../../../host/values/textEncoding';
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
    loadCodec: async () => ({ ...(await loadCodec()), toEncoding }),
    atRest,
    presumeForm,
    chooseEncryption: (target, change) => chooser.choose(target, change),
    confirmBrokenText: (target, error) => confirmBrokenText(connections, target, error),
    confirmWrite: async (target, value, edit) => {
      const { key } = target;
      const isObject = isKubernetesObject((await loadKubernetes()).decodeValue(key, value));
      if (!isObject && isListedByApiServer(key)) {
        await warning.askAboutInvalidObject(target);
        return;
      }
      const source = { atRest, reader: connections.find(target.connectionId)?.source?.wholeReader };
      const remarks = edit ? await reviewEdit(source, target, { ...edit, edited: value }) : [];
      if (remarks.some(({ level }) => level === 'refused' || level === 'omitted')) {
        await warning.askAboutRemarks(target, remarks);
      } else if ((isObject || isObjectKey(key)) && warning.isNeeded(target)) {
        await warning.ask(target, remarks);
      }
    },
  });
}
