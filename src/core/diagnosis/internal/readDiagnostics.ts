/** Reads whatever a person has, and finds out what each file is. */

import { throwIfAborted, throwUnless } from '../../base/errors';
import { yieldIfDue } from '../../base/eventLoop';
import type { MemberMetrics } from '../../health/memberMetrics';
import { readMemberMetrics } from '../../health/readMemberMetrics';
import type { NodeProfile } from '../../nodes/nodeProfile';
import { type FoundCertificate, maxCertificates, readCertificates } from '../certificateFile';
import type { DiagnosticFile, UnreadDiagnosticReason } from '../diagnosticFile';
import { type Evidence, evidenceWithoutLine } from '../evidence';
import type { Inquiry } from '../liveAnswer';
import type { DataDirectory } from '../memberDirectory';
import type { MemberPosition } from '../memberPosition';
import type { MemberRun } from '../memberRun';
import type { PortAnswer } from '../probePort';
import { areSettingsCut, readSettings, type SettingsFile } from '../settingsFile';
import { maxManifest, readManifest, type StaticPod } from '../staticPodManifest';
import { findPod, isOfSidecar } from './bundleLayouts';
import { readDataDirectory } from './files/dataDirectory';
import { isOutputCut, type PastedOutput, readPastedOutput } from './files/pastedOutput';
import { type PasteSigns, readSigns } from './files/pasteSigns';
import type { LoggedError } from './logs/loggedErrors';
import { LogReader } from './logs/logReader';
import { readSource } from './settings/readSource';
import type { SettingsSource } from './settings/settingsSource';

export interface PastedMetrics extends MemberMetrics {
  readonly id: string | undefined;
  readonly hasLeader: boolean | undefined;
  readonly evidence: Evidence;
}

/** What one file has. A text can have several of these, if it was pasted. */
export interface ReadFile {
  readonly name: string;
  readonly runs: readonly MemberRun[];
  readonly programs?: readonly MemberRun[] | undefined;
  readonly errors?: readonly LoggedError[];
  readonly signs?: PasteSigns;
  /** True if it has nothing but errors of an unknown program. */
  readonly isStray?: boolean;
  /** Present for the settings of etcd in a folder of static Pods. */
  readonly manifest?: StaticPod | undefined;
  readonly settings?: SettingsFile | undefined;
  /** Present if the whole text is one file of settings. */
  readonly source?: SettingsSource | undefined;
  /** The release in the output of `etcd --version`. */
  readonly printedVersion?: string | undefined;
  readonly certificates: readonly FoundCertificate[];
  readonly output?: PastedOutput | undefined;
  readonly metrics?: PastedMetrics | undefined;
  readonly directory?: DataDirectory;
  readonly port?: PortAnswer;
  readonly node?: NodeProfile;
  readonly emptyNode?: NodeProfile;
  readonly position?: MemberPosition;
  readonly inquiry?: Inquiry;
  readonly silence?: Evidence;
}

export interface UnreadFile {
  readonly name: string;
  readonly reason: UnreadDiagnosticReason;
  readonly error?: unknown;
}

export interface ReadDiagnostics {
  readonly files: readonly ReadFile[];
  /** Also files of which only a part was read. */
  readonly unread: readonly UnreadFile[];
}

/** The number of signals, settings and certificates in all files, which bounds the memory. */
const maxFacts = 60_000;
/** What a file of settings counts beside its settings, for the lines that only its exact form has. */
const sourceFacts = 200;

/** @throws EtcdscopeError `cancelled`, and what `diagnostics` throws. A file that cannot be read is only listed. */
export async function readDiagnostics(
  diagnostics: AsyncIterable<DiagnosticFile>,
  signal?: AbortSignal,
): Promise<ReadDiagnostics> {
  const files: ReadFile[] = [];
  const unread: UnreadFile[] = [];
  let facts = 0;
  for await (const file of diagnostics) {
    const { name } = file;
    const omit: Omit = (reason, error) => {
      unread.push({ name, reason, error });
      return [];
    };
    try {
      for (const read of facts > maxFacts ? omit('tooMany') : await readFile(file, omit, signal)) {
        files.push(read);
        facts += [...read.runs, ...(read.programs ?? [])].reduce(
          (sum, run) => sum + run.signals.size + run.ranges.size + run.callers.size,
          0,
        );
        facts += read.source ? sourceFacts : 0;
        facts += 20 + (read.errors?.length ?? 0) + read.certificates.length + (read.settings?.settings.length ?? 0);
      }
    } catch (error) {
      throwUnless(
        error,
        'file.unreadable',
        'snapshot.unreadable',
        'snapshot.changed',
        'snapshot.tooLarge',
        'snapshot.notUnpacked',
      );
      omit('unreadable', error);
    }
  }
  return withoutApplications({ files, unread });
}

/**
 * Beside the etcd of a control plane, the Pods of other namespaces speak of a different one, and anybody can run them.
 * The errors of an unknown program count only if there is nothing else.
 */
