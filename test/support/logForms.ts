/** Writes a line of etcd in each format and wrapper that a diagnosis reads. */

export interface LogEntry {
  readonly level: 'info' | 'warn' | 'error' | 'fatal' | 'panic';
  readonly message: string;
  readonly caller: string;
  readonly error?: string;
  readonly fields?: object;
}

export const startOfEtcd: LogEntry = {
  level: 'info',
  message: 'restarting local member',
  caller: 'etcdserver/raft.go:1',
};

const time = '2026-03-02T09:00:00.000000Z';

export const logFormats = {
  json: ({ level, message, caller, error, fields }: LogEntry) =>
    JSON.stringify({ level, ts: time, caller, msg: message, ...fields, error }),
  console: ({ level, message, caller, error, fields }: LogEntry) =>
    [time, level, caller, message, JSON.stringify({ ...fields, error }).replaceAll('":', '": ')].join('\t'),
  text: ({ level, message, error }: LogEntry) => {
    const letter = { info: 'I', warn: 'W', error: 'E', fatal: 'C', panic: 'C' }[level];
    return `2026-03-02 09:00:00.000000 ${letter} | etcdserver: ${message}${error ? ` (${error})` : ''}`;
  },
};

export const logWrappers: Readonly<Record<string, (line: string) => string>> = {
  none: line => line,
  journal: line => `Mar 02 09:00:00 cp-1 etcd[70]: ${line}`,
  k3s: line => `Mar 02 09:00:00 cp-1 k3s[70]: ${line}`,
  journalIso: line => `2026-03-02T09:00:00+0000 cp-1 etcd[70]: ${line}`,
  journalJson: line => JSON.stringify({ _HOSTNAME: 'cp-1', SYSLOG_IDENTIFIER: 'etcd', MESSAGE: line }),
  runtime: line => `${time} stderr F ${line}`,
  docker: line => JSON.stringify({ log: `${line}\n`, stream: 'stderr', time }),
  compose: line => `etcd-1  | ${line}`,
  kubectl: line => `[pod/etcd-0/etcd] ${line}`,
  talos: line => `10.0.0.1: ${line}`,
  k0s: line => `time="2026-03-02 09:00:00" level=info msg=${JSON.stringify(line)} component=etcd stream=stderr`,
};
