/** Reads what `etcdctl`, `ls -l` and `df` have printed. */

import type { Evidence } from '../../evidence';

/** A row of a member list. */
export interface ListedMember {
  readonly id: string;
  /** Empty for a member that has never started. */
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  readonly isLearner: boolean;
  readonly evidence: Evidence;
}

export interface PastedOutput {
  readonly members: readonly ListedMember[];
  /** The data directory and what is in it. */
  readonly files: readonly {
    readonly name: string;
    readonly owner: string;
    readonly bytes: number;
    readonly evidence: Evidence;
  }[];
  readonly disks: readonly { readonly mountPoint: string; readonly isFull: boolean; readonly evidence: Evidence }[];
  /** The sizes in `endpoint status`. */
  readonly databases: readonly { readonly id: string; readonly bytes: number }[];
  /** What `endpoint health` and `endpoint status` say. Only a member with a quorum is `healthy`. */
  readonly endpoints: readonly {
    readonly address: string;
    readonly state: 'healthy' | 'answering' | 'failed';
    readonly evidence: Evidence;
  }[];
}

const maxRows = 200;
const maxLine = 1000;

const memberRow =
  /^\|? *([\da-f]{8,16}) *[,|] *(?:un)?started *[,|] *(\S*?) *[,|] +(https?:[^\s|]+?),? [ |]*(https?:[^\s,|]+)?/;
const statusRow =
  /^\|? *\S+:\d+ *[,|] *([\da-f]{8,16}) *[,|] *3\.[\d.]+ *[,|](?: *3\.[\d.]+ *[,|])? *([\d.]+) ([kMG]?)B/;
const endpointRows = [
  ['healthy', /^(\S+) is healthy: |^\| *(\S+:\d+) *\| *true |^\{"endpoint":"([^"]+)","health":true/],
  ['answering', /^\|? *(\S+:\d+) *[,|] *[\da-f]{8,16} *[,|] *3\./],
  [
    'failed',
    /^(\S+) is unhealthy: |^\| *(\S+:\d+) *\| *false |^\{"endpoint":"([^"]+)","health":false|^Failed to get the status of endpoint (\S+:\d+) /,
  ],
] as const;
const fileRow = /^[d-][rwxsStT-]{9}\S? +\d+ +(\S+) +\S+ +([\d.]+)([KMG]?) .* (member|snap|wal|db|\S+\.(?:wal|snap))$/;
const diskRow = /\s\d[\d.,]*\w? +\d[\d.,]*\w? +(\d{1,3})% +(\/\S*)$/;

/** Returns undefined if the lines have no such output. */
export function readPastedOutput(file: string, lines: ReadonlyMap<number, string>): PastedOutput | undefined {
  const short = [...lines]
    .filter(([, text]) => text.length < maxLine)
    // Newer builds of etcdctl draw their tables with box characters.
    .map(([line, text]) => [line, text.replaceAll('│', '|')] as const)
    // The JSON of etcdctl has all endpoints in one line.
    .flatMap(([line, text]) => text.split(/[[,](?=\{"endpoint":)/).map(part => [line, part] as const));
  const rows = <Row>(pattern: RegExp, rowOf: (cells: readonly string[], evidence: Evidence) => Row): Row[] =>
    short
      .flatMap(([line, text]) => {
        const cells = pattern.exec(text.trim());
        return cells
          ? [rowOf(Array.from(cells, cell => cell ?? '').slice(1), { file, line, text: text.trim(), time: 0 })]
          : [];
      })
      .slice(0, maxRows);
  const scaled = (number = '', unit = '', base = 1024) =>
    Number(number) * base ** (unit ? 'KMG'.indexOf(unit.toUpperCase()) + 1 : 0);
  const output: PastedOutput = {
    members: rows(memberRow, ([id = '', name = '', peerUrls = '', clientUrl = ''], evidence) => ({
      id,
      name,
      peerUrl: peerUrls.split(',')[0] ?? '',
      clientUrl,
      isLearner: /\btrue\W*$/.test(evidence.text),
      evidence,
    })),
    files: rows(fileRow, ([owner = '', size, unit, name = ''], evidence) => ({
      name,
      owner,
      bytes: scaled(size, unit),
      evidence,
    })),
    disks: rows(diskRow, ([used, mountPoint = ''], evidence) => ({
      mountPoint,
      isFull: Number(used) >= 100,
      evidence,
    })),
    databases: rows(statusRow, ([id = '', size, unit]) => ({ id, bytes: scaled(size, unit, 1000) })),
    endpoints: endpointRows
      .flatMap(([state, pattern]) => rows(pattern, (cells, evidence) => ({ address: cells.join(''), state, evidence })))
      .sort((a, b) => a.evidence.line - b.evidence.line),
  };
  return Object.values(output).some(list => list.length > 0) ? output : undefined;
}

/** Returns true if a text can have more rows than were kept. */
export function isOutputCut(output: PastedOutput | undefined): boolean {
  return Object.values(output ?? {}).some(rows => rows.length >= maxRows);
}

/**
 * Returns the members in the error with which etcd refuses `--initial-cluster`
 * (server/etcdserver/api/membership/cluster.go, `String`).
 */
export function membersInError(evidence: Evidence): readonly ListedMember[] {
  const member =
    /\{ID:([\da-f]{1,16}) RaftAttributes:\{PeerURLs:\[([^\s\]]+)[^}]{0,300}\} Attributes:\{Name:(\S*) ClientURLs:\[([^\s\]]*)/g;
  return Array.from(evidence.text.matchAll(member), ([all, id = '', peerUrl = '', name = '', clientUrl = '']) => {
    return { id, name, peerUrl, clientUrl, isLearner: all.includes('IsLearner:true'), evidence };
  });
}
