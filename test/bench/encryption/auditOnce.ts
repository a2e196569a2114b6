/** Runs in its own process: one audit, with the text of an EncryptionConfiguration or without. */
import { measureOnce, peakMegabytes, timed } from '#test/support/sideBySide';

measureOnce(async (core, endpoint, revisions, text) => {
  const options = {
    includesOlderRevisions: revisions === 'all',
    ...(text && { configuration: core.parseEncryptionConfiguration(text) }),
  };
  const store = await core.openEtcd({ endpoints: [endpoint] });
  const figures = await timed(() => core.auditEncryption(store, options)).finally(() => store.close());
  return { ...figures, megabytes: peakMegabytes() };
});
