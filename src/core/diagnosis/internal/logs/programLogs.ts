/** Records what the programs around etcd say in one file: its clients, and those that start it. */

import { maxTime, unknownYear } from '../../evidence';
import { type MemberRun, newRun } from '../../memberRun';
import { findProgramMessage, type ProgramMessageId, programMessages } from '../../programMessages';
import { refusalIn } from '../../startRefusals';
import { isDumpOfObjects } from '../bundleLayouts';
import { errorWords, type LoggedErrors } from './loggedErrors';
import { decoded, fieldOf, type LogLine } from './logLine';
import { addressIn, reasonOf } from './reasons';
import { type NumberedLine, RunRecorder } from './runRecorder';

const maxPrograms = 24;
/** etcdctl prints its error within this many lines of its command, or of a line of its library. */
const maxLinesAfterMention = 5;

/** Their end matters even if it is not about etcd, because etcd is the first suspect. */
const knownProgram = /(?<![a-z])(?:kube-apiserver|kubelet|kubeadm|k3s|rke2|k0s|patroni|apisix)(?![a-z])/g;
/** A part of `minikube logs`, or of `kubectl cluster-info dump`. */
const sectionHead = /^(?:\* )?==> ([\w -]{1,40}?)(?: \[\w{1,80}\])? <==|^==== START logs for container ([\w-]{1,63})/;

const mentionsEtcd = /etcd|[:=]23(?:79|80)\b/i;
/** A name with etcd in it can be any server, so an error counts by its wording or by the port. */
const clientError =
  /^retrying of unary invoker failed|etcdserver: | is unhealthy: |^x509: |alarm:[A-Z]|[:=]2379\b|^Error: +context deadline|client: etcd cluster is unavailable|ExternalEtcdVersion/;
/**
 * gRPC logs this for every server, also for plugins at sockets. Some releases spread the address over several lines.
 */
const failedTransport =
  /addrConn\.createTransport failed.{0,300}?(?:379\b|etcd)|^\}\. Err: connection error(?!.*dial unix)/;