function withoutApplications({ files, unread }: ReadDiagnostics): ReadDiagnostics {
  const hasControlPlane = files.some(({ name, runs }) => runs.length > 0 && findPod(name)?.isOfControlPlane);
  const isAnyKnown = files.some(({ isStray }) => !isStray);
  const isOmitted = ({ name, isStray }: ReadFile) =>
    (isStray && isAnyKnown) || (hasControlPlane && findPod(name)?.isOfControlPlane === false);
  return {
    files: files.filter(file => !isOmitted(file)),
    unread: [...unread, ...files.filter(isOmitted).map(({ name }) => ({ name, reason: 'unknown' }) as const)],
  };
}

type Omit = (reason: UnreadDiagnosticReason, error?: unknown) => readonly [];

async function readFile(
  file: DiagnosticFile,
  omit: Omit,
  signal: AbortSignal | undefined,
): Promise<readonly ReadFile[]> {
  const empty = { name: file.name, runs: [], certificates: [] };
  switch (file.kind) {
    case 'text':
      return readText(file, omit, signal);
    case 'dataDirectory':
      return [{ ...empty, directory: await readDataDirectory(file.name, file.path, { signal }) }];
    case 'port':
      return [{ ...empty, port: file.answer }];
    case 'node':
      return [{ ...empty, node: file.profile }];
    case 'emptyNode':
      return [{ ...empty, emptyNode: file.profile }];
    case 'position':
      return [{ ...empty, position: file.position }];
    case 'inquiry':
      return [{ ...empty, inquiry: file.inquiry }];
    case 'silentHost':
      return [{ ...empty, silence: evidenceWithoutLine(file.name, file.message) }];
    case 'unread':
      return omit(file.reason, file.error);
  }
}

async function readText(
  { name, content }: DiagnosticFile & { readonly kind: 'text' },
  omit: Omit,
  signal: AbortSignal | undefined,
): Promise<readonly ReadFile[]> {
  const reader = new LogReader(name);
  let start = '';
  try {
    for await (const chunk of content) {
      throwIfAborted(signal);
      await yieldIfDue();
      reader.add(chunk);
      start += start.length > maxManifest ? '' : Buffer.from(chunk.subarray(0, maxManifest + 1)).toString('latin1');
    }
  } catch (error) {
    // What was read before counts, as of an archive that a full disk has cut off.
    throwUnless(error, 'file.unreadable', 'snapshot.notUnpacked');
    omit('unreadable', error);
  }
  const log = reader.finish();
  const { runs, programs, errors, otherLines, isCut } = log;
  if (isOfSidecar(name)) {
    return omit('unknown');
  }
  const metrics = readMetrics(name, otherLines);
  const [settings, ...ofOthers] = metrics ? [] : readSettings(name, otherLines);
  const isWhole = runs.length === 0 && start.length <= maxManifest;
  const manifest = settings && /(?:^|\/)manifests\/[^./][^/]*$/.test(name) ? readManifest(name, start) : undefined;
  // A manifest in the folder of a kubelet has a cause of its own for a syntax error.
  const isJudged = isWhole && !manifest?.syntaxError;
  const source = isJudged ? readSource(name, new TextDecoder().decode(Buffer.from(start, 'latin1'))) : undefined;
  const parts = {
    programs: programs.length > 0 && !metrics ? programs : undefined,
    manifest,
    settings:
      settings ?? (source && { file: name, kind: source.kind === 'pod' ? 'manifest' : source.kind, settings: [] }),
    source,
    printedVersion: isWhole ? /^etcd Version: (\d[\w.-]{0,30})\r?$/m.exec(start)?.[1] : undefined,
    output: readPastedOutput(name, otherLines),
    metrics,
  } as const;
  const certificates = readCertificates(name, otherLines);
  if (
    isCut ||
    areSettingsCut([settings, ...ofOthers]) ||
    certificates.length >= maxCertificates ||
    isOutputCut(parts.output)
  ) {
    omit('tooMany');
  }
  const isKnown = runs.length + certificates.length > 0 || Object.values(parts).some(Boolean);
  if (isKnown || errors.length > 0) {
    const isStray = !isKnown && errors.every(({ kind }) => kind === 'stray');
    return [
      { name, runs, certificates, errors, isStray, signs: readSigns(start, log), ...parts },
      ...ofOthers.map(each => ({ name, runs: [], certificates: [], settings: each })),
    ];
  }
  return omit([...otherLines.values()].some(line => line.includes('PRIVATE KEY-----')) ? 'privateKey' : 'unknown');
}

function readMetrics(file: string, lines: ReadonlyMap<number, string>): ReadFile['metrics'] {
  const first = [...lines].find(([, line]) =>
    /^etcd_(?:disk_wal_fsync_duration_seconds_count|server_has_leader) /.test(line),
  );
  const text = first ? `${[...lines.values()].join('\n')}\n` : '';
  const id = /^etcd_server_id\{server_id="([\da-f]{1,16})"\} 1/m.exec(text)?.[1];
  const leader = /^etcd_server_has_leader ([01])/m.exec(text)?.[1];
  return (
    first && {
      ...readMemberMetrics(Buffer.from(text), 0),
      id,
      hasLeader: leader === undefined ? undefined : leader === '1',
      evidence: { file, line: first[0], text: first[1], time: 0 },
    }
  );
}
