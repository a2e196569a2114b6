/** Reads the client certificate of a control plane node through a short-lived Pod. Nothing else creates a Pod. */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { refuseIfReadOnly, withProtection } from '#capabilities/protection';
import { textToType } from '#capabilities/typedConfirmation';
import { presentItems } from '#core/base/collections';
import { type EtcdscopeError, hasCode, throwIfAborted, throwUnless } from '#core/base/errors';
import type { ConnectionConfiguration, EtcdPods } from '#core/connections/connectionConfiguration';
import { type JsonValue, listAt } from '#core/formats/json';
import { leftoverPodSentence, type PodPlan } from '#report/certificatePodQuestion';
import type { PodReason } from '#report/errors/texts/certificatePodTexts';
import { describeDoubt } from '#report/protectionTexts';
import { admitChange } from '../protection/admitChange';
import { decideProtection } from '../protection/decideProtection';
import type { Membership } from '../protection/matchCluster';
import { chooseNode, containerName, type FileField, fileFields, mountPath, podManifest } from './certificatePodPlan';
import { advertisedUrlOf, getObjects, invocation, listPods } from './kubectl';
import { checkedName, type ProgramTools, programError, readJson, readOutput, textOrEmpty } from './tunnelPrograms';

/** The person who decides whether a Pod is created. A front end for agents has none. */
export interface PodApprover {
  /** Replaces the image of the connection. */
  readonly image?: string | undefined;
  /** Returns all connections of the settings, also the invalid ones. Their marks protect their clusters. */
  readEntries(): Promise<readonly ConnectionConfiguration[]>;
  approve(question: PodQuestion): Promise<boolean>;
  warn(sentence: string): void;
}

export interface PodQuestion {
  readonly plan: PodPlan;
  /** True if the cluster has rejected the stored certificates. */
  readonly isRenewal: boolean;
  /** Set for production: the text that the person must type, and why. */
  readonly typing?: { readonly expected: string; readonly reason: string } | undefined;
}

const defaultImage = 'busybox:1.37.0';
const imageGrammar = /^[a-z\d][\w.:/@-]{0,299}$/i;

const pollMilliseconds = 500;
/** A kubelet that runs reports a new Pod within a few seconds, before it mounts files or pulls the image. */
const maxKubeletMilliseconds = 20_000;
/** The time that the Pod has to start. It leaves enough of the Pod's lifetime for reading. */
const maxPendingMilliseconds = 80_000;
const maxDeleteMilliseconds = 20_000;
/** How often a Pod is looked for if the answer to its creation was lost. The API server can still be admitting it. */
const lostAnswerAttempts = 4;
const lostAnswerPauseMilliseconds = 1500;

/** The messages with which the API server refuses a Pod. The first match counts. */
const refusals = [
  [/violates PodSecurity/, 'podSecurity'],
  [/cannot create resource "pods"/, 'podForbidden'],
  [/admission webhook|failed calling webhook|ValidatingAdmissionPolicy|is forbidden/, 'podAdmission'],
] as const;

const execFailures = [
  [/\bforbidden\b|admission webhook/i, 'podExecForbidden'],
  [/error dialing backend|error sending request/, 'podKubelet'],
  [/executable file .*not found/, 'podNoPrograms'],
  [/^cat: /, 'podFileUnreadable'],
] as const;

/**
 * Creates a Pod if a person approves it, reads the CA certificate, the client certificate and its key, and deletes it.
 * @returns undefined if the person declines.
 * @throws {EtcdscopeError} `connection.tunnelRefused` with a {@link PodReason}, and the errors of kubectl and of
 * `admitChange`; `cancelled`.
 */
