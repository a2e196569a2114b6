/**
 * Diagnoses what the members of a model would show, and judges each printed remedy by the model. It reads the commands
 * as text, so it shares no code with the safety rules.
 */

import assert from 'node:assert/strict';
import { describeCause } from '#capabilities/diagnosis/describeCause';
import { hostCauseTexts } from '#capabilities/diagnosis/hostCauseTexts';
import { memberCauseTexts } from '#capabilities/diagnosis/memberCauseTexts';
import { nodeCauseTexts } from '#capabilities/diagnosis/nodeCauseTexts';
import { EtcdscopeError } from '#core/base/errors';
import { type Diagnosis, diagnose } from '#core/diagnosis/diagnose';
import type { DiagnosticFile } from '#core/diagnosis/diagnosticFile';
import { evidenceWithoutLine } from '#core/diagnosis/evidence';
import { type CauseId, certain, type Finding } from '#core/diagnosis/finding';
import type { LiveAnswer } from '#core/diagnosis/liveAnswer';
import type { MemberPosition } from '#core/diagnosis/memberPosition';
import type { NodeProfile } from '#core/nodes/nodeProfile';
import { clientUrlOf, type Fault, ModelCluster, type ModelMember, peerUrlOf } from './modelCluster';

const idOf = ({ name }: ModelMember) => `a${name.slice(1)}`;

function profileOf(model: ModelCluster, member: ModelMember): NodeProfile {
  const { name, machine, data, isUnmounted } = member;
  const flags = {
    name,
    'data-dir': '/var/lib/etcd',
    'initial-advertise-peer-urls': peerUrlOf(name),
    'advertise-client-urls': clientUrlOf(name),
    'initial-cluster': model.members.map(each => `${each.name}=${peerUrlOf(each.name)}`).join(),
  };
  const isSetUp = machine === 'on';
  const hasData = isSetUp && data !== 'none' && !isUnmounted;
  return {
    sshHost: name,
    hostname: name,
    probedAt: 0,
    isComplete: true,
    distribution: 'kubeadm',
    launcher: isSetUp
      ? { kind: 'manifest', path: '/etc/kubernetes/manifests/etcd.yaml', service: 'kubelet', state: 'active' }
      : undefined,
    manifests: [],
    flags: new Map(isSetUp ? Object.entries(flags) : []),
    isRunning: model.runs(member) && data !== 'corrupted' && data !== 'none',
    processFlags: undefined,
    isSuspended: false,
    lastExit: undefined,
    dataDirectory: '/var/lib/etcd',
    databases: [],
    hasData,
    writtenAt: hasData ? 1 : undefined,
    replacedAt: undefined,
    unmountedVolume: isUnmounted ? '/var/lib/etcd' : undefined,
    journal: undefined,
    isLocked: false,
    foreignFile: undefined,
    freeBytes: undefined,
    certificates: [],
    addresses: [],
    tools: [],
    missingTools: [],
    stoppedRuntime: undefined,
    endpoint: 'https://127.0.0.1:2379',
    client: {},
    apiServer: undefined,
    servesKubernetes: false,
  };
}

function answerOf(model: ModelCluster, member: ModelMember): LiveAnswer {
  const isAlone = member.data === 'restored' || member.data === 'founded';
  const evidence = evidenceWithoutLine(`${member.name}/status`);
  const listed = isAlone ? [member] : model.members.filter(({ listing }) => listing !== 'unlisted');
  return {
    id: idOf(member),
    clusterId: member.data === 'restored' ? `d${idOf(member)}` : 'c',
    hasLeader: isAlone || model.serves(member),
    isLeader: false,
    revision: { founded: 1n, restored: 5n }[String(member.data)] ?? 10n,
    commitIndex: 10,
    version: '3.6.17',
    alarms: [],
    corruptedIds: [],
    hash: model.serves(member) ? { hash: Number(member.data === 'good'), compactRevision: 0n } : undefined,
    databaseBytes: 1000,
    quotaBytes: undefined,
    members: listed.map(each => ({
      id: idOf(each),
      name: each.hasStarted ? each.name : '',
      peerUrl: peerUrlOf(each.name),
      clientUrl: clientUrlOf(each.name),
      isLearner: each.listing === 'learner',
      evidence,
    })),
    lacksKubernetes: false,
    evidence,
  };
}

function positionOf(model: ModelCluster, member: ModelMember): MemberPosition {
  const owner = member.data === 'cloned' ? (model.members.find(each => each !== member) ?? member) : member;
  const revision = member.data === 'ahead' ? 20n : 10n;
  const against = model.hasQuorum ? 'serving' : 'files';
  const history = member.data === 'ahead' && !model.hasQuorum ? 'diverged' : 'same';
  return {
    memberId: idOf(owner),
    clusterId: 'c',
    commitIndex: Number(revision),
    revision: member.data === 'corrupted' ? undefined : revision,
    memberCount: model.members.length,
    comparison: { against, revision: 10n, commitIndex: 10, history },
  };
}

