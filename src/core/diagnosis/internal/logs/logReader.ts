/** Divides the lines of a file among the processes that wrote them. */

import { withoutUrlCredentials } from '../../../secrets/secretText';
import { findArea, readOwnFrame } from '../../codeAreas';
import { hour, maxTime } from '../../evidence';
import { type MemberRun, maxExcerptLines, newRun } from '../../memberRun';
import { findProgramMessage, programMessages } from '../../programMessages';
import { findPod } from '../bundleLayouts';
import { Continuations, isQuoted, libraryLine, shapeOf } from './embeddedLines';
import { type Meaning, meaningOf } from './knownMessages';
import { type LoggedError, LoggedErrors } from './loggedErrors';
import { decoded, fieldOf, type LogLine, parseLogLine } from './logLine';
import { ProgramLogs } from './programLogs';
import { type Fault, faultIn, reasonOf } from './reasons';
import { type NumberedLine, RunRecorder } from './runRecorder';
import { joinWrappedLines, withoutPadding } from './wrappedLines';

/** What one file has. */
export interface ReadLog {
  /** Of each host or container in it, oldest first. */
  readonly runs: readonly MemberRun[];
  /** The other programs that say anything about etcd. */
  readonly programs: readonly MemberRun[];
  /**
   * The lines that no log has written, by their numbers: a file can also be a manifest, or all that somebody has
   * pasted.
   */
  readonly otherLines: ReadonlyMap<number, string>;
  readonly errors: readonly LoggedError[];
  /** True if it has more hosts, programs or other lines than are kept. */
  readonly isCut: boolean;
}

