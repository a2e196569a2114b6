import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { durationText, nameText, shortened } from '#report/messageText';
import type { ObjectDetails } from './objectDetails';

/** Returns the details as short texts, the most important first: "3d", "Deployment/web". */
export function detailTexts(details: ObjectDetails, now: number): string[] {
  const { createdAt, owner, isTerminating, encryptedBy, isDecrypted, isCorrupted, status, preview } = details;
  // Without the usual status, a bad one stands out.
  const isUsual = status === 'Running' && details.health === 'good';
  return presentItems([
    isCorrupted && l10n.t('not decodable'),
    ...(encryptedBy === undefined || isDecrypted ? [] : [l10n.t('encrypted'), nameText(encryptedBy)]),
    details.isPlaintextSecret && l10n.t('plaintext'),
    status === undefined || isUsual ? undefined : shortened(status),
    isTerminating && status !== 'Terminating' && 'Terminating',
    details.valueName !== undefined && shortened(details.valueName),
    details.hasLease && l10n.t('lease'),
    preview !== undefined && shortened(preview),
    createdAt !== undefined && durationText(now - createdAt, 'narrow'),
    // A narrow view has no room for both.
    owner === undefined || status !== undefined ? undefined : nameText(owner),
  ]);
}

/** Returns the details in full words, including the time of creation. */
export function detailSentences(details: ObjectDetails, now: number): string[] {
  const { createdAt, generation, owner, isTerminating, encryptedBy, isDecrypted, isCorrupted } = details;
  return presentItems([
    isCorrupted && l10n.t('Cannot be decoded. Check with kubectl whether the API server can read it'),
    encryptedBy !== undefined && l10n.t('Encrypted at rest by {0}', nameText(encryptedBy)),
    details.status !== undefined && l10n.t('Status: {0}', shortened(details.status)),
    details.valueName !== undefined && l10n.t('From its value: {0}', shortened(details.valueName)),
    details.hasLease && l10n.t('Has a lease'),
    isDecrypted && l10n.t('Decrypted on this machine to show these details'),
    isTerminating && l10n.t('Terminating: its deletion was requested'),
    createdAt !== undefined && createdText(createdAt, now),
    generation !== undefined && l10n.t('Generation {0}', generation),
    owner !== undefined && l10n.t('Controlled by {0}', nameText(owner)),
  ]);
}

function createdText(createdAt: number, now: number): string {
  const time = new Date(createdAt).toISOString().replace('.000Z', 'Z');
  return l10n.t('Created {0} ago, {1}', durationText(now - createdAt), time);
}
