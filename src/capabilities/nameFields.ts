/** The input fields for names, which `withResolvedName` turns into keys, and for the name of an earlier state. */
import * as l10n from '@vscode/l10n';
import { argument, field, type InputField, inTerminal, required } from './capability';

/** Returns the argument of a capability that takes a key, a prefix or the name of an object. */
export function nameField(naming: NonNullable<InputField['naming']>, description: string): InputField<string> {
  return { ...argument((naming === 'query' ? field.text : field.key)(description)), naming };
}

export const objectField = (naming: InputField['naming'] = 'read') =>
  required(nameField(naming, l10n.t('A key, or an object as for kubectl: deploy/web.')));

export const prefixField = (naming: InputField['naming'] = 'read') =>
  nameField(naming, l10n.t('A prefix, or objects as for kubectl: pods, deploy/web. Default: all keys.'));

/** An option, which `withResolvedPrefix` turns into a key. */
export const prefixOption = () => field.key(l10n.t('Only keys with this prefix, or objects as for kubectl.'));

/** The options that belong to a {@link nameField}. */
export const namespaceFields = () => ({
  namespace: field.text(l10n.t('The Kubernetes namespace.')),
  allNamespaces: field.flag(l10n.t('All Kubernetes namespaces.')),
});

/**
 * What can follow a {@link nameField}. `withResolvedName` decides whether a second word is the name of an object, as in
 * `pod web`, or the end of a range, as in `k1 k5`.
 */
export const rangeFields = (moreDescription: string) => ({
  more: inTerminal(argument(field.texts(moreDescription))),
  rangeEnd: inTerminal(field.key(l10n.t('The key before which the range ends; \\x00 for no end.'))),
});

export const earlierStateFields = () => ({
  from: argument(
    field.source(
      l10n.t('The earlier state: a snapshot, a write-ahead log or a connection. Default: the same keyspace.'),
    ),
  ),
  since: field.text(l10n.t('The revision or the time of the earlier state: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.')),
});
