import { isAbsolute } from 'node:path';
import { parseMaxAge } from '#capabilities/backups/check/maxAge';
import { isRecord } from '#core/base/collections';
import { parseRemotePath } from '#core/base/remotePath';
import {
  type ConnectionColor,
  type ConnectionConfiguration,
  certificateSources,
  connectionColors,
  type EtcdPods,
  toSshField,
} from '#core/connections/connectionConfiguration';
import { isPolicyRule } from '#core/encryption/writtenPolicy';
import { type EndpointProblem, parseEndpoint, type Scheme, schemeOf } from './endpointInput';

/**
 * A problem at one place of the setting. Never repeats a value that the user wrote, except the name: it could be a
 * password.
 */
export interface ConfigurationProblem {
  /** The place inside the setting, such as `connections[2].tls.caFile`. */
  readonly path: string;
  /** The name of the connection, if it has one. */
  readonly name?: string;
  readonly kind:
    | EndpointProblem
    | 'laterVersion'
    | 'notAList'
    | 'notAnObject'
    | 'notAText'
    | 'notABoolean'
    | 'missing'
    | 'empty'
    | 'badId'
    | 'duplicateId'
    | 'relativePath'
    | 'certificateWithoutKey'
    | 'keyWithoutCertificate'
    | 'unclearWay'
    | 'notAnAge'
    | 'unknownColor'
    | 'unknownField';
  /** True if the whole connection is ignored because of the problem, false if only this field is. */
  readonly isIgnored: boolean;
}

/**
 * The id is the authority of URIs and part of the names of secrets, so it is limited to characters that are safe in
 * both.
 */
const idPattern = /^[a-z0-9][a-z0-9-]{0,62}$/;

const tlsFiles = ['caFile', 'certificateFile', 'keyFile'] as const;
const tlsFields: readonly string[] = [...tlsFiles, 'serverName', 'source'];
const podFields = ['context', 'namespace', 'selector', 'passwordFrom', 'podImage'];
const entryFields: readonly string[] = [
  'id',
  'name',
  'endpoints',
  'metricsEndpoints',
  'ssh',
  'kubectl',
  'tls',
  'username',
  'readOnly',
  'askBeforeFirstChange',
  'production',
  'label',
  'color',
  'group',
  'delimiter',
  'encryptionConfigurationFile',
  'kmsPlugins',
  'encryptionPolicy',
  'backups',
  'backupPki',
  'backupMaxAge',
  'connectOnStart',
] satisfies readonly (keyof ConnectionConfiguration)[];

/** A configuration that may not have an id yet. */
export type ConnectionFields = Omit<ConnectionConfiguration, 'id'> & { readonly id?: string };

export interface ParsedEntry {
  /** Absent if the entry cannot be used. */
  readonly fields?: ConnectionFields;
  /** What can be read of an entry that cannot be used. It still protects its cluster. */
  readonly remains?: ConnectionFields;
  readonly problems: readonly ConfigurationProblem[];
}

type Report = (path: string, kind: ConfigurationProblem['kind'], isIgnored: boolean) => void;

/**
 * Reads one entry of the setting, whatever its content. The whole entry is ignored if a field is wrong that the
 * connection requires or that could cause harm. Any other wrong field is ignored on its own.
 */