/** Limits for one file. Older runs keep only how they began and ended. */
const maxOrigins = 16;
const maxRuns = 100;
const maxDetailedRuns = 10;
/** In characters. A dump of /metrics has about 200,000. */
const maxLine = 64 * 1024;
const maxOtherText = 2 * 1024 * 1024;
const maxOtherLines = 30_000;
const maxCachedLength = 200;
const maxStackLines = 20;
// biome-ignore lint/suspicious/noControlCharactersInRegex: the sequences of a terminal begin with one.
const color = /\x1b\[[\d;]{0,20}m/g;
/** Chats and web pages put it in place of a space. These are its bytes in UTF-8. */
const noBreakSpace = '\xc2\xa0';

/** The order of the first lines of a process. A line that does not continue this order begins the next run. */
const startOrder: Partial<Record<Meaning['kind'], number>> = { variable: 1, arguments: 2, starting: 3, setting: 4 };
const pastStart = 5;

/** The programs whose lines in a journal can be those of etcd. */
const runsEtcd = /etcd|^(?:|container|k3s|rke2|k0s|docker.*|podman|bash|sh|[\da-f]{12})$/;
const etcdUnit = /^[\w@.-]{0,60}(?:etcd|k3s|rke2-server)[\w@.-]{0,60}(?::|(?<=\.service)) /;
const killedInShell = /^(?:\S{1,200} line \d{1,6}: +\d{1,10} Killed +\S{0,200}etcd\b|Killed$)/;
/** Docker Compose names the container, as in the prefix of its lines. */
const containerEnd = /^([\w.-]{1,80}) exited with code (\d{1,3})\b/;
/** Beside its JSON, etcd itself writes only these. */
const ownPlainLine =
  /^(?:panic: |fatal error: |SIG[A-Z]{3,4}: |flag provided but|invalid value "|Error: |go\.etcd\.io\/|github\.com\/)/;

const etcdCaller =
  /"caller":"(?:etcd\w*|embed|mvcc|rafthttp|v3rpc|v3compactor|wal|snap|backend|membership|schema|lease|txn|fileutil|netutil|bbolt@v[\d.]+|v[23]\w+|cindex)\/|"logger":"(?:raft|bbolt)"/;
const killedInDmesg = /^(?:kern:.{0,12})?(?:\[[^\]]{1,40}\]:? )?(?:Memory cgroup o|O)ut of memory: Killed process/;
/** etcd ends after these messages, whatever their level. */
const lastWords =
  /^(?:panic: |fatal error: |SIG[A-Z]{3,4}: |failed to start etcd|creating \w+ listener failed|failed to verify flags|error verifying flags)/;

interface Stream {
  readonly runs: MemberRun[];
  recorder: RunRecorder;
  stage: number;
  /** The last line that has its own time. */
  dated?: LogLine;
  /** What comes before its JSON lines, see {@link shapeOf}; absent until it has one. */
  jsonPrefix?: string;
  /** The number of lines of a stack in which the area of a panic is still searched for. */
  stackLines?: number;
}

export class LogReader {
  private readonly streams = new Map<string, Stream>();
  private readonly programs: ProgramLogs;
  private readonly errors: LoggedErrors;
  private readonly otherLines = new Map<number, string>();
  /** The last message of each length. A map of the messages would have to hash each. */
  private readonly meanings: ({ readonly message: string; readonly meaning: Meaning | undefined } | undefined)[] = [];
  private readonly continuations = new Continuations();
  private hasFailedLogin = false;
  private otherLength = 0;
  private rest = '';
  private number = 0;
  private time = 0;
  private isCut = false;
  /** The JSON line so far, if `jq` has spread it over several. */
  private spread = '';
  /** The text so far, while it is short enough to be pasted. */
  private pasted: string | undefined = '';
  private readonly canBeOfEtcd: boolean;

  constructor(private readonly file: string) {
    this.errors = new LoggedErrors(file);
    this.programs = new ProgramLogs(file, this.errors);
    this.canBeOfEtcd = findPod(file)?.name.includes('etcd') !== false;
  }

  /** Reads the next bytes of the file. */
  add(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    if (this.pasted !== undefined && this.pasted.length + bytes.length <= maxLine) {
      this.pasted += bytes.toString('latin1');
      return;
    }
    this.addText(this.pasted ?? '');
    this.pasted = undefined;
    // A longer string would be allocated where garbage stays for long.
    for (let start = 0; start < bytes.length; start += maxLine) {
      this.addText(bytes.toString('latin1', start, start + maxLine));
    }
    for (const { recorder } of this.streams.values()) {
      recorder.flush();
    }
    this.programs.flush();
    this.errors.flush();
  }

  finish(): ReadLog {
    this.addText(joinWrappedLines(this.pasted?.replaceAll(noBreakSpace, ' ') ?? ''));
    this.pasted = undefined;
    this.add(Buffer.from('\n\n'));
    const runs = [...this.streams.values()].flatMap(stream => stream.runs);
    // k3s starts a temporary member on a copy of its data, to read the certificates in it.
    const real = runs.filter(run => isOfProcess(run) && !run.flags.get('data-dir')?.endsWith('etcd-tmp'));
    const { otherLines } = this;
    const isCut = this.isCut || this.programs.isCut;
    return { runs: real, programs: this.programs.finish(), errors: this.errors.finish(), otherLines, isCut };
  }

  private addText(given: string): void {
    const text = given.includes('\x1b') ? given.replaceAll(color, '') : given;
    let start = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      const line = text.slice(start, Math.min(end, start + maxLine));
      this.readLine(withoutPadding(start === 0 ? this.rest + line : line));
      start = end + 1;
    }
    this.rest = ((start === 0 ? this.rest : '') + text.slice(start, start + maxLine)).slice(0, maxLine);
  }

  private readLine(given: string): void {
    this.number++;
    const text = withoutUrlCredentials(this.spread !== '' || given[0] === ' ' ? this.joined(given) : given);
    if (text.length < 3) {
      return;
    }
    const line = parseLogLine(text);
    const { format, program, message } = line;
    const isRest = this.continuations.isRest(line, text.length);
    const stream = this.streams.get(line.origin);
    this.time = timeOf(line, stream?.dated, this.time);
    const at = { line, number: this.number, time: this.time };
    this.hasFailedLogin ||= format !== 'json' && message.startsWith('invalid authentication request');
    // The text format has the name of a user as it is, with any lines in it. The real message always ends like this.
    if (this.hasFailedLogin && (text.includes(' was issued') || text.length >= maxLine)) {
      this.streamOf(at, pastStart)?.recorder.stillServes(at);
    } else if (isRest || isQuoted(line, stream?.jsonPrefix)) {
      return;
    } else if (this.continuations.isContinuation(line, text)) {
      // It can be the output of any Pod, but also a part of a pasted manifest.
    } else if (program === 'systemd' || program === 'kernel' || (format === 'raw' && killedInDmesg.test(message))) {
      this.readSupervisor(at);
    } else if (format === 'raw' && containerEnd.test(message)) {
      this.readContainerEnd(at);
    } else if (format === 'raw' && stream && killedInShell.test(message)) {
      this.readEnd(at, true);
    } else {
      this.readProcess(at, stream);
    }
    if (format === 'raw' && program === '') {
      this.keepOtherLine(text);
    }
  }

  private keepOtherLine(text: string): void {
    if (this.otherLength < maxOtherText && this.otherLines.size < maxOtherLines) {
      this.otherLength += text.length;
      this.otherLines.set(this.number, decoded(text, maxLine));
    } else {
      this.isCut = true;
    }
  }

  /** Returns a line as it is, or nothing until the last line of a JSON object that `jq` has formatted. */
  private joined(text: string): string {
    if (this.spread === '' && !/^ {1,4}"level": "\w+",$/.test(text)) {
      return text;
    }
    const all = (this.spread || '{') + text.trim().replace(/^("[^"]{1,80}"): /, '$1:');
    this.spread = text[0] === ' ' && all.length < maxLine ? all : '';
    return this.spread === '' ? all : '';
  }

  private readProcess(at: NumberedLine, stream: Stream | undefined): void {
    const { format, program, message } = at.line;
    const isKnown = this.canBeOfEtcd && this.readServer(at, stream);
    if (!isKnown) {
      this.programs.read(at, this.streams.size > 0);
    }
    const isOwn = isKnown || program === 'etcd' || (program === 'container' && stream && format === 'raw');
    if (!this.canBeOfEtcd || (format !== 'json' && libraryLine.test(message))) {
      return;
    }
    if (isOwn) {
      this.errors.readOwn(at);
    } else if (this.number <= maxExcerptLines) {
      this.errors.readStray(at);
    }
  }

  /** Returns false if the line is not one of etcd. */
  private readServer(at: NumberedLine, known: Stream | undefined): boolean {
    const { format, level, message, program } = at.line;
    if (
      format === 'json' ? message === 'retrying of unary invoker failed' : format === 'klog' || !runsEtcd.test(program)
    ) {
      return false;
    }
    const isForeign = format === 'raw' && known?.jsonPrefix !== undefined && !ownPlainLine.test(message);
    const meaning = isForeign ? undefined : this.findMeaning(at.line);
    if (meaning) {
      this.streamOf(at, startOrder[meaning.kind] ?? pastStart)?.recorder.record(meaning, at);
      return true;
    }
    if (level === 'info' && format !== 'logrus' && !message.startsWith('db file is flocked')) {
      if (known) {
        this.extend(known, at);
      }
      return known !== undefined;
    }
    if (libraryLine.test(message)) {
      // etcd connects to itself for its HTTP gateway, which fails in many healthy clusters.
      const isGateway = /^[^"{]{0,100}addrConn\.createTransport failed/.test(message);
      return isGateway ? reasonOf(message) !== 'expired' : known !== undefined;
    }
    return !isForeign && this.readComplaint(at, known);
  }

  private findMeaning({ format, message }: NumberedLine['line']): Meaning | undefined {
    return format === 'json' ? this.cachedMeaningOf(message) : meaningOf(message);
  }

  /** Reads a line that is no known message. Returns false if nothing shows that etcd has written it. */
  private readComplaint(at: NumberedLine, known: Stream | undefined): boolean {
    const { format, level, message, fields, program } = at.line;
    const error = fieldOf(fields, ',"error":');
    const isOwn =
      program === 'etcd' ||
      format === 'text' ||
      (format === 'json' && (known !== undefined || etcdCaller.test(fields)));
    const isFatal = (level === 'fatal' || lastWords.test(message)) && (format !== 'logrus' || /etcd/i.test(message));
    const row = isOwn ? undefined : findProgramMessage(message);
    if (row && programMessages[row].kind === 'cause') {
      return false;
    }
    // A warning quotes what a client has sent. Below systemd, etcd 3.4 logs no levels.
    const reason = faultIn(
      `${message} ${isFatal ? error : error.replace(/(?<!version \S{0,12})".*/, '')}`,
      isFatal || (level === 'unknown' && program === 'etcd'),
    );
    const isUnknownEnd =
      isFatal &&
      format !== 'logrus' &&
      (isOwn || known !== undefined || (format === 'json' && !fields.includes('"caller"')));
    if (reason || isUnknownEnd) {
      this.readFault(at, reason ?? 'unknown-error', isFatal);
      return true;
    }
    if (known?.stackLines && format === 'raw') {
      const area = findArea(readOwnFrame(message) ?? '');
      known.recorder.run.area ??= area;
      known.stackLines = area ? 0 : known.stackLines - 1;
    }
    if (isOwn && format !== 'raw' && (level === 'error' || error !== '')) {
      (known ?? this.streamOf(at, pastStart))?.recorder.signal('errorLine', at);
    }
    return isOwn && format !== 'raw';
  }

  private readFault(at: NumberedLine, reason: Fault, isFatal: boolean): void {
    // etcd writes nothing before it refuses a flag.
    const isFirstLine = reason === 'unknown-flag' || reason === 'env-shadows-flag';
    const stream = this.streamOf(at, isFirstLine ? 1 : pastStart);
    if (stream) {
      stream.stage = pastStart;
      stream.recorder.signal('fault', at, { reason, detail: isFatal ? 'fatal' : '' });
    }
    if (stream && reason === 'unknown-error') {
      const { fields } = at.line;
      stream.recorder.run.area ??= findArea(fieldOf(fields, ',"logger":') + fieldOf(fields, ',"caller":'));
      stream.stackLines = maxStackLines;
    }
  }

  private readSupervisor(at: NumberedLine): void {
    const { message, program } = at.line;
    const isKilled =
      program !== 'systemd'
        ? /Killed process \d+ \(etcd\)/.test(message)
        : etcdUnit.test(message) && /code=killed, status=9|status=137|oom-kill|OOM killer/.test(message);
    if (
      isKilled ||
      (etcdUnit.test(message) && /Main process exited|Deactivated successfully|Succeeded/.test(message))
    ) {
      this.readEnd(at, isKilled);
    }
    if (
      etcdUnit.test(message) ? /timed out|Failed/.test(message) : /^Failed to start .*etcd|^etcd invoked/i.test(message)
    ) {
      this.programs.read(at, true);
    }
  }

  private readContainerEnd(at: NumberedLine): void {
    const [, origin = '', code] = containerEnd.exec(at.line.message) ?? [];
    if (this.streams.has(origin) || origin.includes('etcd')) {
      this.readEnd({ ...at, line: { ...at.line, origin, program: 'container' } }, code === '137');
    }
  }

  private readEnd(at: NumberedLine, isKilled: boolean): void {
    this.streamOf(at, pastStart)?.recorder.signal(isKilled ? 'killed' : 'exited', at);
    this.errors.noteEnding(at.line.origin);
  }

  /**
   * Returns where a line belongs, after beginning a new run if the line does. Undefined if the file cannot have a
   * further host.
   */
  private streamOf(at: NumberedLine, stage: number): Stream | undefined {
    const { origin, program } = at.line;
    let stream = this.streams.get(origin);
    const isStart = stage <= 3 && (!stream || stage < stream.stage || (stage === stream.stage && stage > 1));
    if (!this.canBeOfEtcd) {
      return undefined;
    }
    if (!stream && this.streams.size >= maxOrigins) {
      this.isCut = true;
      return undefined;
    }
    if (!stream || isStart) {
      const run = newRun({ file: this.file, origin: decoded(origin), program: decoded(program), hasStart: isStart });
      const runs = stream?.runs ?? [];
      stream?.recorder.flush();
      stream = {
        runs,
        recorder: new RunRecorder(run),
        stage,
        dated: stream?.dated,
        jsonPrefix: at.line.format === 'raw' ? stream?.jsonPrefix : undefined,
      };
      this.streams.set(run.origin, stream);
      this.forgetOldRuns(runs);
      runs.push(run);
    }
    stream.stage = Math.max(stream.stage, stage);
    this.extend(stream, at);
    return stream;
  }

  private extend(stream: Stream, { line, time }: NumberedLine): void {
    const { run } = stream.recorder;
    run.from ||= time;
    run.firstClock ??= line.day && decoded(`${line.day} ${line.clock}`);
    run.to = Math.max(run.to, time);
    run.lines++;
    if (line.format === 'json' && stream.jsonPrefix !== '') {
      stream.jsonPrefix = shapeOf(line.prefix);
    }
    stream.dated = Number.isNaN(line.time) ? stream.dated : line;
  }

  private forgetOldRuns(runs: MemberRun[]): void {
    const old = runs.at(-maxDetailedRuns);
    for (const [key, { kind }] of old?.signals ?? []) {
      if (!['fault', 'killed', 'exited', 'stopSignal', 'ready', 'restored'].includes(kind)) {
        old?.signals.delete(key);
      }
    }
    // The first run is kept, because a loop of failed starts follows what went wrong.
    runs.splice(1, Math.max(0, runs.length - maxRuns));
  }

  private cachedMeaningOf(message: string): Meaning | undefined {
    if (message.startsWith('trace')) {
      return undefined;
    }
    const known = this.meanings[message.length];
    if (known?.message === message) {
      return known.meaning;
    }
    const meaning = meaningOf(message);
    // A copy, and with it the groups of its meaning, keeps no chunk in memory.
    if (message.length < maxCachedLength && !/\d/.test(message)) {
      const copy = Buffer.from(message, 'latin1').toString('latin1');
      this.meanings[message.length] = { message: copy, meaning: meaningOf(copy) };
    }
    return meaning;
  }
}

/** `etcd --version` prints the line with which etcd 3.4 starts. */
function isOfProcess({ signals, lines, program }: MemberRun): boolean {
  return signals.size > 0 && !(lines === 1 && signals.has('starting') && program === '');
}

/** Returns the time of a line. The time of syslog counts from the last line that has both. */
function timeOf(line: LogLine, dated: LogLine | undefined, before: number): number {
  if (line.time > 0 && line.time < maxTime) {
    // The Raft library of etcd 3.4 logs whole seconds.
    return line.time < before && before - line.time < 1000 && line.format === 'text' ? before : line.time;
  }
  const ofDay = (clock: string) => Date.parse(`1970-01-01T${clock}Z`);
  const passed = line.clock && dated?.clock ? (ofDay(line.clock) - ofDay(dated.clock) + 24 * hour) % (24 * hour) : 0;
  return dated && passed > 0 && passed < 23 * hour && dated.time < maxTime
    ? Math.max(before, dated.time + passed)
    : before;
}
