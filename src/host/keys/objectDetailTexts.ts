import * as l10n from '@vscode/l10n';
import { nameText } from '../../report/messageText';
import { numberText, textLanguage } from '../../report/numberText';
import type { ObjectDetails } from './objectDetails';

const second = 1000;

const minute = 60 * second;

const hour = 60 * minute;

const day = 24 * hour;

const year = 365 * day;

/** A unit is used for two or more of it, so that an age is never rounded by half: 119 minutes, then 2 hours. */
const units = [
  ['year', year],
  ['day', day],
  ['hour', hour],
  ['minute', minute],
] as const;

/** Returns the details as short texts, the most important first: "3d", "Deployment/web". */
export function detailTexts(details: ObjectDetails, now: number): string[] {
  const { createdAt, owner, isTerminating, encryptedBy, isDecrypted, isCorrupted } = details;
  return [
    ...(isCorrupted ? [l10n.t('not decodable')] : []),
    ...(encryptedBy === undefined || isDecrypted ? [] : [l10n.t('encrypted'), nameText(encryptedBy)]),
    ...(isTerminating ? [l10n.t('terminating')] : []),
    ...(createdAt === undefined ? [] : [ageText(now - createdAt, 'narrow')]),
    ...(owner === undefined ? [] : [nameText(owner)]),
  ];
}

/** Returns the details in full words, including the time of creation. */
export function detailSentences(details: ObjectDetails, now: number): string[] {
  const { createdAt, generation, owner, isTerminating, encryptedBy, isDecrypted, isCorrupted } = details;
  return [
    ...(isCorrupted ? [l10n.t('Cannot be decoded. Check with kubectl whether the API server can read it')] : []),
    ...(encryptedBy === undefined ? [] : [l10n.t('Encrypted at rest by {0}', nameText(encryptedBy))]),
    ...(isDecrypted ? [l10n.t('Decrypted on this machine to show these details')] : []),
    ...(isTerminating ? [l10n.t('Terminating: its deletion was requested')] : []),
    ...(createdAt === undefined ? [] : [createdText(createdAt, now)]),
    ...(generation === undefined ? [] : [l10n.t('Generation {0}', generation)]),
    ...(owner === undefined ? [] : [l10n.t('Controlled by {0}', nameText(owner))]),
  ];
}

function createdText(createdAt: number, now: number): string {
  const time = new Date(createdAt).toISOString().replace('.000Z', 'Z');
  return l10n.t('Created {0} ago, {1}', ageText(now - createdAt, 'long'), time);
}

/** Formats an age. Clocks can differ, so an object that was created in the future has an age of 0. */
function ageText(milliseconds: number, unitDisplay: 'narrow' | 'long'): string {
  const [unit, length] = units.find(([, size]) => milliseconds >= 2 * size) ?? ['second', second];
  const count = Math.max(0, Math.floor(milliseconds / length));
  return new Intl.NumberFormat(textLanguage, { style: 'unit', unit, unitDisplay }).format(count);
}

/** Returns a text such as "5 minutes", without smaller units. */
export function durationText(milliseconds: number): string {
  return ageText(milliseconds, 'long');
}

/** Returns a text such as "1 key" or "1,234 keys". */
export function keysText(count: number): string {
  return count === 1 ? l10n.t('1 key') : l10n.t('{0} keys', numberText(count));
}