export function parseEntry(entry: unknown, path: string): ParsedEntry {
  const problems: ConfigurationProblem[] = [];
  const report: Report = (at, kind, isIgnored) => problems.push({ path: at, kind, isIgnored });
  if (!isRecord(entry)) {
    report(path, 'notAnObject', true);
    return { problems };
  }
  const reader = new FieldReader(entry, path, report);
  const id = reader.text('id');
  if (id !== undefined && !idPattern.test(id)) {
    report(`${path}.id`, 'badId', true);
  }
  const name = parseName(reader);
  const endpoints = parseEndpoints(entry, `${path}.endpoints`, report);
  // The connection works without them.
  const metricsEndpoints = reader.has('metricsEndpoints')
    ? parseEndpoints({ endpoints: entry.metricsEndpoints }, `${path}.metricsEndpoints`, (at, kind) =>
        report(at, kind, false),
      )
    : [];
  const tls = parseTls(entry.tls, `${path}.tls`, report);
  // Their names are checked before a program gets them.
  const ssh = toSshField(reader.texts('ssh'));
  const kubectl = reader.has('kubectl') ? parsePods(entry.kubectl, `${path}.kubectl`, report) : undefined;
  const canRead = { ssh: ssh !== undefined, kubectl, pod: kubectl && !kubectl.passwordFrom, talosctl: true };
  if ((kubectl && ssh !== undefined) || (tls.source && !canRead[tls.source])) {
    report(path, 'unclearWay', true);
  }
  const username = reader.text('username');
  const label = reader.adornment('label');
  const color = parseColor(reader);
  const group = reader.adornment('group')?.trim();
  const delimiter = reader.adornment('delimiter');
  const encryptionConfigurationFile = parseFile(reader, 'encryptionConfigurationFile');
  const kmsPlugins = parsePlugins(entry.kmsPlugins, `${path}.kmsPlugins`, report);
  const encryptionPolicy = parsePolicy(entry.encryptionPolicy, `${path}.encryptionPolicy`, report);
  const connectOnStart = reader.mark('connectOnStart', false);
  // Settings that protect a connection count as set if they are misspelled or have a wrong type. That is the safe
  // interpretation of a mistake.
  const misspelled = reader.reportUnknown(entryFields).map(field => field.toLowerCase().replace(/[^a-z]/g, ''));
  const readOnly = reader.mark('readOnly', true) || misspelled.includes('readonly');
  const askBeforeFirstChange = reader.mark('askBeforeFirstChange', true);
  const production = reader.mark('production', true) || misspelled.includes('production');

  const fields: ConnectionFields = {
    ...(id !== undefined && { id }),
    name,
    endpoints,
    ...(metricsEndpoints.length > 0 && { metricsEndpoints }),
    ...(ssh !== undefined && { ssh }),
    ...(kubectl && { kubectl }),
    ...(Object.keys(tls).length > 0 && { tls }),
    ...(username && { username }),
    ...(readOnly && { readOnly }),
    ...(askBeforeFirstChange && { askBeforeFirstChange }),
    ...(production && { production }),
    ...(label && { label }),
    ...(color !== undefined && { color }),
    ...(group && { group }),
    ...(delimiter !== undefined && { delimiter }),
    ...(encryptionConfigurationFile !== undefined && { encryptionConfigurationFile }),
    ...(Object.keys(kmsPlugins).length > 0 && { kmsPlugins }),
    ...(Object.keys(encryptionPolicy).length > 0 && { encryptionPolicy }),
    ...parseBackups(reader),
    ...(connectOnStart && { connectOnStart }),
  };
  return problems.some(problem => problem.isIgnored)
    ? { remains: guessPlace(fields, entry), problems }
    : { fields, problems };
}

/**
 * Returns where a broken entry seems to lead, whatever the spelling of its field, and the scheme, user or path of its
 * endpoints.
 */
