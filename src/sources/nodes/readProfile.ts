/** Turns the output of the probe into a `NodeProfile`. */

import { isSignedBy, readCertificates } from '#core/diagnosis/certificateFile';
import { second } from '#core/diagnosis/evidence';
import { flagsIn, isLiteralSetting, readSettings } from '#core/diagnosis/settingsFile';
import { findStaticPodHostPath, readManifest } from '#core/diagnosis/staticPodManifest';
import type { DistributionLayout } from '#core/nodes/distributionLayout';
import { usualDataDirectory } from '#core/nodes/nodePaths';
import type { NodeCertificate, NodeDatabase, NodeFlags, NodeLauncher, NodeProfile } from '#core/nodes/nodeProfile';
import type { ClientFiles } from '#core/nodes/nodeSetup';
import { etcdOfApiServer, findDistributions } from '../tunnels/nodeFinder';
import { runtimeServices } from './probeScript';
import type { ProbeOutput, ProbePart } from './runProbe';

export interface ProbedNode {
  readonly profile: NodeProfile;
  /** The logs, settings and certificates that belong to its member. */
  readonly texts: readonly ProbePart[];
}

export function readProfile(output: ProbeOutput): ProbedNode {
  const [known] = findDistributions(output).filter(
    ({ lacksStaticPods }) => !lacksStaticPods || !output.has('manifest'),
  );
  const { launcher, settings } = findLauncher(output, known);
  const flags = readFlags(settings);
  const distribution = known?.id ?? (launcher?.kind === 'unit' ? 'systemd' : undefined);
  const pod = launcher?.path === undefined ? {} : readManifest('', settings[0]?.text ?? '');
  const configured = flags.get('data-dir')?.replace(/\/+$/, '') ?? known?.dataDirectory ?? usualDataDirectory;
  const dataDirectory = findStaticPodHostPath(pod, configured) ?? configured;
  const aboutData = output.all('ls', 'df').filter(({ path }) => path.replace(/\/+$/, '') === dataDirectory);
  const freeKibibytes = /(\d+) +\d+% /.exec(aboutData.at(-1)?.text ?? '')?.[1];

  const endpoint = chooseEndpoint(flags, known);
  const { path: apiServerPath = '', text: apiServerManifest = '' } = output.all('manifest').find(isOfApiServer) ?? {};
  const apiServer = etcdOfApiServer(apiServerManifest);
  const check = certificateChecker(output);
  const certificates = checkCertificates(check, flags, [known?.client, apiServer?.reach.tls], apiServerManifest);
  const profile: NodeProfile = {
    hostname: output.lines('hostname')[0] ?? '',
    probedAt: Number(output.lines('time')[0]) * second || Date.now(),
    isComplete: !output.has('onlyRoot'),
    distribution,
    launcher,
    manifests: output.all('manifestName').map(({ path }) => path),
    flags,
    ...findProcess(output, launcher, flags),
    dataDirectory,
    databases: readDatabases(output),
    ...readDataFiles(output, dataDirectory),
    journal: readJournal(output),
    isLocked: output.has('locked'),
    foreignFile: findForeignFile(output, launcher, settings),
    freeBytes: freeKibibytes === undefined ? undefined : Number(freeKibibytes) * 1024,
    certificates,
    addresses: output.lines('addresses'),
    tools: output.lines('tools'),
    missingTools: output.lines('missingTools'),
    stoppedRuntime: findStoppedRuntime(output),
    endpoint,
    client: chooseClient([known?.client, apiServer?.reach.tls], certificates) ?? {
      caFile: flags.get('trusted-ca-file'),
    },
    apiServer: apiServer && {
      path: apiServerPath,
      endpoints: apiServer.reach.endpoints,
      authority: check('server', flags.get('cert-file'), apiServer.reach.tls?.caFile)[0]?.authority,
    },
    servesKubernetes: apiServer?.reach.endpoints.includes(endpoint) === true && apiServer.prefix === undefined,
  };
  const used = certificates.filter(({ role }) => role !== 'apiServer').map(({ path }) => path);
  const texts = [
    ...new Set([...settings, ...output.all('manifest').filter(part => !isOfApiServer(part))]),
    ...output.all('log').map(part => (launcher?.kind === 'manifest' ? withoutUnits(part) : part)),
    ...output.all('certificate').filter(({ path }) => used.includes(path)),
    ...aboutData.map(part => ({ ...part, path: `/${part.kind}` })),
  ];
  return { profile, texts: texts.filter(({ text }) => text.trim() !== '') };
}

/** Beside a static Pod, a unit runs a different etcd, such as that of a package. The lines of the kernel remain. */
function withoutUnits(part: ProbePart): ProbePart {
  return part.path === '/journal' ? { ...part, text: part.text.replaceAll(/^(?!\S+ \S+ kernel: ).+/gm, '') } : part;
}