/** Over TCP, an API server calls only etcd with gRPC, and a collector of traces. */
const transportOfApiServer = /addrConn\.createTransport failed to connect to \{Addr: "[\w.-]{1,253}:(?!4317)\d/;
/** A client that closes a connection while it dials logs an error, as each API server does for its health checks. */
const cancelled = /operation was canceled|context canceled|use of closed network connection/;
/** The messages that quote the error of a call of etcd. The others can have the errors of a different server. */
const callWrappers: ReadonlySet<ProgramMessageId> = new Set([
  'operatorCutOff',
  'patroniCutOff',
  'apisixCutOff',
  'memberCheckFailed',
  'noEndpoints',
  'serverWaits',
]);

/** What a user of Kubernetes, a webhook or a container has chosen. The total time of a trace comes after it. */
const foreignText =
  /(?:user-?[aA]gent[:=]|denied the request|calling webhook|(?:unknown|duplicate) field|Invalid value|\bBody: |(?<=ContainerError):|\boutput=|\bURI=).*?(?=\(total time: \d+ms\)|$)/;

/**
 * A bundle consists mostly of klog and of dumps of objects. After its first lines, those without one of these words are
 * skipped.
 */
const maxUnfilteredLines = 2000;
const relevantWords =
  /etcd|member|learner|leader|transform|storage (?:factory|backend)|total time|cached client|command failed|rpc|379\b|:6443/i;

const fatalWords =
  /^(?:panic: |fatal error: |(?:error: )?error execution phase |"command failed")|^.{0,40}(?:\b(?:FATAL|CRITICAL)\b|\[emerg\])/;
const leadingTime = /^.{0,40}?(\d{4})[-/](\d\d)[-/](\d\d)[ T](\d\d:\d\d:\d\d)/;

/** `talosctl service`, whose events are newest first, and a row of `talosctl services`. */
const talosService = /^ID +([\w-]{1,40})$/;
const talosEvent = /^(EVENTS +)?\[([A-Z][a-z]{1,20})\]: (.*)/;
const talosRow = /(?:^| )etcd +([A-Z][a-z]{1,20}) +(?:OK|Fail|\?) +\S{1,30} ago +(.*)/;

/** The first line of `systemctl status`. Its symbol has several bytes. */
const unitHead = /^(?:\S{1,3} )?([\w@.-]{1,100}\.service)(?: - |$)/;

/** The first line of `kubectl describe`. */
const podHead = /^Name: +([\w.-]{1,253})$/;

/** A row of `crictl ps -a`, which lists the newest first. Releases since 1.24 add the Pod. */
const containerRow = /(\S{1,8} \w{1,8}) ago +(Running|Exited) +etcd +\d{1,9}(?: +\w{1,64} +(\S{1,253}))?/;
/** The kubelet waits at most five minutes between restarts, so a container of this age is in no crash loop. */
const settledAge = /^\d\d minutes| (?:hour|day|week|month|year)/;

interface Program {
  readonly recorder: RunRecorder;
  isRelated: boolean;
  time: number;
}

export class ProgramLogs {
  /** True if there were more programs around etcd than are kept. */
  isCut = false;
  private readonly programs = new Map<string, Program>();
  /** The program that the name of the file or of its current section names. */
  private section: string;
  private mentionedAt = Number.NEGATIVE_INFINITY;
  private readonly isDump: boolean;
  private service = '';
  private unit = '';
  private pod = '';
  /** The Pod of the last container of etcd that has been running for long; empty if its row names none. */
  private settledPod: string | undefined;
  /** The last line in which a script of Bitnami says what it does next. */
  private announcement = '';

  constructor(
    private readonly file: string,
    private readonly errors: LoggedErrors,
  ) {
    this.isDump = isDumpOfObjects(file);
    const isOfPod = /\/\d+\.log|\/(?:current|previous|logs)\.\w+$/.test(file);
    this.section =
      file
        .split('/')
        .slice(isOfPod ? -3 : -1)
        .join('/')
        .match(knownProgram)
        ?.at(-1) ?? '';
  }

  /** @param isBesideEtcd True if the file also has lines of etcd. */
  read(given: NumberedLine, isBesideEtcd: boolean): void {
    const line = given.line.format === 'raw' ? this.withContext(given.line) : given.line;
    const program = this.findProgram(line);
    if (!program) {
      return;
    }
    const { recorder } = program;
    program.time = readTime(line) || program.time;
    recorder.run.from ||= program.time;
    recorder.run.to = program.time;
    recorder.run.lines++;
    const isBulk =
      recorder.run.lines > maxUnfilteredLines && (line.format === 'klog' || (this.isDump && line.program === ''));
    if (isBulk && line.level !== 'fatal' && !relevantWords.test(line.message)) {
      return;
    }
    const at = { line, number: given.number, time: program.time };
    if (talosEvent.test(line.message)) {
      if (this.service === 'etcd' && line.message.includes('Health check failed')) {
        recorder.signal('pastError', at);
      }
      return;
    }
    this.recordMessage(program, at, isBesideEtcd);
  }

  flush(): void {
    for (const { recorder } of this.programs.values()) {
      recorder.flush();
    }
  }

  /** Returns the programs that say anything about etcd, or that would. */
  finish(): readonly MemberRun[] {
    return [...this.programs.values()]
      .filter(({ recorder: { run }, isRelated }) => run.signals.size > 0 || (isRelated && run.to > 0))
      .map(({ recorder }) => recorder.run);
  }

  private recordMessage(program: Program, at: NumberedLine, isBesideEtcd: boolean): void {
    const { recorder } = program;
    const { line } = at;
    const text = `${line.format === 'klog' ? line.message.replace(foreignText, '') : line.message} ${fieldOf(line.fields, ',"error":')}`;
    const message = findProgramMessage(text);
    if (message) {
      recorder.signal(programMessages[message].kind === 'recovery' ? 'recovered' : 'reported', at, { detail: message });
    }
    const refusal = refusalIn(text, line.format === 'klog' || isBesideEtcd);
    if (refusal) {
      recorder.signal('clientRefused', at, { detail: refusal });
    }
    if (message && programMessages[message].kind === 'hint') {
      return;
    }
    this.recordErrors(program, at, text, message);
  }

  private recordErrors(program: Program, at: NumberedLine, text: string, message: ProgramMessageId | undefined): void {
    const { recorder } = program;
    const { line } = at;
    const isAboutEtcd =
      message !== undefined || mentionsEtcd.test(text) || line.message.startsWith('retrying of unary');
    if (isAboutEtcd) {
      program.isRelated = true;
      this.mentionedAt = at.number;
    }
    const isFailure = this.recordFailure(recorder, at, text, message);
    const isFatal = line.level === 'fatal' || fatalWords.test(text);
    if (isFailure || (isFatal && program.isRelated) || (isAboutEtcd && isError(line, text))) {
      this.errors.add(line.format === 'klog' ? { ...at, line: { ...line, message: text.trimEnd() } } : at);
    }
    if (isFatal) {
      recorder.signal('fatalLine', at, { detail: program.isRelated ? '' : 'unrelated' });
    } else if (
      (isAboutEtcd || (program.isRelated && line.level === 'error')) &&
      !isFailure &&
      !message &&
      isError(line, text)
    ) {
      recorder.signal('errorLine', at, { detail: isAboutEtcd ? '' : 'unrelated' });
    }
  }

  /** Returns true if the line is a failed call of etcd. */
  private recordFailure(
    recorder: RunRecorder,
    at: NumberedLine,
    text: string,
    message: ProgramMessageId | undefined,
  ): boolean {
    const isOfEtcdctl = text.startsWith('Error: ') && at.number - this.mentionedAt <= maxLinesAfterMention;
    const wrapsCall = message !== undefined && callWrappers.has(message);
    const isOfApiServer = recorder.run.program === 'kube-apiserver' && transportOfApiServer.test(text);
    const isCall = wrapsCall || isOfApiServer || isOfEtcdctl || clientError.test(text) || failedTransport.test(text);
    const reason = isCall && !cancelled.test(text) ? reasonOf(text) : undefined;
    if (reason) {
      recorder.signal('clientFailed', at, { reason, detail: addressIn(text) });
    }
    return reason !== undefined;
  }

  /** Adds to a line what only the lines before it say. */
  private withContext(line: LogLine): LogLine {
    const text = line.message.trim();
    const [head, section, container] = sectionHead.exec(text) ?? [];
    if (head) {
      this.section = decoded(section ?? container ?? '');
      this.mentionedAt = Number.NEGATIVE_INFINITY;
      return { ...line, message: '' };
    }
    this.service = talosService.exec(text)?.[1] ?? this.service;
    const [, isNewest, ...event] = talosEvent.exec(text) ?? [];
    const [state, message] = isNewest && this.service === 'etcd' ? event : (talosRow.exec(text)?.slice(1) ?? []);
    if (state) {
      // Each row is of a different node, so a healthy one ends the trouble of no other.
      const origin = isNewest ? line.origin : decoded(/^(\S{1,60}) +etcd /.exec(text)?.[1] ?? line.origin);
      return { ...line, origin, message: `service[etcd](${state}): ${message}` };
    }
    if (this.service === 'etcd' && /^HEALTH +Fail/.test(text)) {
      return { ...line, message: 'service is not healthy: etcd' };
    }
    if (this.isReplacedContainer(text)) {
      return { ...line, message: '' };
    }
    this.pod = decoded(podHead.exec(text)?.[1] ?? this.pod);
    if (this.pod.includes('etcd') && /^Reason: +CrashLoopBackOff/.test(text)) {
      return { ...line, message: `${this.pod} 0/1 CrashLoopBackOff` };
    }
    this.unit = decoded(unitHead.exec(text)?.[1] ?? this.unit);
    if (this.unit.includes('etcd') && text.startsWith('Active: ')) {
      return { ...line, message: `${this.unit}: ${text}` };
    }
    this.announcement = text.includes('==> ') ? decoded(text) : this.announcement;
    const isAnswer = text.startsWith('Error: ') && this.announcement.includes('Updating member');
    return { ...line, message: isAnswer ? `${this.announcement} ${text}` : text };
  }

  /**
   * Returns true for the row of a container that has exited, below that of a successor which has been running for long.
   */
  private isReplacedContainer(text: string): boolean {
    const [, age = '', state, pod = ''] = (text.includes(' etcd ') && containerRow.exec(text)) || [];
    if (state === 'Running') {
      this.settledPod = settledAge.test(age) ? decoded(pod) : undefined;
    } else if (text.startsWith('CONTAINER ')) {
      this.settledPod = undefined;
    }
    return state === 'Exited' && this.settledPod === decoded(pod);
  }

  private findProgram({ origin, program: wrapper, format }: LogLine): Program | undefined {
    const name = wrapper === '' || wrapper === 'container' ? this.section : wrapper;
    // Without a wrapper, each format has a clock of its own, and probably a program.
    const key = `${origin} ${name} ${wrapper === '' ? format : ''}`;
    const known = this.programs.get(key);
    const isRelated = !known && name.search(knownProgram) >= 0;
    // A journal has any number of programs, which must not displace those that matter.
    if (known || this.programs.size >= (isRelated ? 2 : 1) * maxPrograms) {
      this.isCut ||= isRelated;
      return known;
    }
    const run = newRun({ file: this.file, origin: decoded(origin), program: decoded(name), hasStart: false });
    const program = { recorder: new RunRecorder(run), isRelated, time: 0 };
    this.programs.set(Buffer.from(key, 'latin1').toString('latin1'), program);
    return program;
  }
}

function isError({ level }: LogLine, text: string): boolean {
  // The kubelet names the Pod of etcd when it fails to report it to an API server.
  const isRoutine =
    cancelled.test(text) || /mirror pod|(?:rejected|write) event|status for pod|has been compacted/.test(text);
  return !isRoutine && (level === 'error' || (level !== 'info' && errorWords.test(text)));
}

/** Returns NaN if a line has no time. All lines below syslog use its clock, because only some of them have another. */
function readTime({ time, day, clock, format, message }: LogLine): number {
  if (day !== '') {
    return Date.parse(`${unknownYear}-${day}T${clock}Z`);
  }
  const found = Number.isNaN(time) && format === 'raw' ? leadingTime.exec(message) : undefined;
  const own = found ? Date.parse(`${found[1]}-${found[2]}-${found[3]}T${found[4]}Z`) : time;
  return own > 0 && own < maxTime ? own : Number.NaN;
}
