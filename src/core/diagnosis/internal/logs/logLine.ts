/**
 * Takes a line of a log out of its wrappers. Lines are Latin-1 here, because decoding UTF-8 takes longer than all the
 * rest.
 */

import { isRecord } from '../../../base/collections';
import { textAt, tryParseJson } from '../../../formats/json';

export interface LogLine {
  /** The host or the container that a wrapper names; empty if none does. */
  readonly origin: string;
  /**
   * The program that a wrapper names, such as `etcd`, `k3s` or `systemd`; `container` for a runtime; empty if none
   * does.
   */
  readonly program: string;
  /**
   * `klog` is the format of Kubernetes, `logrus` that of k3s, RKE2 and k0s. `raw` is anything else, such as a panic.
   */
  readonly format: 'json' | 'text' | 'klog' | 'logrus' | 'raw';
  /** In milliseconds since 1970; NaN if the line has none. A time without a zone counts as UTC. */
  readonly time: number;
  /** The time of syslog, which has neither a year nor a zone; empty if there is none. */
  readonly clock: string;
  /** Its month and day, such as `03-02`; empty if they are unknown. */
  readonly day: string;
  /** What comes before the line and is no known wrapper. A message that quotes a line looks the same. */
  readonly prefix: string;
  readonly level: 'info' | 'warning' | 'error' | 'fatal' | 'unknown';
  readonly message: string;
  /** The JSON with its fields, for {@link fieldOf}; empty in other formats. */
  readonly fields: string;
}

type Wrapper = Pick<LogLine, 'origin' | 'program' | 'time' | 'clock' | 'day' | 'prefix'>;

