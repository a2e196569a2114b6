/**
 * What the messages of etcd 3.4 to 3.7 mean (etcd-io/etcd, the folders embed, etcdmain, etcdserver and storage;
 * etcd-io/raft). Each pattern has the wording of the JSON format first, then that of 3.4's text format, whose named
 * groups replace the fields.
 */

const id = String.raw`[\da-f]{1,16}`;
const peer = `(?<peer>${id})`;
const self = `(?<self>${id})`;
const error = '(?<error>.*)';

/** All patterns match at the start of a message: further on, it can contain the names of keys. */
const patterns = {
  variable: ['recognized and used environment variable(?: (?<name>\\w+)=(?<value>.*))?'],
  arguments: ['Running: '],
  starting: ['starting an etcd server', 'etcd Version: (?<version>\\S+)'],
  setting: ['(?<name>name|data dir|advertise client URLs|initial advertise peer URLs|initial cluster) = (?<value>.*)'],
  identity: ['(?:re)?starting local member', `(?:re)?starting member ${self} in cluster (?<cluster>${id})`],
  forced: [`forcing restart (?:of member ${self}|member)`],
  raftState: [
    `newRaft ${self} \\[peers: \\[(?<peers>[\\da-f,]*)\\], term: (?<term>\\d+), commit: (?<commit>\\d+), applied: (?<applied>\\d+)`,
  ],
  opened: ['opened backend db', 'recovered v3 backend'],
  configuration: [
    `${self} switched to configuration voters=\\((?<voters>[^)]*)\\)(?: learners=\\((?<learners>[^)]*)\\))?`,
  ],
  added: [`(?:recovered/|ignore already )?added member(?: ${peer} \\[(?<urls>[^\\]]*)\\])?`],
  updated: [`updated member(?: ${peer} \\[(?<urls>[^\\]]*)\\])?`],
  removed: [`removed member(?: ${peer} from)?`],
  storedVersion: ['set cluster version from store', 'set the cluster version to (?<version>\\S+) from store'],
  upgraded: ['updated cluster version', 'updated the cluster version from (?<from>\\S+) to (?<to>\\S+)'],
  ready: ['ready to serve client requests', 'published local member', 'published \\{Name:(?<name>\\S+)'],
  stopSignal: ['received signal; shutting down', 'received \\w+ signal, shutting down'],
  closing: ['closing etcd server'],

  elected: [`raft\\.node: ${self} (?:elected leader|changed leader from ${id} to) ${peer}`],
  noLeader: [
    `raft\\.node: ${self} lost leader`,
    `${self} (?:is starting a new election|stepped down to follower since quorum|no leader at term)`,
    'failed to publish local member',
    'publish error',
  ],
  voteRequest: [`${self} \\[logterm: \\d+, index: \\d+\\] sent (?:Msg(?:Pre)?Vote|vote) request to ${peer}`],
  voteResponse: [`${self} received (?:Msg(?:Pre)?VoteResp|vote)(?: rejection)? from ${peer}`],
  // In an excerpt of the text format, this can be the only line with the ID of the member.
  follows: [`${self} became follower at term`],
  tooManyLearners: ['Validation on configuration change failed'],

  connected: ['established TCP streaming connection', `established a TCP streaming connection with peer ${peer}`],
  disconnected: ['lost TCP streaming connection', `lost the TCP streaming connection with peer ${peer}`],
  peerFailed: [
    'prober detected unhealthy status',
    'peer became inactive',
    'failed to reach the peer URL',
    `health check for peer ${peer} could not connect: ${error}`,
    `failed to (?:dial|read|write) ${peer} on [\\w ]{1,40} \\(${error}`,
    `failed to reach the peerURL\\(\\S{1,300}\\) of member ${peer} \\(${error}`,
  ],
  joinFailed: ['failed to get cluster response', `could not get cluster response from \\S{1,300}: ${error}`],
  rejected: [
    'rejected connection from "(?<remote>[^"]{1,100})" \\(error "(?<error>.*?)", ServerName',
    'rejected connection from "(?<remote>[^"]{1,100})" \\((?:error ")?(?<error>.*)',
    'rejected connection(?: on (?<side>client|peer) endpoint)?',
  ],
  rejectedRemoved: [
    'rejected stream from remote peer because it was removed',
    'rejected Raft message from removed member',
    `reject(?:ed the stream from peer| message from removed member) ${peer}`,
  ],
  unknownPeer: ['failed to find remote peer in cluster', `failed to find member ${peer} in cluster`],
  otherCluster: [
    `request sent was ignored \\(cluster ID mismatch: \\w+\\[${peer}\\]=\\w+, local=(?<cluster>${id})`,
    `request cluster ID mismatch(?: \\(got \\w+ want (?<cluster>${id}))?`,
    'request sent was ignored (?:by remote peer )?due to cluster ID mismatch',
  ],
  clockDrift: [
    'prober found high clock drift',
    `the clock difference against peer ${peer} is too high \\[(?<took>\\S+)`,
  ],

  alarm: ['alarm raised', 'alarm (?<alarm>[A-Z]+) raised'],
  disarmed: ['alarm disarmed'],
  overQuota: ['message exceeded backend quota', 'applying raft message exceeded backend quota'],
  applyFailed: ['failed to apply request(?: .* to execute, err is (?<error>.*))?'],
  compacted: ['finished scheduled compaction'],
  defragmenting: ['starting defragment', 'starting to defragment'],
  defragmented: ['defragmented', 'finished defragment'],

  slowSync: ['slow fdatasync', 'sync duration of (?<took>\\S+),'],
  slowRequest: [
    'apply request took too long',
    '(?:read-only range )?request "(?<request>.*)" with result "(?<response>[^"]*)" took too long \\((?<took>[^)]{1,30})\\)',
  ],
  slowCall: ['request stats'],
  lateHeartbeat: [
    'leader failed to send out heartbeat on time',
    'failed to send out heartbeat on time \\(exceeded the \\S+ timeout for (?<took>[^,)]{1,30})',
  ],
  readRetry: ['waiting for ReadIndex response took too long'],
  readTimeout: ['timed out waiting for read index response'],
} satisfies Record<string, readonly string[]>;

export type MessageKind = keyof typeof patterns;

export interface Meaning {
  readonly kind: MessageKind;
  readonly groups: Readonly<Record<string, string | undefined>>;
}

const rows = Object.entries(patterns).flatMap(([kind, sources]) =>
  sources.map(source => ({ kind: kind as MessageKind, pattern: new RegExp(`^${source}`) })),
);
const anyRow = new RegExp(
  `^(?:${rows.map(({ pattern }) => pattern.source.slice(1).replace(/\(\?<\w+>/g, '(?:')).join('|')})`,
);

/** Returns undefined for a message that says nothing about a cause, or that only `faultIn` knows. */
export function meaningOf(message: string): Meaning | undefined {
  for (const { kind, pattern } of anyRow.test(message) ? rows : []) {
    const match = pattern.exec(message);
    if (match) {
      return { kind, groups: match.groups ?? {} };
    }
  }
  return undefined;
}
