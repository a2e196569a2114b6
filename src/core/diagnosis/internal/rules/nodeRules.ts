/** Causes in the files of a node, and in what starts its etcd. */

import { isIPv4 } from 'node:net';
import { presentItems } from '../../../base/collections';
import { textAt } from '../../../formats/json';
import { manifestsFolder } from '../../../nodes/kubeadmLayout';
import type { NodeCertificate } from '../../../nodes/nodeProfile';
import { currentRun } from '../../diagnosedCluster';
import { type Evidence, evidenceWithoutLine, second } from '../../evidence';
import { type CauseId, certain, isExplained, likely, type Rule, type SymptomId } from '../../finding';
import { absenceOf, factOnNode, findLostAddress, type KnownMember } from '../../knownMember';
import { isEmptyMember, type LiveAnswer } from '../../liveAnswer';
import { findExitLine, findLastSignal, listUnresolvedFaults } from '../../memberRun';
import { findMembershipListing, isRelated, isSplitOff } from '../../membership';
import { isLiteralSetting } from '../../settingsFile';
import { folderOf } from '../bundleLayouts';
import type { ReadFile } from '../readDiagnostics';

/** Returns the files of a member that the kubelet reads, the one with the usual name first. */
export function listManifests({ files }: KnownMember): readonly ReadFile[] {
  return files.filter(({ manifest }) => manifest).sort((a, b) => a.name.length - b.name.length);
}

/**
 * Returns the further files that define the Pod of a member. The kubelet runs one of them and logs nothing about it:
 * with 1.34.3, `etcd.yaml.bak` replaces `etcd.yaml` within 40 s.
 */
export function findManifestCopies(member: KnownMember): readonly ReadFile[] {
  const [first, ...others] = listManifests(member);
  const podName = (file: ReadFile | undefined) => textAt(file?.manifest?.pod, 'metadata', 'name');
  return others.filter(
    file =>
      podName(file) !== undefined &&
      podName(file) === podName(first) &&
      folderOf(file.name) === folderOf(first?.name ?? ''),
  );
}

/** Returns the flags in a file that the running process does not have. */
export function findUnappliedFlags(member: KnownMember, file = listManifests(member)[0]): readonly Evidence[] {
  const running = member.node?.processFlags;
  // The last of two values counts.
  const flags = new Map(file?.settings?.settings.filter(({ form }) => form === 'flag').map(flag => [flag.name, flag]));
  return [...flags.values()]
    .filter(({ name, value }) => running?.size && isLiteralSetting(value) && running.get(name) !== value)
    .map(({ evidence }) => evidence);
}

export const duplicateManifest: Rule = ({ members, runStates }) =>
  members.flatMap(member => {
    const [first] = listManifests(member);
    const textOfPod = (file: ReadFile | undefined) => JSON.stringify(file?.manifest?.pod);
    const copy = findManifestCopies(member).find(file => textOfPod(file) !== textOfPod(first));
    if (!copy) {
      return [];
    }
    const own = first?.settings?.settings ?? [];
    const onlyInCopy = (copy.settings?.settings ?? []).filter(
      ({ name, value }) => !own.some(each => each.name === name && each.value === value),
    );
    const error = findExitLine(currentRun(member));
    const unapplied = findUnappliedFlags(member);
    const isCopyUsed =
      (unapplied.length > 0 && findUnappliedFlags(member, copy).length === 0) ||
      onlyInCopy.some(({ name }) => error?.text.endsWith(`-${name}`));
    // A member that fails for a different reason has that as its cause.
    const isSuspected = runStates.get(member) === 'down' && listUnresolvedFaults(currentRun(member)).length === 0;
    const lines = [onlyInCopy[0]?.evidence ?? evidenceWithoutLine(copy.name), unapplied[0], error];
    return isCopyUsed || isSuspected
      ? [(isCopyUsed ? certain : likely)('manifest-duplicate', [member], lines, { subject: baseName(copy.name) })]
      : [];
  });

const baseName = (path: string) => path.slice(folderOf(path).length);

/** The kubelet repeats its error with each scan of the folder, every 20 s. */
const maxScanAge = 45 * second;