const unwrapped: Wrapper = { origin: '', program: '', time: Number.NaN, clock: '', day: '', prefix: '' };
const jsonStart = '{"level":"';
/** On a part of a longer string, this is faster than `startsWith`. */
const jsonPattern = /^\{"level":"/;

/** Characters. A message about a member list has about 200 for each member. */
const maxMessage = 4000;
const maxNumber = 40;

const isoTime = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:?\d\d)`;

/** What `kubectl logs --prefix`, Docker Compose and `talosctl logs` put first. */
const labels = /^(?:\[pod\/([\w.-]{1,253})\/[\w-]{1,63}\] |([a-z][\w.-]{2,80}) {1,40}\| |(\d{1,3}(?:\.\d{1,3}){3}): )/;
/** The formats `short…` of journalctl and those of syslog; the month is in the language of the host. */
const syslog = new RegExp(
  String.raw`^(?:(${isoTime})|(\S{2,12} {1,2}\d\d?) (\d\d:\d\d:\d\d)(?:\.\d{1,9})?) ([^\s{]{0,253}) ([\w.@()/-]{1,80})(?:\[\d{1,10}\])?: ?`,
);
/** The files of a container runtime (kubernetes/cri-client, pkg/logs), and `logs --timestamps`. */
const runtime = new RegExp(`^(${isoTime}) (?:std(?:err|out) [FP] )?`);

/** etcd up to 3.4, its Raft library, and `--log-format=console`. */
const capnslog = /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d\.\d{1,9}) ([A-Z]) \| (?:[\w/]{1,40}: )?/;
/** What remains of such a line if somebody pastes it without its time. */
const packageName = /^(?:embed|rafthttp|etcdmain|raft|wal): /;
const raft = /^raft(\d{4}\/\d\d\/\d\d) (\d\d:\d\d:\d\d) (?:([A-Z]{4,5}): )?/;
const zapConsole = new RegExp(String.raw`^(${isoTime})\t([a-z]{4,6})\t((?:[\w.-]{1,40}\t)?\S{1,200}):\d+\t([^\t]*)\t?`);
const klog = /^([IWEF])(\d\d)(\d\d) (\d\d:\d\d:\d\d)\.\d{1,9} {1,10}\d{1,10} \S{1,200}\] /;
const logrus = /^(?:time="?([^"]{1,40}?)"? )?level=([a-z]{4,7}) msg="/;
const logrusInTerminal = /^(INFO|WARN|ERRO|FATA|PANI)\[[^\]]{4,40}\] /;

/** Where a known format begins after any prefix, and a program of syslog in such a prefix. */
const innerStart =
  /\{"level":"|(?:time="[^"]{1,40}" )?level=[a-z]{4,7} msg="|\b[IWEF]\d{4} \d\d:\d\d:\d\d\.|\d{4}-\d\d-\d\d [\d:.]{10,18} [A-Z] \| /;
const innerProgram = /^[^"{]{0,120}?(?<![^ ])([a-z][\w.-]{1,40})\[(?:\d{1,10}|[xX*]{1,10}|<\w{1,10}>)\]: /;
const maxPrefix = 400;
const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');

export function parseLogLine(line: string): LogLine {
  if (jsonPattern.test(line)) {
    return jsonLine(line, unwrapped);
  }
  const [wrapper, rest] = line.startsWith('{') ? fromJsonWrapper(line) : fromPrefix(line.trimStart());
  return rest.startsWith(jsonStart) ? jsonLine(rest, wrapper) : textLine(rest, wrapper);
}

/** Docker's json-file, and `journalctl -o json`. */
function fromJsonWrapper(line: string): readonly [Wrapper, string] {
  const entry = /^\{"log":"|"MESSAGE" ?:/.test(line) ? tryParseJson(line) : undefined;
  if (!isRecord(entry)) {
    return [unwrapped, line];
  }
  const text = (name: string) => textAt(entry, name) ?? '';
  if (typeof entry.log === 'string') {
    return [{ ...unwrapped, program: 'container', time: Date.parse(text('time')) }, entry.log.trimEnd()];
  }
  const time = Number.parseInt(text('__REALTIME_TIMESTAMP'), 10) / 1000;
  return [{ ...unwrapped, origin: text('_HOSTNAME'), program: text('SYSLOG_IDENTIFIER'), time }, text('MESSAGE')];
}

function fromPrefix(line: string): readonly [Wrapper, string] {
  const label = labels.exec(line);
  const rest = label ? line.slice(label[0].length) : line;
  const logged = syslog.exec(rest);
  // A line of a runtime can look like one of syslog: `TIME stderr panic: …`.
  if (logged && !/^std(?:err|out)$/.test(logged[4] ?? '')) {
    const [all, time = '', date = '', clock = '', origin = '', program = ''] = logged;
    return [
      { origin, program, time: time ? Date.parse(time) : Number.NaN, clock, day: readDay(date), prefix: '' },
      rest.slice(all.length),
    ];
  }
  const stamped = runtime.exec(rest);
  const origin = label?.[1] ?? label?.[2] ?? label?.[3] ?? '';
  if (stamped || label) {
    const time = Date.parse(stamped?.[1] ?? '');
    return [{ origin, program: 'container', time, clock: '', day: '', prefix: '' }, rest.slice(stamped?.[0].length)];
  }
  const [prefix, program = ''] = (line.includes(']: ') && innerProgram.exec(line)) || [];
  return prefix && !innerStart.test(prefix)
    ? [{ ...unwrapped, program, prefix }, line.slice(prefix.length)]
    : [unwrapped, line];
}

let lastDay = { date: '', day: '' };

/** @param date Such as `Mar  2`. */
function readDay(date: string): string {
  if (date !== lastDay.date) {
    const month = months.indexOf(date.slice(0, 3).toLowerCase()) + 1;
    const parts = [month, Number(date.slice(-2))].map(number => String(number).padStart(2, '0'));
    lastDay = { date, day: month > 0 ? parts.join('-') : '' };
  }
  return lastDay.day;
}

function jsonLine(fields: string, { origin, program, time, clock, day, prefix }: Wrapper): LogLine {
  const own = timeIn(fields);
  const level = chooseLevel(fields[jsonStart.length]);
  // A search stops at each first character of its text, and commas are frequent.
  const message = fieldOf(fields, 'msg":');
  return {
    origin,
    program,
    format: 'json',
    time: Number.isNaN(own) ? time : own,
    clock,
    day,
    prefix,
    level,
    message,
    fields,
  };
}

/** The last minute that a line had, up to the colon before its seconds, and its time. */
let minute = { text: '\n', time: 0 };

/** Returns the field `ts`, which follows the level. Parsing a date for each line would take a fifth of the time. */
function timeIn(fields: string): number {
  const start = fields.indexOf('"', jsonStart.length) + '","ts":"'.length;
  const isUsual = fields[start + 19] === '.' && fields[start + 26] === 'Z';
  if (isUsual && fields.slice(start, start + 17) === minute.text) {
    return minute.time + digitsAt(fields, start + 17, 2) * 1000 + digitsAt(fields, start + 20, 3);
  }
  const stamp = fieldOf(fields, ',"ts":');
  if (isUsual && stamp.length === 27) {
    minute = { text: decoded(stamp, 17), time: Date.parse(`${stamp.slice(0, 17)}00Z`) };
  }
  // Some builds log seconds since 1970.
  return stamp[4] === '-' ? Date.parse(stamp) : Number.parseFloat(stamp) * 1000;
}

function digitsAt(text: string, start: number, count: number): number {
  let number = 0;
  for (let at = start; at < start + count; at++) {
    number = number * 10 + text.charCodeAt(at) - 48;
  }
  return number;
}

function textLine(text: string, wrapper: Wrapper): LogLine {
  const line = (format: LogLine['format'], time: string, level: string | undefined, message: string, fields = '') => ({
    origin: wrapper.origin,
    program: wrapper.program,
    format,
    // The time of a wrapper has a zone.
    time: Number.isNaN(wrapper.time) ? Date.parse(time) : wrapper.time,
    clock: wrapper.clock,
    day: wrapper.day,
    prefix: wrapper.prefix,
    level: chooseLevel(level?.[0]?.toLowerCase()),
    message: message.slice(0, maxMessage),
    fields,
  });
  const old = capnslog.exec(text) ?? raft.exec(text);
  if (old) {
    return line('text', `${old[1]?.replaceAll('/', '-')}T${old[2]}Z`, old[3], text.slice(old[0].length));
  }
  const columns = zapConsole.exec(text);
  if (columns) {
    const fields = `,"caller":"${columns[3]?.replace('\t', ' ').replaceAll('"', '')}",${text
      .slice(columns[0].length + 1)
      .replace(/(?<!\\)"([:,]) /g, '"$1')
      .replaceAll(', "', ',"')}`;
    return line('json', columns[1] ?? '', columns[2], columns[4] ?? '', fields);
  }
  const ofKubernetes = klog.exec(text);
  if (ofKubernetes) {
    const [all, level, month, day, clock = ''] = ofKubernetes;
    const parsed = line('klog', '', level, text.slice(all.length));
    return Number.isNaN(wrapper.time) && wrapper.clock === '' ? { ...parsed, clock, day: `${month}-${day}` } : parsed;
  }
  const ofServer = logrus.exec(text);
  if (ofServer) {
    const message = stringAt(text, ofServer[0].length);
    const error = text.indexOf(' error="', ofServer[0].length + message.length);
    const reason = error < 0 ? '' : `: ${stringAt(text, error + ' error="'.length)}`;
    // k0s wraps the lines of its etcd.
    if (text.includes('" component=etcd ') && /^\d{4}-/.test(message)) {
      return textLine(message.replaceAll('\\t', '\t'), wrapper);
    }
    return message.startsWith(jsonStart)
      ? jsonLine(message, wrapper)
      : line('logrus', ofServer[1] ?? '', ofServer[2], message + reason);
  }
  const inTerminal = logrusInTerminal.exec(text);
  if (inTerminal) {
    const message = text.slice(inTerminal[0].length);
    return message.startsWith(jsonStart) ? jsonLine(message, wrapper) : line('logrus', '', inTerminal[1], message);
  }
  // People also paste only the end of a line of JSON.
  if (text.startsWith('"msg":"')) {
    return jsonLine(`${jsonStart}warn",${text}`, wrapper);
  }
  const inner = wrapper.prefix === '' ? text.slice(0, maxPrefix).search(innerStart) : -1;
  if (inner <= 0) {
    return line('raw', '', undefined, text.replace(packageName, ''));
  }
  const prefix = text.slice(0, inner);
  const rest = text.slice(inner);
  return (rest.startsWith(jsonStart) ? jsonLine : textLine)(rest, { ...wrapper, prefix });
}