function isOfApiServer({ text }: ProbePart): boolean {
  return text.includes('--etcd-servers');
}

/** Also returns the files with the settings, the strongest first. */
function findLauncher(
  output: ProbeOutput,
  known: DistributionLayout | undefined,
): { launcher: NodeLauncher | undefined; settings: readonly ProbePart[] } {
  const under = (service: string | undefined) => ({ service, state: readServiceState(output, service) });
  const manifests = output.all('manifest').filter(part => !isOfApiServer(part));
  const manifest = manifests.find(({ path }) => path.endsWith('/etcd.yaml')) ?? manifests[0];
  const others = output.all('settings', 'usualSettings');
  const [parked] = output.all('parkedManifest');
  if (manifest) {
    const settings = manifest.text.includes('--config-file') ? [manifest, ...others] : [manifest];
    const changedAt =
      Number(output.all('manifestName').find(({ path }) => path === manifest.path)?.text) * second || undefined;
    return { launcher: { kind: 'manifest', path: manifest.path, changedAt, ...under('kubelet') }, settings };
  }
  // A package that was installed for its etcdctl can leave a unit that is not used.
  const isUnitUsed = (known?.service ?? 'etcd') === 'etcd' || under('etcd').state === 'active';
  if (output.lines('unit').length > 0 && isUnitUsed) {
    // etcd itself reads no file that its unit does not name, but a script can.
    const startsEtcd = output.lines('unit').some(line => /^ExecStart=\S*\/etcd(?: |$)/.test(line));
    const files = startsEtcd ? output.all('settings') : others;
    return { launcher: { kind: 'unit', ...under('etcd') }, settings: [...output.all('unit'), ...files] };
  }
  if (parked && known?.manifests) {
    return { launcher: { kind: 'parkedManifest', path: parked.path, ...under('kubelet') }, settings: [parked] };
  }
  return { launcher: known && { kind: 'service', ...under(known.service) }, settings: others };
}

function readServiceState(output: ProbeOutput, service: string | undefined): string | undefined {
  const units = output.all('services').flatMap(({ text }) => text.split('\n\n'));
  const unit = units.find(text => text.includes(`Id=${service}.service`) && !text.includes('LoadState=not-found'));
  return /ActiveState=(\w{1,20})/.exec(unit ?? '')?.[1];
}

/** A node can have a second runtime that is not in use, so one counts as stopped only if none runs. */
function findStoppedRuntime(output: ProbeOutput): string | undefined {
  const installed = runtimeServices.filter(service => readServiceState(output, service) !== undefined);
  return installed.some(service => readServiceState(output, service) === 'active') ? undefined : installed[0];
}

function numberLines(text: string): ReadonlyMap<number, string> {
  return new Map(text.split('\n').map((line, index) => [index + 1, line]));
}

function readFlags(parts: readonly ProbePart[]): NodeFlags {
  // Of two values in one file, the later one counts.
  const settings = parts
    .toReversed()
    .flatMap(({ path, text }) => readSettings(path, numberLines(text))[0]?.settings ?? []);
  return new Map(settings.filter(({ value }) => isLiteralSetting(value)).map(({ name, value }) => [name, value]));
}

/** Returns which of the probe's processes can be the member. The others belong to applications. */
function listProcessKinds(launcher: NodeLauncher | undefined): readonly string[] {
  if (!launcher) {
    return ['process', 'podProcess', 'guestProcess'];
  }
  return launcher.kind === 'unit' ? ['process'] : ['process', 'podProcess'];
}

function findProcess(
  output: ProbeOutput,
  launcher: NodeLauncher | undefined,
  flags: NodeFlags,
): Pick<NodeProfile, 'isRunning' | 'processFlags' | 'isSuspended' | 'lastExit'> {
  const parts = output.all(...listProcessKinds(launcher));
  const processes = parts.map(({ text }) => new Map(flagsIn(text).filter(([, value]) => isLiteralSetting(value))));
  const processFlags = processes.find(each => each.get('data-dir') === flags.get('data-dir')) ?? processes[0];
  const isSeen = processFlags !== undefined || output.has('listening');
  const [, reason, time = ''] = /^(\w{1,40}) (\S+)/.exec(output.lines('lastExit')[0] ?? '') ?? [];
  return {
    processFlags,
    isSuspended: parts.some(({ text }) => /^State:/m.test(text)),
    lastExit: reason ? { reason, time: Date.parse(time) } : undefined,
    isRunning: isSeen || (output.has('allProcesses') ? false : undefined),
  };
}

