import type { ErrorCode } from '#core/base/errors';
import { dumpTexts } from './texts/dumpTexts';
import { encryptionTexts } from './texts/encryptionTexts';
import type { ErrorText } from './texts/errorText';
import { folderTexts } from './texts/folderTexts';
import { inputTexts } from './texts/inputTexts';
import { operationTexts } from './texts/operationTexts';
import { planTexts } from './texts/planTexts';
import { reachingTexts } from './texts/reachingTexts';
import { snapshotTexts } from './texts/snapshotTexts';
import { storeTexts } from './texts/storeTexts';
import { tlsTexts } from './texts/tlsTexts';
import { userTexts } from './texts/userTexts';

/** Returns the texts of all error codes. A code without texts does not compile. */
export function errorTexts(): Readonly<Record<ErrorCode, ErrorText>> {
  return {
    ...reachingTexts(),
    ...tlsTexts(),
    ...storeTexts(),
    ...snapshotTexts(),
    ...operationTexts(),
    ...encryptionTexts(),
    ...userTexts(),
    ...inputTexts(),
    ...dumpTexts(),
    ...planTexts(),
    ...folderTexts(),
  };
}
