/** What the files of a member show: certificates, its manifest, its settings and its data directory. */

import { X509Certificate } from 'node:crypto';
import { hasValidSignature } from '../etcd/clusterTypes';
import { readYamlDocument } from '../kubernetes/decodedValue';
import { childOf, fieldAt, type JsonValue, listAt, numberAt, textAt } from '../kubernetes/json';
import { hasEtcdSettings } from '../operations/checkEtcdUpgrade';
import type { LogState } from '../snapshot/logFiles';
import type { SnapshotDescription } from '../snapshot/snapshotDescription';
import type { Evidence } from './evidence';

export interface FoundCertificate {
  readonly certificate: X509Certificate;
  /** What it is used for, judged by its content and by the name of its file. */
  readonly role: 'ca' | 'server' | 'peer' | 'client';
  /** The other certificates of its file, which can be intermediate ones. */
  readonly chain: readonly X509Certificate[];
  readonly evidence: Evidence;
}

/** A bundle of the public authorities has about 150. */
const maxCertificates = 20;

/** Returns the certificates in a PEM file. Nothing else in it is read, such as a private key. */
export function readCertificates(file: string, lines: ReadonlyMap<number, string>): readonly FoundCertificate[] {
  const found: (readonly [line: number, certificate: X509Certificate])[] = [];
  let start = 0;
  let body = '';
  for (const [number, line] of lines) {
    if (line.includes('-----BEGIN CERTIFICATE-----')) {
      start = number;
      body = '';
    } else if (start > 0 && line.includes('-----END')) {
      try {
        found.push([start, new X509Certificate(Buffer.from(body, 'base64'))]);
      } catch {
        // The file is then listed as not understood.
      }
      start = 0;
    } else if (start > 0) {
      body += line.trim();
    }
    if (found.length === maxCertificates) {
      break;
    }
  }
  const name = file.slice(file.lastIndexOf('/') + 1);
  const chain = found.map(([, certificate]) => certificate);
  return found.map(([line, certificate]) => ({
    ...certificateOf(certificate, inferRole(certificate, name), file, line),
    chain,
  }));
}

function inferRole(certificate: X509Certificate, fileName: string): FoundCertificate['role'] {
  const isClient = /(?<!server-)client|admin/.test(fileName) || !certificate.subjectAltName;
  if (certificate.ca) {
    return 'ca';
  }
  if (/peer/.test(fileName)) {
    return 'peer';
  }
  return isClient ? 'client' : 'server';
}

export function certificateOf(
  certificate: X509Certificate,
  role: FoundCertificate['role'],
  file: string,
  line = 0,
): FoundCertificate {
  const { subject = '', validTo, subjectAltName = '' } = certificate;
  const text = [subject.replaceAll('\n', ', '), `notAfter=${validTo}`, subjectAltName].join(' ').trim().slice(0, 1000);
  return { certificate, role, chain: [], evidence: { file, line, text, time: 0 } };
}

/** Returns true if an authority has signed a certificate, or an intermediate one that comes with it. */
export function isSignedBy(chain: readonly X509Certificate[], authority: X509Certificate): boolean {
  return chain.some(
    each => each.raw.equals(authority.raw) || (each.issuer === authority.subject && hasValidSignature(each, authority)),
  );
}

/** Why etcd does not start with the files of a member, or starts without a part of its data. */
export type DirectoryProblem =
  | 'databaseDamaged'
  /** The database is missing or older than the saved state from which the log continues. */
  | 'databaseBehind'
  | 'logDamaged'
  /** The log begins later than the newest snap file that is intact. */
  | 'snapMissing'
  | 'removed'
  /** With these, etcd starts. */
  | 'logMissing'
  | 'logEndsEarly';

export interface DataDirectory {
  /** As in `DiagnosticFile`. */
  readonly name: string;
  /** `invalid` if it is no database at all. */
  readonly database: SnapshotDescription | 'missing' | 'invalid';
  readonly log: (LogState & { readonly files: readonly string[] }) | undefined;
  /** The Raft index of each snap file. */
  readonly snaps: readonly { readonly index: number; readonly isIntact: boolean }[];
  /** The first one that etcd would meet. */
  readonly problem: DirectoryProblem | undefined;
  /** The minor release that has last written it, such as `3.5`. An older one refuses it. */
  readonly release: string | undefined;
}

/** Returns true if etcd ends with this problem. */
export function preventsStart(problem: DirectoryProblem | undefined): boolean {
  return problem !== undefined && problem !== 'logMissing' && problem !== 'logEndsEarly';
}

/**
 * Returns the copy with the newest entries, as Raft compares logs: by the term of the last entry, then by its index.
 */
export function newestOf(directories: readonly DataDirectory[]): DataDirectory | undefined {
  const logs = directories.flatMap(directory => (directory.log ? [{ directory, ...directory.log }] : []));
  const isOneCluster = logs.length > 1 && logs.every(({ clusterId }) => clusterId === logs[0]?.clusterId);
  return isOneCluster
    ? logs.sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex)[0]?.directory
    : undefined;
}