export async function readThroughPod(
  configuration: ConnectionConfiguration & { readonly kubectl: EtcdPods },
  { podApprover: approver, ...tools }: ProgramTools & { readonly podApprover?: PodApprover | undefined },
  isRenewal: boolean,
  signal: AbortSignal,
): Promise<Readonly<Record<'ca' | 'certificate' | 'key', string>> | undefined> {
  const { kubectl, tls = {} } = configuration;
  const { context, namespace } = kubectl;
  if (!approver) {
    throw podError(context, 'podNoPerson', namespace);
  }
  const image = checkedName('kubectl', approver.image ?? kubectl.podImage ?? defaultImage, imageGrammar);
  const members = await listPods(kubectl, tools, signal);
  const place = chooseNode(members, tls);
  if (!place) {
    throw podError(context, 'podUnknownFiles', namespace);
  }
  const plan: PodPlan = { context, namespace, image, ...place };
  const membership = membershipOfPods(configuration, members);
  const isApproved = await askAndAdmit(configuration, membership, approver, { plan, isRenewal }).catch(error => {
    const name = error.facts?.protectedBy ?? configuration.name;
    throw hasCode(error, 'store.readOnly') ? podError(context, 'podReadOnly', name) : error;
  });
  if (!isApproved) {
    return undefined;
  }
  throwIfAborted(signal);
  const pod = new CertificatePod(plan, tools);
  try {
    await pod.create(signal);
    await pod.untilRunning(signal);
    return {
      ca: await pod.read('caFile', signal),
      certificate: await pod.read('certificateFile', signal),
      key: await pod.read('keyFile', signal),
    };
  } finally {
    if (!(await pod.delete())) {
      approver.warn(leftoverPodSentence(plan, pod.name));
    }
  }
}

/** Asks the person, and passes the gate of all changes. Returns false if the person declines. */
async function askAndAdmit(
  given: ConnectionConfiguration,
  membership: Membership,
  approver: PodApprover,
  question: PodQuestion,
): Promise<boolean> {
  const configuration = withProtection(given, await decideProtection(given, await approver.readEntries(), membership));
  refuseIfReadOnly(configuration);
  // The options of a command give a cluster no name, so the name is that of the connection with the mark.
  const target = { ...configuration, name: configuration.protectedBy ?? configuration.name };
  const expected = textToType(target);
  const { protectionDoubt: doubt } = configuration;
  const reason = doubt ? describeDoubt(doubt) : l10n.t('This cluster is marked as production.');
  const typing = expected === undefined ? undefined : { expected, reason };
  if (!(await approver.approve({ ...question, typing }))) {
    return false;
  }
  const request = { readEntries: () => approver.readEntries(), isConfirmedForProduction: typing !== undefined };
  await admitChange(given, membership, request);
  return true;
}

/** etcd cannot list its members without the certificates, but their Pods show the addresses that they advertise. */
function membershipOfPods({ endpoints }: ConnectionConfiguration, pods: readonly JsonValue[]): Membership {
  const members = pods.map(pod => ({
    name: textOrEmpty(pod, 'spec', 'nodeName'),
    clientUrls: presentItems([advertisedUrlOf(pod)]),
    peerUrls: [],
  }));
  return { listMembers: async () => [...members, { name: '', clientUrls: endpoints, peerUrls: [] }] };
}

function podError(context: string, reason: PodReason, subject: string): EtcdscopeError {
  return programError({ program: 'kubectl', target: context }, reason, subject);
}

class CertificatePod {
  /**
   * We choose the name, so that we can delete the Pod without the answer to its creation, and never a different one.
   */
  readonly name = `etcdscope-certificates-${randomBytes(8).toString('hex')}`;
  private creation: 'unknown' | 'refused' | 'done' = 'unknown';

  constructor(
    private readonly plan: PodPlan,
    private readonly tools: ProgramTools,
  ) {}

  async create(signal: AbortSignal): Promise<void> {
    // Validation would download the schema of the whole API.
    const call = invocation(this.plan, ['create', '--validate=false', '--filename=-'], refusals);
    try {
      await readOutput({ ...call, input: JSON.stringify(podManifest(this.plan, this.name)) }, this.tools, signal);
      this.creation = 'done';
    } catch (error) {
      const reason = findReason(error, refusals);
      if (reason === undefined) {
        throw error;
      }
      this.creation = 'refused';
      throw this.error(reason, this.plan.namespace);
    }
  }

