/**
 * The messages of etcd and of the programs around it that name a cause.
 *
 * What the programs around etcd say about it, from their source. Wordings of older releases are alternatives in the
 * same pattern.
 */

/** The releases or commits that were read. */
const programs = {
  kubeadm: 'kubernetes/kubernetes v1.38.0 and v1.34.3, cmd/kubeadm/app',
  systemd: 'systemd 252',
  docker: 'Docker 27',
  linux: 'Linux 6.1',
  glibc: 'glibc 2.36',
  kubelet: 'kubernetes/kubernetes v1.38.0, v1.34.3 and v1.23.17, pkg/kubelet',
  apiServer: 'kubernetes/apiserver v0.38.0, v0.34.3 and v0.15.12, pkg',
  k3s: 'k3s-io/k3s c5b15879 (1.35) and 84ded911 (2023), pkg; RKE2 embeds it',
  kine: 'k3s-io/kine v0.17.8, pkg; k3s embeds it',
  rke2: 'rancher/rke2 6ce1a801 and v1.28.10, pkg',
  talos: 'siderolabs/talos v1.11.0',
  openshift: 'openshift/cluster-etcd-operator and openshift/etcd, release 4.18',
  bitnami: 'bitnami/containers cf33ec8d (etcd 3.5) and c1541a55 (etcd 3.7)',
  patroni: 'patroni 4.1.6',
  apisix: 'apache/apisix f519a0f0 (3.18) and api7/lua-resty-etcd ba32ec2',
};

export interface ProgramMessage {
  /**
   * A `symptom` follows from something else, and can occur briefly in a healthy start. A `hint` need not be about etcd,
   * and counts only if nothing else is known. A `recovery` ends the trouble before it.
   */
  readonly kind: 'cause' | 'symptom' | 'hint' | 'recovery';
  /** The file with its main wording. Alternatives can be from neighboring files, or from older releases. */
  readonly source: string;
  /** Its first group that matches is the subject of the text. */
  readonly pattern: RegExp;
}

const row =
  <Kind extends ProgramMessage['kind']>(kind: Kind) =>
  (program: keyof typeof programs, file: string, pattern: RegExp) => ({
    kind,
    source: `${programs[program]}: ${file}`,
    pattern,
  });
const cause = row('cause');
const symptom = row('symptom');
const hint = row('hint');
const recovery = row('recovery');

