/**
 * The part of etcd's code that has written a line. That says where to look, and is never a cause: bbolt also panics
 * over an intact file.
 */

/** The first match counts. The names are those of the folders of etcd 3.4 to 3.7, and of its libraries. */
const areas = [
  ['membership', /membership|cluster_util|discovery/],
  ['network', /rafthttp|transport|netutil|tlsutil|v3rpc|etcdhttp|proxy/],
  ['database', /bolt|backend|mvcc|schema|lease|cindex|compactor/],
  ['log', /\b(?:wal|walpb|snap|fileutil)\b/],
  ['raft', /raft/],
  ['authentication', /\bauth\b/],
  ['start', /etcdmain|embed|config|flags/],
  ['server', /\w/],
] as const;

export type CodeArea = (typeof areas)[number][0];

/** @param place The logger and the caller of a line, or a function in a stack. Returns undefined if it is empty. */
export function findArea(place: string): CodeArea | undefined {
  return areas.find(([, pattern]) => pattern.test(place))?.[0];
}

/**
 * Returns the package in a line of a stack, if it is one of etcd or of its libraries. The logger of Raft only passes a
 * panic on.
 */
export function readOwnFrame(line: string): string | undefined {
  return /^(?:go\.etcd\.io|github\.com\/(?:etcd-io|coreos|boltdb|k3s-io))\/(?!.*(?:zap|capnslog|Logger\)))([\w/-]{1,200})/.exec(
    line,
  )?.[1];
}