function guessPlace(
  { kubectl, ssh, ...fields }: ConnectionFields,
  entry: Readonly<Record<string, unknown>>,
): ConnectionFields {
  const endpoints = Object.entries(entry)
    .flatMap(([name, value]) => (/point|url|host|address|server/i.test(name) ? value : []))
    .flatMap(item => (typeof item === 'string' ? item.split(/[\s,;]+/) : []))
    .flatMap(text => [
      text,
      text
        .replace(/^[\w+]*:\/+/, '')
        .replace(/^.*@/, '')
        .replace(/[/?#].*/, ''),
    ])
    .map(text => parseEndpoint(text, 'http'))
    .flatMap(result => ('problem' in result ? [] : result.endpoint));
  return { ...fields, endpoints, ...(ssh && { ssh }), ...(kubectl?.context && kubectl.namespace && { kubectl }) };
}

/** Reads the fields of one object in the setting, and reports those with a wrong type. */
class FieldReader {
  constructor(
    private readonly record: Readonly<Record<string, unknown>>,
    readonly path: string,
    readonly report: Report,
  ) {}

  has(field: string): boolean {
    return this.record[field] !== undefined;
  }

  text(field: string, isIgnored = true): string | undefined {
    const value = this.record[field];
    if (value === undefined || typeof value === 'string') {
      return value;
    }
    this.report(`${this.path}.${field}`, 'notAText', isIgnored);
    return undefined;
  }

  /** Reads a string, or a list of them that is not empty. Of a list with a wrong item, the strings are returned. */
  texts(field: string): readonly string[] {
    const items = this.has(field) ? [this.record[field]].flat() : [];
    const texts = items.filter(item => typeof item === 'string');
    if (texts.length < items.length) {
      this.report(`${this.path}.${field}`, 'notAText', true);
    } else if (this.has(field) && items.length === 0) {
      this.report(`${this.path}.${field}`, 'empty', true);
    }
    return texts;
  }

  /** Reads a string that the connection does not require. */
  adornment(field: string): string | undefined {
    return this.text(field, false);
  }

  mark(field: string, whenUnreadable: boolean): boolean {
    const value = this.record[field] ?? false;
    if (typeof value === 'boolean') {
      return value;
    }
    this.report(`${this.path}.${field}`, 'notABoolean', false);
    return whenUnreadable;
  }

  reportUnknown(known: readonly string[]): readonly string[] {
    const unknown = Object.keys(this.record).filter(field => !known.includes(field));
    for (const field of unknown) {
      this.report(`${this.path}.${field}`, 'unknownField', false);
    }
    return unknown;
  }
}

function parseName(reader: FieldReader): string {
  const name = reader.text('name')?.trim();
  if (!reader.has('name')) {
    reader.report(`${reader.path}.name`, 'missing', true);
  } else if (name === '') {
    reader.report(`${reader.path}.name`, 'empty', true);
  }
  return name ?? '';
}

function parseEndpoints(
  { endpoints: value, tls }: Readonly<Record<string, unknown>>,
  path: string,
  report: Report,
): readonly string[] {
  if (!Array.isArray(value)) {
    report(path, value === undefined ? 'missing' : 'notAList', true);
    return [];
  }
  if (value.length === 0) {
    report(path, 'empty', true);
    return [];
  }
  const items: readonly unknown[] = value;
  const endpoints = new Set<string>();
  const defaultScheme = defaultSchemeOf(items, tls);
  items.forEach((item, index) => {
    const result = typeof item === 'string' ? parseEndpoint(item, defaultScheme) : { problem: 'notAText' as const };
    if ('problem' in result) {
      report(`${path}[${index}]`, result.problem, true);
    } else {
      endpoints.add(result.endpoint);
    }
  });
  return [...endpoints];
}

/**
 * As in etcdctl, certificates imply TLS. All endpoints have the same scheme, so an endpoint with a scheme determines
 * that of the others.
 */
function defaultSchemeOf(endpoints: readonly unknown[], tls: unknown): Scheme {
  const isSecure = endpoints.some(endpoint => typeof endpoint === 'string' && schemeOf(endpoint) === 'https');
  return isSecure || (isRecord(tls) && Object.keys(tls).length > 0) ? 'https' : 'http';
}

function parsePods(value: unknown, path: string, report: Report): EtcdPods {
  const reader = new FieldReader(isRecord(value) ? value : {}, path, report);
  const [context = '', namespace = '', selector = '', passwordFrom, podImage] = podFields.map(field =>
    reader.text(field),
  );
  if (!(context && namespace && selector)) {
    report(path, 'unclearWay', true);
  }
  reader.reportUnknown(podFields);
  return { context, namespace, selector, ...(passwordFrom && { passwordFrom }), ...(podImage && { podImage }) };
}

type Tls = NonNullable<ConnectionConfiguration['tls']>;

function parseTls(value: unknown, path: string, report: Report): Tls {
  if (value !== undefined && !isRecord(value)) {
    report(path, 'notAnObject', true);
    return {};
  }
  const reader = new FieldReader(value ?? {}, path, report);
  const source = certificateSources.find(known => known === reader.text('source'));
  const tls: { -readonly [name in keyof Tls]: Tls[name] } = source ? { source } : {};
  if (!source && reader.has('source')) {
    report(`${path}.source`, 'unclearWay', true);
  }
  for (const field of tlsFiles) {
    const file = reader.text(field);
    if (file) {
      tls[field] = file;
      if (!source && !isFullPath(file)) {
        report(`${path}.${field}`, 'relativePath', true);
      }
    }
  }
  const serverName = reader.text('serverName');
  if (serverName) {
    tls.serverName = serverName;
  }
  if (tls.keyFile !== undefined && tls.certificateFile === undefined) {
    report(`${path}.keyFile`, 'keyWithoutCertificate', true);
  } else if (tls.certificateFile !== undefined && tls.keyFile === undefined) {
    report(`${path}.certificateFile`, 'certificateWithoutKey', true);
  }
  reader.reportUnknown(tlsFields);
  return tls;
}

/** Reads the path of a file that the connection does not require. An invalid path is reported and ignored. */
function parseFile(reader: FieldReader, field: string, isValid = isFullPath): string | undefined {
  const file = reader.adornment(field);
  if (file && !isValid(file)) {
    reader.report(`${reader.path}.${field}`, 'relativePath', false);
    return undefined;
  }
  return file || undefined;
}

export function isBackupLocation(text: string): boolean {
  return isFullPath(text) || parseRemotePath(text) !== undefined;
}

function parseBackups(reader: FieldReader): Pick<ConnectionFields, 'backups' | 'backupPki' | 'backupMaxAge'> {
  const [backups, backupPki] = ['backups', 'backupPki'].map(field => parseFile(reader, field, isBackupLocation));
  const backupMaxAge = reader.adornment('backupMaxAge');
  const isAge = parseMaxAge(backupMaxAge) > 0;
  if (!isAge) {
    reader.report(`${reader.path}.backupMaxAge`, 'notAnAge', false);
  }
  return {
    ...(backups && { backups }),
    ...(backupPki && { backupPki }),
    ...(isAge && backupMaxAge && { backupMaxAge }),
  };
}

/** Reads the paths of sockets by the names of their plugins. Relative paths are reported and ignored. */
function parsePlugins(value: unknown, path: string, report: Report): Readonly<Record<string, string>> {
  if (value !== undefined && !isRecord(value)) {
    report(path, 'notAnObject', false);
    return {};
  }
  const plugins: [name: string, socket: string][] = [];
  for (const [name, socket] of Object.entries(value ?? {})) {
    if (typeof socket !== 'string') {
      report(`${path}.${name}`, 'notAText', false);
    } else if (!isFullPath(socket.replace(/^unix:\/\//, ''))) {
      report(`${path}.${name}`, 'relativePath', false);
    } else {
      plugins.push([name, socket]);
    }
  }
  return Object.fromEntries(plugins);
}

/**
 * Reads the names of providers by resource. A rule that cannot be read counts as one that permits no provider, so that
 * an audit does not pass because of a mistake.
 */
function parsePolicy(
  value: unknown,
  path: string,
  report: Report,
): NonNullable<ConnectionConfiguration['encryptionPolicy']> {
  if (value !== undefined && !isRecord(value)) {
    report(path, 'notAnObject', false);
    return { '*.*': [unreadableRule] };
  }
  return Object.fromEntries(
    Object.entries(value ?? {}).map(([resource, providers]) => {
      if (isPolicyRule(resource, providers)) {
        return [resource, providers];
      }
      report(`${path}.${resource}`, 'notAList', false);
      return [resource, [unreadableRule]];
    }),
  );
}

/** No provider has this name. */
const unreadableRule = '?';

function isFullPath(path: string): boolean {
  return isAbsolute(path) || /^~[/\\]/.test(path);
}

function parseColor(reader: FieldReader): ConnectionColor | undefined {
  const text = reader.adornment('color');
  const color = connectionColors.find(known => known === text);
  if (color === undefined && text !== undefined) {
    reader.report(`${reader.path}.color`, 'unknownColor', false);
  }
  return color;
}