  /** Waits until the container runs. Throws as soon as the status or an event shows that it will not. */
  async untilRunning(signal: AbortSignal): Promise<void> {
    const { node, image } = this.plan;
    const start = performance.now();
    while (performance.now() - start < maxPendingMilliseconds) {
      const [pod] = await getObjects(this.plan, 'pods', [this.name], this.tools, signal);
      const phase = textOrEmpty(pod, 'status', 'phase');
      const container = listAt(pod, 'status', 'containerStatuses').find(
        each => textOrEmpty(each, 'name') === containerName,
      );
      if (textOrEmpty(container, 'state', 'running', 'startedAt') !== '') {
        return;
      }
      if (/Image/.test(textOrEmpty(container, 'state', 'waiting', 'reason'))) {
        throw this.error('podImage', image);
      }
      if (/executable file .*not found/.test(JSON.stringify(container ?? {}))) {
        throw this.error('podNoPrograms', image);
      }
      if (phase === 'Failed' || phase === 'Succeeded') {
        break;
      }
      if (container) {
        await this.requireFiles(signal);
      } else if (performance.now() - start > maxKubeletMilliseconds) {
        throw this.error('podKubelet', node);
      }
      await sleep(pollMilliseconds);
    }
    throw this.error('podNotStarted', node);
  }

  async read(field: FileField, signal: AbortSignal): Promise<string> {
    const { namespace, node, image, files } = this.plan;
    const args = ['exec', `--container=${containerName}`, this.name, '--', 'cat', mountPath(field)];
    try {
      return await readOutput(invocation(this.plan, args, execFailures), this.tools, signal);
    } catch (error) {
      const reason = findReason(error, execFailures);
      const subjects = {
        podExecForbidden: namespace,
        podKubelet: node,
        podNoPrograms: image,
        podFileUnreadable: `${node}:${files[field]}`,
      };
      throw reason === undefined ? error : this.error(reason, subjects[reason]);
    }
  }

  /** Returns false if the Pod may still exist. It takes no signal, because it also runs after a cancellation. */
  async delete(): Promise<boolean> {
    if (this.creation === 'refused') {
      return true;
    }
    const signal = AbortSignal.timeout(maxDeleteMilliseconds);
    const args = ['delete', '--ignore-not-found', '--wait=false', '--output=name', '--', 'pods', this.name];
    try {
      for (let attempt = 1; ; attempt++) {
        const wasFound = (await readOutput(invocation(this.plan, args), this.tools, signal)) !== '';
        if (wasFound || this.creation === 'done' || attempt === lostAnswerAttempts) {
          return true;
        }
        await sleep(lostAnswerPauseMilliseconds);
      }
    } catch {
      return false;
    }
  }

  /** Throws if the kubelet has not found a file. It reports that only in an event, and keeps trying. */
  private async requireFiles(signal: AbortSignal): Promise<void> {
    const { node, files } = this.plan;
    const selector = `--field-selector=involvedObject.name=${this.name},reason=FailedMount`;
    const call = invocation(this.plan, ['get', '--output=json', selector, 'events']);
    // Without the permission to list events, the time limit ends the wait.
    const events = await readJson(call, this.tools, signal).catch(error => {
      throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
      return undefined;
    });
    const messages = listAt(events, 'items').map(event => textOrEmpty(event, 'message'));
    const missing = fileFields.find(field => messages.some(text => text.includes(`${files[field]} is not a file`)));
    if (missing) {
      throw this.error('podFileMissing', `${node}:${files[missing]}`);
    }
  }

  private error(reason: PodReason, subject: string): EtcdscopeError {
    return podError(this.plan.context, reason, subject);
  }
}

/** Returns the reason of a failure of kubectl, if it is one of those in a list. */
function findReason<Reason>(error: unknown, reasons: readonly (readonly [RegExp, Reason])[]): Reason | undefined {
  return reasons.find(([, reason]) => hasCode(error, 'connection.tunnelRefused') && error.facts.reason === reason)?.[1];
}
