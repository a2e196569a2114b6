import { reviewWrite } from '../../../capabilities/values/reviewWrite';
import { connectedSource } from '../../shared/connections/connectedSource';
import type { Services } from '../../shared/services';
import { toEncoding } from '../../shared/values/textEncoding';
import { confirmObjection } from '../../shared/writes/confirmObjection';
import { createAskToReplace } from './askToReplace';
import { EncryptionChooser } from './chooseEncryption';
import { confirmBrokenText } from './confirmBrokenText';
import { DocumentSaver } from './documentSaver';
import { presumeForm } from './presumeForm';
import { type Memory, SaveWarning } from './saveWarning';

/** Creates the saver of this window with its questions to the user. */
export function createSaver({ atRest, connections, log }: Services, memory: Memory | undefined): DocumentSaver {
  const warning = new SaveWarning(connections, memory);
  const chooser = new EncryptionChooser(connections);
  return new DocumentSaver({
    askToReplace: createAskToReplace(connections, error => log.error('Reloading a document', error)),
    toEncoding,
    atRest,
    presumeForm,
    chooseEncryption: (target, change) => chooser.choose(target, change),
    confirmBrokenText: (target, error) => confirmBrokenText(connections, target, error),
    confirmWrite: async (target, values) => {
      const { configuration, wholeReader: reader } = await connectedSource(connections, target.connectionId);
      const review = await reviewWrite({ atRest, reader }, target, values, reader.etcdPrefixes);
      if (review.objection) {
        await confirmObjection(configuration, target.key, review, reader.etcdPrefixes);
      } else if (review.isKubernetes && warning.isNeeded(target)) {
        await warning.ask(target, review.remarks);
      }
    },
  });
}