export const invalidManifest: Rule = ({ members, reports }) =>
  members.flatMap(member => {
    const [first] = listManifests(member);
    const name = baseName(first?.name ?? member.node?.launcher?.path ?? '');
    const error = first?.manifest?.syntaxError;
    const logged = reports.find(
      ({ detail, last }) =>
        detail === 'invalidManifest' &&
        last.text.includes(`/${name}:`) &&
        (!member.node || (last.file.startsWith(member.node.folder) && member.node.probedAt - last.time < maxScanAge)),
    )?.last;
    // The kubelet also refuses valid YAML with a wrong structure. Its line is outdated if etcd runs with these flags.
    const isRefused = logged && (member.node?.isRunning === false || findUnappliedFlags(member).length > 0);
    return error || isRefused
      ? [(logged ? certain : likely)('manifest-invalid', [member], [logged, error], { subject: name })]
      : [];
  });

export const missingManifest: Rule = ({ members }) =>
  members.flatMap(member => {
    const { launcher, isComplete, isRunning } = member.node ?? {};
    if (!isComplete || isRunning !== false || launcher?.service !== 'kubelet' || launcher.kind === 'manifest') {
      return [];
    }
    const listing = factOnNode(member, manifestsFolder, member.node?.manifests.map(baseName).join(' '));
    return [certain('manifest-missing', [member], [absenceOf(member), listing], { subject: launcher.path })];
  });

/** Returns true if a member serves the data of its cluster, and not an empty one that it has founded. */
function servesData({ answer }: KnownMember, main: LiveAnswer | undefined): boolean {
  return answer?.hasLeader === true && !isEmptyMember(answer) && !(main && isSplitOff(answer, main));
}

function quoteVolume(member: KnownMember): Evidence | undefined {
  const point = member.node?.unmountedVolume;
  return point ? factOnNode(member, point, 'in /etc/fstab or a mount unit, not in /proc/mounts') : undefined;
}

export const unmountedVolume: Rule = ({ members, main }) =>
  members
    .filter(member => member.node?.unmountedVolume && !servesData(member, main))
    .map(member =>
      certain('volume-not-mounted', [member], [quoteVolume(member)], { subject: member.node?.unmountedVolume }),
    );

/** The flag is the remedy if the other members are gone, but their nodes are still set up for the cluster. */
export const forcedByFlag: Rule = cluster => {
  const isLeftOut = (member: KnownMember) =>
    member.node && findMembershipListing(cluster, member) === 'unlisted' && isRelated(cluster, member);
  return cluster.members
    .filter(member => member.answer?.members.length === 1 && findForceFlag(member) && cluster.members.some(isLeftOut))
    .map(member => certain('forced-new-cluster', [member], [findForceFlag(member), member.answer?.evidence]));
};

export const stoppedService: Rule = ({ members }, earlier) =>
  members.flatMap(member => {
    const { launcher, isRunning, stoppedRuntime } = member.node ?? {};
    // Without its runtime, the kubelet fails too, but only as a consequence.
    if (isRunning === false && launcher?.service === 'kubelet' && stoppedRuntime && !isExplained(earlier, member)) {
      const state = factOnNode(member, '', `${stoppedRuntime}.service: not active`);
      return [certain('service-stopped', [member], [absenceOf(member), state], { subject: stoppedRuntime })];
    }
    // A unit of etcd that fails says nothing new. A kubelet that fails starts no etcd.
    const stopped = launcher?.service === 'kubelet' ? ['inactive', 'failed', 'activating'] : ['inactive'];
    if (isRunning !== false || !stopped.includes(launcher?.state ?? '') || isExplained(earlier, member)) {
      return [];
    }
    const state = factOnNode(member, '', `${launcher?.service}.service: ${launcher?.state}`);
    return [certain('service-stopped', [member], [absenceOf(member), state], { subject: launcher?.service })];
  });