/** Yields what a diagnosis would read from the nodes of a model. They have no logs. */
export async function* gather(model: ModelCluster): AsyncGenerator<DiagnosticFile, void> {
  for (const member of model.members) {
    const { name, machine } = member;
    if (machine === 'off') {
      yield { name, kind: 'silentHost', message: 'ssh: No route to host' };
      const error = new EtcdscopeError('connection.unreachable');
      yield { name: clientUrlOf(name), kind: 'inquiry', inquiry: { endpoint: clientUrlOf(name), error } };
      continue;
    }
    const profile = profileOf(model, member);
    yield { name: `${name}/`, kind: machine === 'on' ? 'node' : 'emptyNode', profile };
    if (profile.isRunning) {
      const result = model.answers(member)
        ? { answer: answerOf(model, member) }
        : { error: new EtcdscopeError('connection.timeout') };
      yield { name: `${name}/status`, kind: 'inquiry', inquiry: { endpoint: profile.endpoint, ...result } };
    }
    if (profile.hasData && !model.serves(member) && !['restored', 'founded'].includes(member.data)) {
      yield { name: `${name}/var/lib/etcd/member`, kind: 'position', position: positionOf(model, member) };
    }
  }
}

const allCauses = Object.keys({ ...memberCauseTexts, ...hostCauseTexts, ...nodeCauseTexts }) as readonly CauseId[];

/** These offer a restore only as one of the person's choices, or follow a restore that the person has begun. */
const choices: readonly CauseId[] = [
  'ahead-of-majority',
  'histories-diverged',
  'restored-alone',
  'restore-refused',
  'data-inconsistent',
];

/** Checks the causes that are found, and every other cause for each member that is out: a rule can misjudge a fault. */
export async function checkPrintedRemedies(chosen: readonly Fault[]): Promise<void> {
  const model = new ModelCluster(chosen, []);
  const diagnosis = await diagnose(gather(model), { now: 0 });
  const isOut = (name: string) => model.named(name) && !model.serves(model.named(name));
  const suspects = diagnosis.cluster.members.filter(({ name, node }) => node && isOut(name));
  const misjudged = suspects.flatMap(member => allCauses.map(id => certain(id, [member], [], { subject: '10.0.0.1' })));
  for (const cause of [...diagnosis.causes, ...misjudged]) {
    const causes = diagnosis.causes.includes(cause) ? diagnosis.causes : [...diagnosis.causes, cause];
    const flaw = findFlaw(model, { ...diagnosis, causes }, cause);
    assert.equal(flaw, undefined, `${chosen}: ${cause.id} of ${cause.members.map(({ name }) => name)} ${flaw}`);
  }
}

function findFlaw(model: ModelCluster, diagnosis: Diagnosis, cause: Finding): string | undefined {
  const { commands, alternative = [] } = describeCause(diagnosis, cause);
  const blocks = [...commands, ...alternative];
  const text = blocks.join('\n');
  const isAboutOthers = cause.members.every(({ name }) => !model.named(name) || !model.serves(model.named(name)));
  if (
    model.works &&
    isAboutOthers &&
    /restore-plan|snapshot rebuild|--from/.test(text) &&
    !choices.includes(cause.id)
  ) {
    return 'restores beside a majority';
  }
  // An only voter is its own quorum, and so is a member that was restored alone.
  const hasOwnQuorum =
    model.members.filter(({ listing }) => listing === 'voter').length === 1 ||
    model.members.some(({ data }) => data === 'restored');
  // With one machine, nothing shows whether the others serve.
  const isUnknown =
    model.members.filter(({ machine }) => machine === 'on').length === 1 && !diagnosis.cluster.main?.members[1];
  if (!model.hasQuorum && !hasOwnQuorum && !isUnknown && /member (?:add|remove|update)/.test(text)) {
    return 'changes the members without a quorum';
  }
  for (const block of blocks) {
    const own = model.named(/^# On (m\d)/m.exec(block)?.[1] ?? '');
    const setsAside = block.indexOf('member.before');
    if (own && setsAside >= 0 && (own.data === 'ahead' || own.isUnmounted)) {
      return `sets the data of ${own.name} aside`;
    }
    const firstChange = block.search(/\bmv |sed -i|systemctl (?:stop|restart)|etcdctl member (?:add|remove|update)/);
    // A later block checks that the first one has run on this machine.
    const identity = block.search(new RegExp(`-advertise-peer-urls=${peerUrlOf(own?.name ?? '')}|cat "\\$work/block"`));
    if (own && firstChange >= 0 && (identity < 0 || identity > firstChange)) {
      return `changes ${own.name} before it has checked that this is its node`;
    }
  }
  return undefined;
}
