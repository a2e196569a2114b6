/** What `register.ts` loads on first use. */
export { createDocuments } from './createDocuments';
export { toggleManagedFields } from './opening/objectForms';
export { openAs } from './opening/openAs';
export { editDecryptedValue } from './saving/backupNotice';
export { saveTogether } from './saving/saveTogether';
export { editEntry } from './secrets/editEntry';
export { SecretPanels } from './secrets/openSecretPanels';
export { setRevealed } from './secrets/revealValues';
