/** Exports and imports connections as a file, for a colleague or a different machine. An imported file is untrusted. */
import { isRecord } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { isLaterVersion } from '#core/base/storedFormats';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { type ConfigurationProblem, parseEntry } from './connectionEntry';
import { parseSettingsText } from './parseSettingsText';

export type SharedConnection = Omit<ConnectionConfiguration, 'id' | 'connectOnStart'>;

export interface ConnectionImport {
  readonly added: readonly SharedConnection[];
  /** The names that are taken. These entries are not imported. */
  readonly taken: readonly string[];
  /**
   * The names of the entries that become production or read-only, because an existing connection to one of their
   * endpoints is.
   */
  readonly marked: readonly string[];
  /** Entries and fields that are not imported, because they are wrong or unknown. */
  readonly problems: readonly ConfigurationProblem[];
}

const setting = 'etcdscope.connections';
export const maxImported = 200;

/**
 * Removes `id`, which can have permissions and stored secrets on the other machine, and `connectOnStart`, because an
 * imported connection must not connect without a click. The locations of backups would start ssh without one.
 */
function shared({
  id: _id,
  connectOnStart: _start,
  backups: _backups,
  backupPki: _pki,
  ...fields
}: Omit<ConnectionConfiguration, 'id'> & { id?: string }) {
  return fields;
}

/**
 * Returns the content of the file. Parsed connections have only known fields, so a password that somebody wrote into
 * the settings is not exported.
 */
export function connectionsFileText(connections: readonly (SharedConnection | ConnectionConfiguration)[]): string {
  return `${JSON.stringify({ [setting]: connections.map(shared) }, undefined, 2)}\n`;
}

/**
 * Returns what a file would add. An import never changes an existing connection. Returns undefined if the text is not
 * such a file, or has too many entries.
 * @throws EtcdscopeError `configuration.invalid` with the reason `laterVersion`.
 */
export function planImport(text: string, existing: readonly ConnectionConfiguration[]): ConnectionImport | undefined {
  // People also copy the setting from their settings.json. A .code-workspace has it one level deeper.
  const content = parseSettingsText(text);
  const entries = (isRecord(content?.settings) ? content.settings : content)?.[setting];
  if (isLaterVersion('connectionsFile', content) || isLaterVersion('connections', entries)) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'laterVersion' });
  }
  if (!Array.isArray(entries) || entries.length > maxImported) {
    return undefined;
  }
  const parsed = entries.map((entry, index) => parseEntry(entry, `connections[${index}]`));
  // Ids count as taken names too, because the command line finds a connection by either.
  const names = new Set(existing.flatMap(({ id, name }) => [id, name.toLowerCase()]));
  const added: SharedConnection[] = [];
  const taken: string[] = [];
  const marked: string[] = [];
  for (const fields of parsed.flatMap(entry => entry.fields ?? [])) {
    if (names.has(fields.name.toLowerCase())) {
      taken.push(fields.name);
      continue;
    }
    names.add(fields.name.toLowerCase());
    const addresses = new Set(fields.endpoints.map(addressOf));
    const same = existing.filter(({ endpoints }) => endpoints.some(endpoint => addresses.has(addressOf(endpoint))));
    const marks = (['production', 'readOnly'] as const).filter(mark => !fields[mark] && same.some(each => each[mark]));
    if (marks.length > 0) {
      marked.push(fields.name);
    }
    added.push({ ...shared(fields), ...Object.fromEntries(marks.map(mark => [mark, true])) });
  }
  return { added, taken, marked, problems: parsed.flatMap(({ problems }) => problems) };
}

function addressOf(endpoint: string): string {
  return endpoint.replace(/^\w+:\/\//, '').toLowerCase();
}