function chooseLevel(letter: string | undefined): LogLine['level'] {
  switch (letter) {
    case undefined:
      return 'unknown';
    case 'w':
      return 'warning';
    case 'e':
      return 'error';
    case 'f':
    case 'p':
    case 'c':
      return 'fatal';
    default:
      return 'info';
  }
}

/**
 * Returns a field of a JSON line as text, a list with commas; empty if it is absent. Parsing the whole line takes four
 * times as long.
 * @param start Such as `,"error":`. No value can contain it, because quotes in strings are escaped.
 */
export function fieldOf(fields: string, start: string): string {
  const found = fields.indexOf(start);
  const at = found + start.length;
  if (found < 0) {
    return '';
  }
  if (fields[at] === '"') {
    return stringAt(fields, at + 1);
  }
  if (fields[at] === '[') {
    return (fields.slice(at + 1, at + maxMessage).split('"]', 1)[0] ?? '').replace(/^\].*|"/g, '');
  }
  let end = at;
  while (end < at + maxNumber && end < fields.length && fields[end] !== ',' && fields[end] !== '}') {
    end++;
  }
  return fields.slice(at, end);
}

/** Returns the content of a quoted string, also if the line was cut inside it. */
function stringAt(text: string, start: number): string {
  let end = text.indexOf('"', start);
  let isEscaped = false;
  while (end > 0 && text[end - 1] === '\\' && isEscapedAt(text, end)) {
    isEscaped = true;
    end = text.indexOf('"', end + 1);
  }
  const content = text.slice(start, Math.min(end < 0 ? text.length : end, start + maxMessage));
  return isEscaped ? content.replace(/\\(["\\])/g, '$1') : content;
}

function isEscapedAt(text: string, quote: number): boolean {
  let start = quote;
  while (text[start - 1] === '\\') {
    start--;
  }
  return (quote - start) % 2 === 1;
}

/** Returns a duration of Go, such as `1m2.5s`, in milliseconds. */
export function durationOf(text: string): number {
  if (/^[\d.]+m?s$/.test(text)) {
    return Number.parseFloat(text) * (text[text.length - 2] === 'm' ? 1 : 1000);
  }
  const [, hours = 0, minutes = 0, seconds = 0] = /^(?:(\d{1,4})h)?(\d{1,2})m([\d.]{1,20})s$/.exec(text) ?? [];
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
}

/** Returns a part of a line as UTF-8. The result is a copy: a part of a string keeps the whole in memory. */
export function decoded(latin1: string, maxLength = 300): string {
  return Buffer.from(latin1.slice(0, maxLength), 'latin1').toString();
}

/**
 * Removes the requests from a message. Those of the text format have keys, and a panic can print a value or an entry of
 * Raft. Credentials are left to `hideCredentials`.
 */
export function withoutRequests(text: string): string {
  const shortened = text
    .replace(/request ".*" with/, 'request ... with')
    .replace(/\b(value):\\*".*|(Value):(?<=\bKey:\S{1,300} Value:).*/, '$1$2:...')
    .replace(/\b(Data):\[.*|(Compare failed) ?:.*/, '$1$2:...');
  return withoutStructs(shortened);
}

/** Go's `%+v` and `%#v` begin a struct like this. gRPC prints an address as `{Addr: "…"`. */
const structStart = /\{[A-Za-z]\w{0,60}:(?! ")/;
/** Members have no values, and a diagnosis reads them. */
const membersStart =
  /^\{(?:ClusterID:[\da-f]{1,16} Members:|ID:[\da-f]{1,16} RaftAttributes:|Name:\S{0,253} ClientURLs:)/;

/**
 * Any struct can hold a value, and a value can hold braces. So what follows is kept only after a last brace that closes
 * them all.
 */
function withoutStructs(text: string): string {
  const start = text.search(structStart);
  const dump = text.slice(start);
  if (start < 0 || membersStart.test(dump)) {
    return text;
  }
  const isClosed = dump.split('{').length === dump.split('}').length;
  const rest = isClosed ? dump.slice(dump.lastIndexOf('}') + 1) : '';
  return `${text.slice(0, start)}{...}${rest}`;
}
