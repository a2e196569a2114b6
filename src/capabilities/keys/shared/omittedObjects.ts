/** Says which objects of Kubernetes do not return as they were, and why. See `ReturningChanges`. */
import * as l10n from '@vscode/l10n';
import { namesOf } from '#report/keyInput';
import { keysText } from '#report/messageText';

export function recreatedText(keys: readonly Uint8Array[]): string {
  return l10n.t('Not written, because their controllers create them, such as Pods: {0}.', keysText(keys.length));
}

export function ownerlessText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    'NOT WRITTEN, because their owners do not exist, or their namespace is being deleted: {0}. Kubernetes would delete them again.',
    namesOf(keys),
  );
}

export function emptiedText(keys: readonly Uint8Array[]): string {
  return l10n.t(
    '⚠ DATA NOT RESTORED: these claims get new, EMPTY volumes, because theirs were deleted or belong to other claims: {0}.',
    namesOf(keys),
  );
}

/**
 * @param next How to finish. Without it, nothing has failed: another client has written the objects before they got
 * their owners.
 */
export function withoutOwnerText(keys: readonly Uint8Array[], next: string | undefined): string {
  return [
    l10n.t('Restored, but possibly WITHOUT THEIR OWNERS: {0}.', namesOf(keys)),
    next ?? l10n.t('Another client has written them in the meantime. Check their ownerReferences.'),
  ].join(' ');
}
