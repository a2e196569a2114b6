/** Recognizes the reasons for which etcd refuses to start. */

const gatewayCall = String.raw`/v3(?:alpha|beta)?/(?:kv|watch|lease|auth|cluster|maintenance)\b`;

/**
 * Errors that the clients of a working etcd get. Its own log has few of them. Sources: etcd-io/etcd,
 * api/v3rpc/rpctypes/error.go, and grpc/grpc-go. The first match counts.
 */
const refusals = {
  tooManyOperations: /too many operations in txn request/,
  duplicateKey: /duplicate key given in txn request/,
  responseTooLarge: /larger than max \(\d+ vs\. 2147483647\)/,
  requestTooLarge: /etcdserver: request is too large|trying to send message larger than max/,
  messageTooLarge: /[Rr]eceived message larger than max|gRPC message exceeds maximum size/,
  tooManyRequests: /etcdserver: too many requests/,
  commonName: /CommonName of client sending a request against gateway|cannot be used with gRPC-gateway/,
  // Patroni 4.1.0 with etcd 3.6.17. It logs no text of the error.
  listsWithoutUser: /Failed to get list of machines from \S{1,300} <InvalidArgument/,
  noUser: /etcdserver: user name is empty|Username or password not set, authentication is not possible/,
  wrongPassword: /(?:etcdserver:|Etcd3) authentication failed/,
  noAuthentication: /etcdserver: authentication is not enabled/,
  staleToken: /etcdserver: (?:invalid auth token|revision of auth store is old)/,
  permission: /etcdserver: permission denied/,
  futureRevision: /required revision is a future revision/,
  compacted: /required revision has been compacted/,
  leaseGone: /etcdserver: requested lease not found/,
  learnerEndpoint: /etcdserver: rpc not supported for learner/,
  tooManyLearners: /etcdserver: too many learner members/,
  unsafeMemberChange: /etcdserver: (?:unhealthy cluster|re-configuration failed due to not enough started members)/,
  memberExists: /etcdserver: (?:Peer URLs already exists|member ID already exist)/,
  tooManyPings: /too_many_pings/,
  v2: /\/v2\b.{0,200}\b404\b|\b404\b.{0,200}\/v2\/(?:keys|machines|members)|client: response is invalid json/,
  gatewayPath: new RegExp(
    // Patroni takes "404 page not found" for a number in JSON.
    `${gatewayCall}.{0,200}\\b404\\b|\\b404\\b.{0,200}${gatewayCall}|list of machines from \\S{1,300} (?:AttributeError\\("'int'|<Unknown error: '404)`,
  ),
  proxyTimeout: /upstream timed out.{0,400}(?:\/v3\/watch|etcdserverpb\.Watch)/,
  proxyBodySize: /too large (?:chunked )?body.{0,400}(?:\/v3\/(?:kv|watch|lease)|etcdserverpb\.)/,
  httpProxy: /proxyconnect tcp|failed to do connect handshake/,
  notGrpc: /unexpected HTTP status code received from server|http2: frame too large|received unexpected content-type/,
} as const;

export type StartRefusal = keyof typeof refusals;

/** Programs get these from other servers too. */
const general: readonly StartRefusal[] = ['tooManyPings', 'v2', 'httpProxy', 'notGrpc'];
/** An API server logs these in a healthy cluster. */
const routine: readonly StartRefusal[] = ['compacted', 'leaseGone', 'learnerEndpoint'];

const anyRefusal = new RegExp(
  Object.values(refusals)
    .map(({ source }) => source)
    .join('|'),
);

/** @param isOfKubernetes True for a line of an API server, or of a program that embeds one. */
export function refusalIn(text: string, isOfKubernetes: boolean): StartRefusal | undefined {
  const found = anyRefusal.test(text)
    ? (Object.keys(refusals) as StartRefusal[]).find(name => refusals[name].test(text))
    : undefined;
  const isUnrelated = found && general.includes(found) && !/etcd|:2379|rpc error/i.test(text);
  return found && !isUnrelated && !(isOfKubernetes && routine.includes(found)) ? found : undefined;
}