/** The first match in a line counts, and so does the first row among those of several lines. */
export const programMessages = {
  invalidManifest: cause('kubelet', 'config/file.go', /(etcd[\w.-]{0,60}): couldn't parse as pod/),
  noImage: cause(
    'kubelet',
    'images/types.go',
    /"StartContainer\\?" for \\?"etcd\\?" with (?:ErrImage|ImagePullBackOff|InvalidImageName)/,
  ),
  noContainer: cause(
    'kubelet',
    'container/sync_result.go',
    /"StartContainer\\?" for \\?"etcd\\?" with (?:Run|Create)Container|"CreatePodSandbox\\?" for \\?"etcd-|MountVolume\.SetUp failed for volume \\?"etcd-(?:data|certs)/,
  ),
  undecryptable: cause(
    'apiServer',
    'storage/etcd3/store.go',
    /unable to transform key \\*"([^"\\]{1,300})|identity transformer tried to read encrypted data/,
  ),
  leftoverMember: cause(
    'kubeadm',
    'preflight/checks.go',
    /\[ERROR (?:DirAvailable-\S{0,80}etcd|FileAvailable-\S{0,80}etcd\.yaml|Port-23(?:79|80))\]/,
  ),
  resetKeptMember: cause(
    'kubeadm',
    'cmd/phases/reset/removeetcdmember.go',
    /\[reset\] [Ff]ailed to remove etcd member/,
  ),
  oldForKubeadm: cause('kubeadm', 'preflight/checks.go', /only supports external etcd version >= (\d+\.\d+\.\d+)/),

  notExecutable: cause('systemd', 'libsystemd-core', /etcd[\w@.-]{0,60}\.service: Failed at step EXEC /),

  otherArchitecture: cause(
    'linux',
    'fs/exec.c (ENOEXEC), as runc and bash print it',
    /\betcd"?: (?:cannot execute binary file|[Ee]xec format error)/,
  ),
  missingLibrary: cause(
    'glibc',
    'elf/dl-version.c, elf/dl-catch.c',
    /\betcd: (?:\S{1,200}: version `(GLIBC_[\d.]{1,10})' not found|error while loading shared libraries: ([\w.+-]{1,80}))/,
  ),
  temporaryPort: cause(
    'k3s',
    'cluster/bootstrap.go',
    /[Ff]ailed to reconcile with (?:temporary etcd|local datastore).{0,100} listen tcp (\S{1,100}): bind: address already in use/,
  ),
  otherToken: cause(
    'k3s',
    'cluster/storage.go',
    /bootstrap data already found and encrypted with different token|no bootstrap data found in datastore/,
  ),
  // The errors are those of Go's net/url. Only newer releases of kine put an explanation before them.
  unencodedPassword: cause(
    'kine',
    'util/url.go',
    /failed to parse datastore DSN URL|parse \\{0,8}"?(?:postgres(?:ql)?|mysql|nats):\/\/.{1,600}?: (?:net\/url: )?invalid (?:port|URL escape|userinfo|character)/,
  ),
  newerFiles: cause('k3s', 'cluster/bootstrap.go', /newer than datastore and could cause a cluster outage/),
  duplicateName: cause('k3s', 'etcd/etcd.go', /duplicate node name found, please use a unique name/),
  addressTaken: cause(
    'k3s',
    'etcd/etcd.go',
    /Adding member ([\w.-]{1,100})=(\S{1,100}) to etcd cluster \[(?:\S{1,200} ){0,9}?(?!\1=)(?<subject>[\w.-]{1,100})=\2[ \]]/,
  ),
  removedServer: cause(
    'k3s',
    'etcd/etcd.go',
    /tombstone file has been detected but --server is empty|[Tt]his node has been removed from the cluster/,
  ),
  resetFlag: cause(
    'k3s',
    'cluster/managed.go',
    /cluster membership was previously reset|restart without --cluster-reset flag now/,
  ),
  noSnapshotFile: cause('k3s', 'etcd/etcd.go', /etcd: snapshot path does not exist/),
  noEmbeddedEtcd: cause('k3s', 'server/handlers/handlers.go', /: etcd disabled|but embedded etcd is not enabled/),
  serverNotServing: cause(
    'k3s',
    'clientaccess/token.go',
    /failed to get CA certs(?:.{0,20}?https:\/\/([\w.:[\]-]{1,260}))?/,
  ),
  noEtcdUser: cause('rke2', 'cli/cmds/profile_linux.go', /missing required.{0,40}unknown (?:user|group) etcd/),

  noTalosImage: cause('talos', 'system/service_runner.go', /service\[etcd\]\(Failed\): .{0,60}failed to pull image/),
  noTalosAddress: cause('talos', 'system/service_runner.go', /Waiting for etcd spec/),
  alreadyBootstrapped: cause('talos', 'system/services/etcd.go', /etcd data directory is not empty/),
  twoMembers: cause(
    'talos',
    'internal/pkg/etcd/etcd.go',
    /etcd member count\(\d+\) is insufficient to maintain quorum/,
  ),
  foreignMember: cause(
    'talos',
    'pkg/cluster/check/etcd.go',
    /etcd member ips .{1,500} are not subset of control plane node ips|found unexpected etcd member/,
  ),

  slowSyncs: cause(
    'openshift',
    'metriccontroller/fsync_controller.go',
    /etcd disk metrics exceeded known th?resholds(?:.{0,200}?[ =](\d{1,4}\.\d{1,9}))?/,
  ),
  destroyedData: cause(
    'openshift',
    'discover-etcd-initial-cluster',
    /dataDir has been destroyed and must be removed from the cluster/,
  ),
  unlistedData: cause('openshift', 'discover-etcd-initial-cluster', /not found in member list but dataDir exists/),
  otherNodeAddress: cause('openshift', 'bindata/etcd/pod.yaml', /Expected node IP to be \S{1,50} got/),

  // The reader joins the error of etcdctl with the line of the script before it.
  staleMemberId: cause(
    'bitnami',
    'libetcd.sh',
    /Updating member in existing cluster.{0,10} Error: etcdserver: member not found/,
  ),
  emptyMemberId: cause(
    'bitnami',
    'libetcd.sh',
    /Updating member in existing cluster.{0,10} Error: +(?:bad member ID arg|member ID is not provided)|etcd\/data\/member_id: No such file/,
  ),
  headlessService: cause('bitnami', 'libetcd.sh', /Headless service domain does not have an IP per initial member/),
  noRootPassword: cause('bitnami', 'libetcd.sh', /The ETCD_ROOT_PASSWORD environment variable is empty or not set/),
  noRecoverySnapshot: cause('bitnami', 'libetcd.sh', /There was no snapshot to (?:restore|perform data recovery)/),

  changedCluster: cause('patroni', 'dcs/etcd.py', /Etcd Cluster ID changed from/),
  oldForApisix: cause(
    'apisix',
    'cli/etcd.lua',
    /etcd cluster version \S{1,20} is less than the required version ([\d.]{1,20})/,
  ),
  gatewayOff: cause('apisix', 'cli/etcd.lua', /gRPC gateway is not enabled in etcd cluster/),
  notEtcd: cause('apisix', 'cli/etcd.lua', /got malformed version message/),

  upgradeFailed: symptom(
    'kubeadm',
    'phases/upgrade/staticpods.go',
    /Failed to upgrade etcd|when trying to upgrade the etcd cluster|rolling back local etcd|Pod hash for component etcd/,
  ),
  memberCheckFailed: symptom(
    'kubeadm',
    'util/etcd/etcd.go',
    /etcd cluster is not healthy|Failed to get etcd status for /,
  ),
  noEndpoints: symptom(
    'kubeadm',
    'util/etcd/etcd.go',
    /error syncing endpoints with etc|could not retrieve the list of etcd endpoints/,
  ),
  joinUnfinished: symptom(
    'kubeadm',
    'cmd/phases/join/controlplanejoin.go',
    /error creating local etcd static pod manifest file|Promoting the learner \w{1,20} failed|timeout waiting for etcd cluster to be available|can only promote a learner member which is in sync/,
  ),
  crashLoop: symptom(
    'kubelet',
    'kuberuntime/kuberuntime_manager.go',
    /restarting failed container[= ]etcd(?![\w-])(?: (?:in )?pod[= ]([\w.-]{1,320}))?/,
  ),
  podFails: symptom(
    'kubelet',
    'container/sync_result.go; as kubectl get pods prints it',
    /(?<![\w.-])(?![\w.-]{0,200}(?:operator|backup|defrag|snapshot|guard))([\w.-]{0,100}etcd(?:-[\w.-]{1,100})?) +(?:\d\/\d +(?:CrashLoopBackOff|Error|OOMKilled)|0\/\d +(?:Running|Pending|ContainerCreating|Init:|[A-Za-z]{0,30}(?:Err|BackOff|Unknown)))/,
  ),
  containerExited: symptom('kubelet', 'as crictl ps -a prints it', /\bExited +etcd +\d/),
  dockerExited: symptom(
    'docker',
    'docker ps -a',
    /\b(?:Exited|Restarting) \([1-9]\d{0,2}\) .{1,300} (?!k8s_)([\w.-]{0,60}etcd[\w.-]{0,60}) *$|^([\w.-]{0,60}etcd[\w.-]{0,60}) {2}.{1,200} {2}Exit [1-9]/,
  ),
  outOfMemory: symptom('linux', 'mm/oom_kill.c', /\betcd invoked oom-killer/),
  probeFailed: symptom(
    'kubelet',
    'prober/prober.go',
    /Probe failed.{0,400}containerName="etcd"|Container etcd failed (?:liveness|startup) probe/,
  ),
  noStorage: symptom(
    'apiServer',
    'registry/generic/storage_decorator.go; kubernetes, pkg/controlplane/reconcilers/lease.go',
    /[Ee]rror creating storage factory|Unable to create storage backend/,
  ),
  notReady: symptom(
    'apiServer',
    'server/healthz/healthz.go',
    /\[-\]etcd(?:-readiness)? failed|error getting data from etcd/,
  ),

  learnerStalled: symptom(
    'k3s',
    'etcd/etcd.go',
    /Learner \S{1,100} stalled at RaftAppliedIndex|Removed learner \S{1,100} from etcd cluster|has not yet been promoted from learner/,
  ),
  joinWaits: symptom(
    'k3s',
    'etcd/etcd.go',
    /Waiting for other members to finish joining|(?:etcd cluster|ETCD) join failed|Retrying etcd cluster join|[Ff]ailed to get (?:MemberList from server|member list from etcd cluster)|Waiting to retrieve etcd cluster member list/,
  ),
  reconcileFailed: symptom(
    'k3s',
    'cluster/bootstrap.go',
    /[Ff]ailed to reconcile with (?:temporary etcd|local datastore)/,
  ),
  defragmentFailed: symptom('k3s', 'etcd/etcd.go', /failed to defragment etcd database/),
  podNotSynced: symptom('rke2', 'executor/staticpod/spw.go', /Pod for etcd not synced|Container for etcd not found/),
  serverWaits: symptom(
    'k3s',
    'cluster/managed.go',
    /Failed to test (?:etcd|data store) connection|Waiting for etcd server to become available|Failed to check local etcd status|Failed to get recorded learner progress/,
  ),
  snapshotFailed: symptom(
    'k3s',
    'etcd/snapshot.go',
    /Failed to take (?:etcd|scheduled) snapshot|Unable to initialize S3 client|Error received during snapshot upload to S3/,
  ),

  talosMemberDown: symptom(
    'talos',
    'internal/pkg/etcd/etcd.go',
    /etcd member \w{1,20} is not (?:healthy|started)|failed to leave cluster/,
  ),
  talosLearner: symptom('talos', 'system/services/etcd.go', /failed promoting member/),
  talosJoinWaits: symptom(
    'talos',
    'system/services/etcd.go',
    /etcd is waiting to join the cluster|failed to build initial etcd cluster|service\[etcd\]\(Preparing\): Running pre state|service \\?"etcd\\?" not in expected state.{0,40}\[Preparing\]/,
  ),
  talosUnhealthy: symptom(
    'talos',
    'system/service_runner.go',
    /service\[etcd\]\((?:Failed\)|\w{1,20}\): Health check failed)|Error running Containerd\(etcd\)|service is not healthy: etcd|service \\?"etcd\\?" not in expected state/,
  ),

  memberUnhealthy: symptom(
    'openshift',
    'etcdcli/health.go',
    /\d of \d members are available, ([\w.-]{1,253})|health check for member \(([\w.-]{1,253})\) failed|Un(?:healthy|started)EtcdMember|etcd cluster has quorum of \d.{0,40} not fault tolerant/,
  ),
  notAdded: symptom('openshift', 'discover-etcd-initial-cluster', /not found in member list, check operator logs/),
  leaderChanges: symptom('openshift', 'metriccontroller/fsync_controller.go', /Detected leader change increase of/),
  operatorCutOff: symptom(
    'openshift',
    'etcdcli/etcdcli_pool.go',
    /giving up getting a cached client|failed to make etcd client for endpoints/,
  ),

  podJoinWaits: symptom(
    'bitnami',
    'libetcd.sh',
    /Cluster not healthy, not adding self to cluster|Failed to add self to cluster/,
  ),
  podsNotResponding: symptom(
    'bitnami',
    'libetcd.sh',
    /==> Cluster not responding!|==> Unhealthy endpoint!|Updating member in existing cluster.{0,10} Error: context deadline/,
  ),
  hookFailed: symptom('bitnami', 'etcd/preupgrade.sh', /Unable to list members, are all members healthy/),

  primaryDemoted: symptom(
    'patroni',
    'ha.py',
    /demot(?:ing|ed) self because (?:DCS is not accessible|failed to update leader lock)/,
  ),
  patroniCutOff: symptom(
    'patroni',
    'dcs/etcd.py',
    /Failed to get list of machines from|: waiting on etcd|No more machines in the cluster|Etcd is not responding properly/,
  ),
  smallerRevision: symptom('apisix', 'core/config_etcd.lua', /received smaller revision, rev=/),
  apisixCutOff: symptom(
    'apisix',
    'cli/etcd.lua, resty/etcd/v3.lua',
    /no healthy etcd endpoint available|all etcd nodes are unavailable|etcd cluster needs at least 50%|[Rr]equest etcd endpoint .{1,300} error/,
  ),

  unitTimedOut: hint(
    'systemd',
    'libsystemd-core, libsystemd-shared',
    /etcd\.service:? (?:[Ss]tart operation timed out|failed because a timeout)/,
  ),
  unitFailed: hint(
    'systemd',
    'libsystemd-core, systemctl',
    /Job for ([\w.-]{0,60}etcd[\w@.-]{0,60})\.service failed|(?<![\w.-])([\w.-]{0,60}etcd[\w@.-]{0,60})\.service: (?:Failed with result|Active: (?:failed|activating|inactive))|^Failed to start [Ee]tcd/,
  ),
  scriptOnly: hint('bitnami', 'libetcd.sh', /==> (?:Initializing etcd|Detected data from previous deployments)/),
  slowApiServer: hint(
    'apiServer',
    'k8s.io/utils, trace/trace.go; kube-controller-manager, app/controllermanager.go',
    /^Trace\[\d{1,12}\]: .{0,600}\(total time: (?:[2-9]|\d{2,4})\d{3}ms\)|leaderelection lost/,
  ),
  apiServerDown: hint(
    'kubelet',
    'kubelet_node_status.go; kubectl, pkg/cmd/util/helpers.go',
    /:6443(?:: connect: connection refused| was refused)/,
  ),

  kubeadmDone: recovery(
    'kubeadm',
    'cmd/join.go',
    /A new etcd member was added to the local|Component "etcd" upgraded successfully/,
  ),
  serverReady: recovery(
    'k3s',
    'cluster/managed.go',
    /^(?:Connection to etcd is ready|ETCD server is now running|etcd data store connection OK|(?:k3s|rke2) is up and running)/,
  ),
  talosHealthy: recovery('talos', 'system/service_runner.go', /service\[etcd\]\(Running\): Health check successful/),
  patroniWorks: recovery('patroni', 'ha.py', /INFO: no action\. +[Ii] am/),
  apisixConnected: recovery('apisix', 'core/config_etcd.lua', /reconnected to etcd/),
} satisfies Record<string, ProgramMessage>;

export type ProgramMessageId = keyof typeof programMessages;

export const programMessageIds = Object.keys(programMessages) as readonly ProgramMessageId[];

/**
 * One search takes a fraction of the time of all. A reference to a group would get a wrong number in it, so such a
 * pattern is cut there.
 */
const anyMessage = new RegExp(
  Object.values(programMessages)
    .map(({ pattern: { source } }) => (/\\\d/.test(source) ? source.slice(0, source.indexOf('(')) : source))
    .join('|'),
);

export function findProgramMessage(text: string): ProgramMessageId | undefined {
  return anyMessage.test(text) ? programMessageIds.find(id => programMessages[id].pattern.test(text)) : undefined;
}

export function findSubject(id: ProgramMessageId, text: string): string | undefined {
  const match = programMessages[id].pattern.exec(text);
  return match?.groups?.subject ?? match?.slice(1).find(Boolean);
}