function readDataFiles(
  output: ProbeOutput,
  dataDirectory: string,
): Pick<NodeProfile, 'hasData' | 'writtenAt' | 'replacedAt' | 'unmountedVolume'> {
  const find = (name: 'written' | 'replaced' | 'unmounted') =>
    output.all(name).find(({ path }) => path.replace(/\/+$/, '') === dataDirectory);
  const lines = find('written')?.text.split('\n').filter(Boolean) ?? [];
  return {
    hasData: lines.some(line => line.endsWith('/db')) && lines.some(line => line.endsWith('.wal')),
    writtenAt: Math.max(0, ...lines.map(line => Number.parseInt(line, 10) * second || 0)) || undefined,
    replacedAt: Number(find('replaced')?.text) * second || undefined,
    unmountedVolume: /^\/\S{1,300}/.exec(find('unmounted')?.text ?? '')?.[0],
  };
}

function readJournal(output: ProbeOutput): NodeProfile['journal'] {
  const [part] = output.all('journal');
  return part && { content: part.text.trim(), writtenAt: Number(part.path) * second };
}

function findForeignFile(
  output: ProbeOutput,
  launcher: NodeLauncher | undefined,
  settings: readonly ProbePart[],
): string | undefined {
  const foreign = [
    ...output.all('foreignSettings').filter(({ path }) => settings.some(used => used.path === path)),
    ...(launcher?.kind === 'unit' ? output.all('foreignUnit') : []),
    ...output.all('foreignJournal'),
  ];
  return foreign[0]?.path;
}

function readDatabases(output: ProbeOutput): readonly NodeDatabase[] {
  return [...new Set(output.lines('databases'))].flatMap(line => {
    const [, bytes, owner = '', path] = /^(\d+) (\S+) (\/.*)$/.exec(line) ?? [];
    return path ? [{ path, owner, bytes: Number(bytes) }] : [];
  });
}

/** The certificates of a distribution name the loopback address. Others are only sure to name the advertised one. */
function chooseEndpoint(flags: NodeFlags, known: DistributionLayout | undefined): string {
  const urlsIn = (name: string) =>
    (flags.get(name) ?? '').split(',').filter(url => /^https?:\/\/[\w.:[\]-]+:\d+$/.test(url));
  const listening = urlsIn('listen-client-urls').map(url => url.replace('//0.0.0.0:', '//127.0.0.1:'));
  const loopback = listening.find(url => url.includes('//127.0.0.1:') && (known || url.startsWith('http:')));
  const usual = `${known ? 'https' : 'http'}://127.0.0.1:${known?.clientPort ?? 2379}`;
  return loopback ?? urlsIn('advertise-client-urls')[0] ?? listening[0] ?? usual;
}

/** Returns the certificate at a path, checked against a CA file; nothing if the node does not have it. */
type CertificateCheck = (role: NodeCertificate['role'], path?: string, caFile?: string) => readonly NodeCertificate[];

function certificateChecker(output: ProbeOutput): CertificateCheck {
  const chains = new Map(
    output
      .all('certificate')
      .map(({ path, text }) => [path, readCertificates(path, numberLines(text))[0]?.chain ?? []]),
  );
  return (role, path = '', caFile = '') => {
    const chain = chains.get(path) ?? [];
    const authorities = chains.get(caFile) ?? [];
    // A bundle can keep an authority that was replaced.
    const [certificate] =
      role === 'ca' ? chain.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo)) : chain;
    const hasSigned = authorities.some(authority => isSignedBy(chain, authority));
    return certificate ? [{ path, role, certificate, authority: authorities[0] && { path: caFile, hasSigned } }] : [];
  };
}

/** @param clients That of the distribution, and that of the API server. */
function checkCertificates(
  check: CertificateCheck,
  flags: NodeFlags,
  clients: readonly (ClientFiles | undefined)[],
  apiServerManifest: string,
): readonly NodeCertificate[] {
  const ofClients = flags.get('trusted-ca-file');
  const ofPeers = flags.get('peer-trusted-ca-file');
  const all = [
    ...check('server', flags.get('cert-file'), clients[0]?.caFile),
    ...check('peer', flags.get('peer-cert-file'), ofPeers),
    ...clients.flatMap(client => check('client', client?.certificateFile, ofClients)),
    ...[ofClients, ofPeers].flatMap(path => check('ca', path)),
    ...check('apiServer', new Map(flagsIn(apiServerManifest)).get('tls-cert-file')),
  ];
  return [...new Map(all.map(each => [`${each.role} ${each.path}`, each])).values()];
}

/** Prefers a certificate that etcd accepts. */
function chooseClient(
  clients: readonly (ClientFiles | undefined)[],
  certificates: readonly NodeCertificate[],
): ClientFiles | undefined {
  const valid = certificates.filter(
    ({ certificate, authority }) => authority?.hasSigned !== false && Date.parse(certificate.validTo) > Date.now(),
  );
  return clients.find(client => valid.some(({ path }) => path === client?.certificateFile)) ?? clients.find(Boolean);
}