export const lostAddress: Rule = ({ members }) =>
  members.flatMap(member => {
    const { addresses = [] } = member.node ?? {};
    const lost = findLostAddress(member);
    if (lost === undefined) {
      return [];
    }
    const setting = member.files
      .flatMap(({ settings }) => settings?.settings ?? [])
      .find(({ name, value }) => name.startsWith('listen-') && value.includes(`//${lost}:`));
    const current = factOnNode(member, '', `ip address: ${addresses.filter(each => isIPv4(each)).join(' ')}`);
    return [certain('address-changed', [member], [setting?.evidence, current], { subject: lost })];
  });

export const nodeCertificates: Rule = ({ members, now }) => {
  const all = members.flatMap(member => (member.node?.certificates ?? []).map(found => ({ ...found, member })));
  const causeFor = (id: CauseId, flawed: typeof all, describe: (found: NodeCertificate) => string, time?: number) => {
    const lines = flawed.map(found => factOnNode(found.member, found.path, describe(found)));
    const subject = [...new Set(flawed.map(({ role }) => role))].join();
    return flawed.length > 0
      ? [
          certain(
            id,
            flawed.map(({ member }) => member),
            lines,
            { subject, time },
          ),
        ]
      : [];
  };
  const expiry = ({ certificate }: NodeCertificate) => Date.parse(certificate.validTo);
  const expired = all.filter(found => expiry(found) < now);
  const foreign = all.filter(({ authority }) => authority?.hasSigned === false);
  return [
    ...causeFor(
      'cert-expired',
      expired,
      ({ certificate }) => `notAfter=${certificate.validTo}`,
      Math.min(...expired.map(expiry)),
    ),
    ...causeFor(
      'cert-wrong-ca',
      foreign,
      ({ certificate, authority }) => `issuer ${certificate.issuer}, not signed by ${authority?.path}`,
    ),
  ];
};

/** Bytes. etcd allocates each file of its log at once. */
const logFileBytes = 64_000_000;

/** What is wrong with a member that can still work. */
export const nodeWarnings: Rule<SymptomId> = ({ members, main }, causes) =>
  members.flatMap(member => {
    const { answer, node, silence } = member;
    const warn = (id: SymptomId, ...lines: readonly (Evidence | false | undefined)[]) => {
      const found = presentItems(lines);
      return found.length > 0 ? [certain(id, [member], found)] : [];
    };
    const copies = warn('manifest-copy', ...findManifestCopies(member).map(({ name }) => evidenceWithoutLine(name)));
    // A copy also works against the repair of a different fault, and the flag takes effect as soon as that is repaired.
    if (isExplained(causes, member)) {
      const hasCause = (start: string) =>
        causes.some(each => each.id.startsWith(start) && each.members.includes(member));
      return [
        ...warn('force-flag-set', !hasCause('forced-new-cluster') && findForceFlag(member)),
        ...(hasCause('manifest') ? [] : copies),
      ];
    }
    const isFull = node?.freeBytes !== undefined && node.freeBytes < 2 * logFileBytes;
    return [
      ...warn('host-silent', !answer && silence),
      ...warn('other-cluster', answer && main && answer.clusterId !== main.clusterId && answer.evidence),
      ...warn('volume-unused', quoteVolume(member)),
      ...warn('empty', answer && isEmptyMember(answer) && answer.evidence),
      ...warn('force-flag-set', findForceFlag(member)),
      ...warn('disk-nearly-full', isFull && factOnNode(member, node.dataDirectory, `${node.freeBytes} bytes free`)),
      ...copies,
      ...warn('flags-not-applied', ...findUnappliedFlags(member)),
    ];
  });

/** The files decide about the next start. A log only shows the last one. */
function findForceFlag(member: KnownMember): Evidence | undefined {
  const name = 'force-new-cluster';
  const settings = member.files.flatMap(file => file.settings?.settings ?? []);
  if (settings.length > 0) {
    return settings.find(each => each.name === name && /^(?:true|t|1|yes|y|on)$/i.test(each.value))?.evidence;
  }
  const run = currentRun(member);
  const isSet = run?.flags.get(name) === 'true';
  return findExitLine(run)
    ? undefined
    : (findLastSignal(run, 'forced') ?? (isSet ? findLastSignal(run, 'starting') : undefined));
}
