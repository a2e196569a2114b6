import * as l10n from '@vscode/l10n';
import { connectionColors } from '#core/connections/connectionConfiguration';
import { numberText, shortened } from '#report/messageText';
import type { ConfigurationProblem } from './connectionEntry';

/** Returns what is wrong, and what the consequence is. */
export function connectionProblemSentence({ path, name, kind, isIgnored }: ConfigurationProblem): string {
  const consequence = isIgnored
    ? l10n.t('The connection is ignored until this is corrected.')
    : l10n.t('The rest of the connection is used.');
  const sentence =
    name === undefined
      ? problemTexts[kind](`etcdscope.${path}`)
      : l10n.t("Connection '{0}': {1}", shortened(name), problemTexts[kind](fieldOf(path)));
  return `${sentence} ${consequence}`;
}

/** Returns the field that a path leads to, without the position of the connection in the setting. */
function fieldOf(path: string): string {
  const field = path.replace(/^connections\[\d+\]\.?/, '');
  const endpoint = /^endpoints\[(\d+)\]$/.exec(field)?.[1];
  return endpoint === undefined ? `"${field}"` : l10n.t('endpoint {0}', numberText(Number(endpoint) + 1));
}

const problemTexts: Readonly<Record<ConfigurationProblem['kind'], (place: string) => string>> = {
  laterVersion: place => l10n.t('{0} is from a later version of etcdscope. Update etcdscope.', place),
  notAList: place => l10n.t('{0} must be a list.', place),
  notAnObject: place => l10n.t('{0} must be an object in braces.', place),
  notAText: place => l10n.t('{0} must be a string in quotes.', place),
  notABoolean: place => l10n.t('{0} must be true or false, without quotes.', place),
  missing: place => l10n.t('{0} is missing.', place),
  empty: place => l10n.t('{0} is empty.', place),
  badId: place =>
    l10n.t(
      '{0} can only have lowercase letters, digits and hyphens, 63 at most, and cannot start with a hyphen.',
      place,
    ),
  duplicateId: place => l10n.t('{0} is already the id of an earlier connection.', place),
  unknownScheme: place => l10n.t('{0} must begin with https:// or http://.', place),
  noHost: place => l10n.t('{0} is not a host and port, such as https://10.0.0.1:2379.', place),
  addressZone: place =>
    l10n.t('{0} is an IPv6 address with a zone, which is not supported. Use another address of the member.', place),
  badPort: place => l10n.t('{0} must have a port between 1 and 65535.', place),
  credentialsInside: place =>
    l10n.t(
      '{0} must not contain a user name or password. Enter the user name as "username"; you are asked for the password.',
      place,
    ),
  moreThanHostAndPort: place => l10n.t('{0} must end after the port, without a path.', place),
  relativePath: place => l10n.t('{0} must be an absolute path, or begin with ~/.', place),
  certificateWithoutKey: place => l10n.t('{0} requires a "keyFile".', place),
  keyWithoutCertificate: place => l10n.t('{0} requires a "certificateFile".', place),
  unclearWay: place =>
    l10n.t(
      '{0} does not say how to reach the cluster. Set either "ssh", or "kubectl" with "context", "namespace" and "selector". "tls.source" is the one that is set, or "talosctl".',
      place,
    ),
  notAnAge: place => l10n.t('{0} must be an age such as 24h or 7d.', place),
  unknownColor: place =>
    l10n.t('{0} must be one of {1}.', place, connectionColors.map(color => `"${color}"`).join(', ')),
  unknownField: place => l10n.t('{0} is not a known setting.', place),
};