// Reads a static Pod as the kubelet does.

export interface StaticPod {
  /** Absent if the file is not valid. */
  readonly pod?: JsonValue;
  /** The line at which it stops being valid YAML. */
  readonly syntaxError?: Evidence;
}

/** Characters. A manifest of kubeadm has 2,500, and parsing takes long. */
export const maxManifest = 32 * 1024;

export function readManifest(file: string, text: string): StaticPod {
  // The probe hides values line by line, which breaks a list or a map in brackets that spans lines.
  if (text.length > maxManifest || /[[{]$/m.test(text)) {
    return {};
  }
  try {
    const { document } = readYamlDocument(text, { uniqueKeys: false }) ?? {};
    const [error] = document?.errors ?? [];
    if (!error) {
      return { pod: document?.toJS({ maxAliasCount: 0 }) };
    }
    const line = text.slice(0, error.pos[0]).split('\n').length;
    return { syntaxError: { file, line, text: text.split('\n')[line - 1]?.trim() ?? '', time: 0 } };
  } catch {
    // The kubelet accepts aliases and deep nesting, so they are no error.
    return {};
  }
}

/** Returns the volume of the first container that has a path. */
export function findMount({ pod }: StaticPod, path: string) {
  return listAt(pod, 'spec', 'containers', 0, 'volumeMounts')
    .map(each => ({
      name: textAt(each, 'name'),
      folder: textAt(each, 'mountPath')?.replace(/\/$/, '') ?? '',
      isReadOnly: childOf(each, 'readOnly') === true,
    }))
    .filter(({ folder }) => folder !== '' && `${path}/`.startsWith(`${folder}/`))
    .sort((a, b) => b.folder.length - a.folder.length)[0];
}

/** Returns the path on the node for one in the first container; undefined if no volume of the node has it. */
export function findHostPath(manifest: StaticPod, path: string): string | undefined {
  const mount = findMount(manifest, path);
  const volume = mount && listAt(manifest.pod, 'spec', 'volumes').find(each => textAt(each, 'name') === mount.name);
  const source = textAt(volume, 'hostPath', 'path')?.replace(/\/$/, '');
  return source && source + path.slice(mount?.folder.length);
}

/** Returns the ports at which the kubelet decides whether to restart the only container. */
export function listProbePorts({ pod }: StaticPod): readonly number[] {
  const [container, sidecar] = listAt(pod, 'spec', 'containers');
  return (sidecar ? [] : ['livenessProbe', 'startupProbe']).flatMap(probe => {
    const port = fieldAt(container, [probe, 'httpGet', 'port']);
    const named = listAt(container, 'ports').find(each => port !== undefined && textAt(each, 'name') === port);
    return typeof port === 'number' ? port : (numberAt(named, 'containerPort') ?? []);
  });
}

// Reads the settings of a member from a manifest, a unit, an environment file, a configuration file or a command.

export interface Setting {
  readonly value: string;
  readonly form: 'flag' | 'variable' | 'field';
  readonly evidence: Evidence;
}

export interface SettingsFile {
  readonly file: string;
  readonly kind: 'manifest' | 'unit' | 'environment' | 'configuration' | 'command';
  /** By the name of the flag, such as `data-dir`. A name can occur in several forms. */
  readonly settings: readonly (Setting & { readonly name: string })[];
  /** The version in the name of an image. */
  readonly version?: string | undefined;
  /** `User` and `EnvironmentFile` of a unit. */
  readonly user?: string | undefined;
  readonly environmentFile?: string | undefined;
  /** The line in which the status of a Pod says that it ran out of memory. */
  readonly outOfMemory?: Evidence | undefined;
}

const maxParts = 9;
const maxSettings = 300;
/** Characters. `--initial-cluster` is the longest setting. */
const maxLine = 8000;
const maxEvidenceCharacters = 300;

/** Returns false for an empty value, and for one that a shell, systemd or Kubernetes expands. */
export function isLiteral(value: string): boolean {
  return value !== '' && !/[$%{]/.test(value);
}

/** Returns the flag for a variable such as `ETCD_DATA_DIR`, or for words such as `data dir`. */
export function flagName(name: string): string {
  return name
    .replace(/^ETCD_/, '')
    .replaceAll(/[_ ]/g, '-')
    .toLowerCase();
}

/** Returns the flags of a command with their values. A flag without a value is `true`. */
export function flagsIn(command: string): (readonly [name: string, value: string])[] {
  const flag = /(?<![\w-])--?([a-z][a-z\d-]{2,60})(?:=["']?([^\s"'\\]*)| +["']?([^\s"'\\-][^\s"'\\]*))?/g;
  return Array.from(
    command.matchAll(flag),
    ([, name = '', joined, apart]) => [name, joined ?? apart ?? 'true'] as const,
  );
}

/** Returns the settings of each member in a text, into which several units or manifests can have been pasted. */
export function readSettings(file: string, lines: ReadonlyMap<number, string>): readonly SettingsFile[] {
  const parts = [new Map<number, string>()];
  let hasName = false;
  for (const [number, line] of lines) {
    if (hasName && /^(?:\[Unit\]|apiVersion: )/.test(line) && parts.length < maxParts) {
      parts.push(new Map());
      hasName = false;
    }
    hasName ||= line.includes('--name');
    parts.at(-1)?.set(number, line);
  }
  return parts.flatMap(part => readPart(file, part) ?? []);
}

/** Returns undefined if the lines are no settings of etcd. */
function readPart(file: string, lines: ReadonlyMap<number, string>): SettingsFile | undefined {
  // The usage that etcd prints after an error, and the commands of its tools, have flags too.
  const relevant = [...lines].filter(
    ([, line]) => line.length < maxLine && !/^\s*#|etcd(?:ctl|utl)|--[\w-]+ '/.test(line),
  );
  const text = relevant.map(([, line]) => line).join('\n');
  const isUnit = /^(?:\[Service\]|ExecStart=)/m.test(text);
  if (!hasEtcdSettings(text) && !(isUnit && /^ExecStart=\S*etcd\b/m.test(text))) {
    return undefined;
  }
  const settings = collectSettings(file, relevant);
  const kind = inferKind(text, isUnit, settings);
  if (kind === 'environment' && !settings.some(({ form }) => form === 'variable')) {
    return undefined;
  }
  const killed = relevant.find(([, line]) => /reason"?: +"?OOMKilled/i.test(line));
  return {
    file,
    kind,
    settings: settings.filter(({ form }) => form !== 'field' || kind === 'configuration'),
    version: /\bimage"?: \S{0,200}etcd[\w-]{0,20}:v?(3\.\d+\.\d+)/.exec(text)?.[1],
    user: /^User=(\w[\w-]{0,31})$/m.exec(text)?.[1],
    environmentFile: /^EnvironmentFile=-?(\/[\w./-]{1,200})$/m.exec(text)?.[1],
    outOfMemory: killed && quoteLine(file, ...killed),
  };
}

type AddSetting = (form: Setting['form'], name: string, value: string) => void;

function collectSettings(file: string, lines: readonly (readonly [number, string])[]): SettingsFile['settings'] {
  const settings: SettingsFile['settings'][number][] = [];
  let section = '';
  let variable = '';
  for (const [number, line] of lines) {
    const add: AddSetting = (form, name, value) => {
      if (settings.length < maxSettings) {
        settings.push({ name, value, form, evidence: quoteLine(file, number, line) });
      }
    };
    variable = readVariable(line, variable, add);
    section = readField(line, section, add);
    for (const flag of line.includes('--') ? flagsIn(line) : []) {
      add('flag', ...flag);
    }
  }
  return settings;
}

/** Returns the variable whose value can follow: a manifest has the name in one line and the value in the next. */
function readVariable(line: string, variable: string, add: AddSetting): string {
  const [, name, value] = /(?<![\w${(])(ETCD_[A-Z_\d]+)(?:=|: )["']?([^\s"']*)/.exec(line) ?? [];
  const listed = variable && /^[\s"]*value"?: ["']?([^\s"']*)/.exec(line)?.[1];
  if (name !== undefined || listed) {
    add('variable', flagName(name ?? variable), value ?? (listed || ''));
  }
  return /\bname"?: "?(ETCD_\w+)/.exec(line)?.[1] ?? '';
}

/** Returns the top-level field to which the line belongs. */
function readField(line: string, previousSection: string, add: AddSetting): string {
  const [, indent, key, content] = /^( {0,4})([a-z][a-z-]{2,60}):(?: +["']?([^\s"'#]*))?/.exec(line) ?? [];
  const section = indent === '' ? (key ?? '') : previousSection;
  if (key !== undefined && content && (indent === '' || section.endsWith('-transport-security'))) {
    add('field', section.startsWith('peer-transport') ? `peer-${key}` : key, content);
  }
  return section;
}

function inferKind(text: string, isUnit: boolean, settings: SettingsFile['settings']): SettingsFile['kind'] {
  const has = (form: Setting['form']) =>
    settings.some(each => each.form === form && /^(?:data-dir|.*-urls|initial-cluster)$/.test(each.name));
  const isManifest = /\bkind"?: "?(?:Pod|StatefulSet)\b/.test(text);
  if (isManifest) {
    return 'manifest';
  }
  if (isUnit) {
    return 'unit';
  }
  if (has('flag')) {
    return 'command';
  }
  return has('field') ? 'configuration' : 'environment';
}

function quoteLine(file: string, line: number, text: string): Evidence {
  return { file, line, text: text.trim().slice(0, maxEvidenceCharacters), time: 0 };
}
