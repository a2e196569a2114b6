/** What each message of a program around etcd means, and what to do. */

import * as l10n from '@vscode/l10n';
import type { ProgramMessageId, programMessages } from '#core/diagnosis/programMessages';
import { describeLastResort } from '#report/lastResort';
import { millisecondsText } from '#report/messageText';
import type { CauseText, Words } from './causeText';

type Explained = {
  [Id in ProgramMessageId]: (typeof programMessages)[Id]['kind'] extends 'recovery' ? never : Id;
}[ProgramMessageId];

export function programText({ message, subject = '', quoted, members, names }: Words): CauseText {
  const upgrade = l10n.t('Save a snapshot, then upgrade etcd one minor release at a time.');
  const inItsLog = l10n.t('The reason is in the log of the process that has ended.');
  const checkPorts = l10n.t(
    'Check that the nodes reach each other at their advertised addresses, on the ports 2379 and 2380, in both directions.',
  );
  const checkAsClient = l10n.t(
    'From its machine, run etcdscope health with the same endpoints and credentials: a majority of the members must run, and be fast enough.',
  );
  const replaceInOpenShift = l10n.t(
    'If the member cannot return and the others have a quorum, follow "Replacing an unhealthy etcd member" in the documentation of OpenShift.',
  );
  const keepData = l10n.t('Keep a copy of the data directory before you change anything in it.');
  const rejoinPod = l10n.t(
    'If it is not listed and the other Pods have a quorum, start only this one with an empty volume and ETCD_INITIAL_CLUSTER_STATE=existing.',
  );
  const keepVolumes = l10n.t('Without a quorum, do not empty any volume: it can have the newest data.');
  const texts: Readonly<Record<Explained, CauseText>> = {
    invalidManifest: {
      title: l10n.t('The kubelet cannot read the manifest of etcd: {0}', quoted),
      remedy: l10n.t(
        'Correct the line that the error names. The kubelet then starts etcd within 20 s. Keep any copy outside the folder of the manifests.',
      ),
    },
    noImage: {
      title:
        members.length > 0
          ? l10n.t('The kubelet of {0} cannot pull the image of etcd', names)
          : l10n.t('The kubelet cannot pull the image of etcd'),
      remedy: l10n.t(
        'Check its name and tag, and that the node reaches the registry. crictl images lists those that the node has.',
      ),
    },
    noContainer: {
      title:
        members.length > 0
          ? l10n.t('The kubelet of {0} cannot create the container of etcd', names)
          : l10n.t('The kubelet cannot create the container of etcd'),
      remedy: l10n.t(
        'The end of the error has the reason. Check the command, the volumes and the limits in the manifest, and the container runtime.',
      ),
    },
    undecryptable: {
      title: subject
        ? l10n.t('The API server cannot decrypt {0}, so it cannot list that resource', quoted)
        : l10n.t('The API server cannot decrypt a stored object, so it cannot list that resource'),
      remedy: l10n.t(
        'Put the former key back into the EncryptionConfiguration of every API server. etcdscope audit shows which key each value requires, and which values are corrupted: restore those from a backup.',
      ),
      danger: `${l10n.t('Do not remove a key from the configuration.')} ${describeLastResort()}`,
    },
    leftoverMember: {
      title: l10n.t('kubeadm finds the files or the ports of an earlier etcd on this node'),
      remedy: l10n.t(
        'Check whose they are. If this node is a member that you want to keep, start its kubelet instead of running kubeadm init or join. Otherwise, stop that etcd and move its data directory away.',
      ),
      danger: l10n.t('kubeadm reset deletes the data directory. Copy it first.'),
    },
    resetKeptMember: {
      title: l10n.t('kubeadm reset could not remove this node from the member list'),
      remedy: l10n.t(
        'If other members remain, remove it through one of them with etcdscope member remove. Until then, it counts for the quorum, and no node can join.',
      ),
    },
    oldForKubeadm: { title: l10n.t('kubeadm requires etcd {0} or later', subject), remedy: upgrade },
    notExecutable: {
      title: l10n.t('systemd cannot run the program of etcd'),
      remedy: l10n.t(
        'Check that the file in ExecStart exists, is executable, and is for the processor of this machine.',
      ),
    },
    otherArchitecture: {
      title: l10n.t('etcd never ran: its program is for a different processor architecture'),
      remedy: l10n.t(
        'Use the image or the release for the architecture that uname -m prints on that machine. If it is that one, the file is corrupted: download it again.',
      ),
    },
    missingLibrary: {
      title: l10n.t('etcd never ran: its program requires {0}, which the system lacks', quoted),
      remedy: l10n.t('Use an official release of etcd, which requires no libraries, or a newer base image.'),
    },
    temporaryPort: {
      title: l10n.t('The temporary etcd that k3s or RKE2 starts cannot listen on {0}', quoted),
      remedy: l10n.t(
        'It gets the same etcd-arg as the real member, which probably has that port. Remove that listen URL from etcd-arg, and start the server again. For metrics, use etcd-expose-metrics. Do not stop the real member.',
      ),
    },
    otherToken: {
      title: l10n.t('The token of this server does not open the bootstrap data in the datastore'),
      remedy: l10n.t(
        'Start it with the original token of the cluster, from the file server/token of a server or of its backup. A restore requires the token from the time of the snapshot.',
      ),
      danger: l10n.t(
        'Do not delete the folder db or the bootstrap key: the cluster or its certificates would be lost.',
      ),
    },
    unencodedPassword: {
      title: l10n.t('The URL of the datastore is invalid, probably because its password needs percent-encoding'),
      remedy: l10n.t(
        'In the option datastore-endpoint (endpoint for kine), percent-encode the special characters of the password: for example, write # as %23, / as %2F, ? as %3F, @ as %40 and % as %25. Then start the server again. If the password has no special characters, check the host and the port.',
      ),
      danger: l10n.t('The original log contains the password, or a part of it. Remove it before you share that log.'),
    },
    newerFiles: {
      title: l10n.t('The server refuses to start: files on its disk are newer than their copies in the datastore'),
      remedy: l10n.t(
        'Move exactly the files that the error names to a different folder, and start it again. It writes them from the datastore.',
      ),
      danger: l10n.t('Keep those files: they can have the keys that encrypt the Secrets.'),
    },
    duplicateName: {
      title: l10n.t('The server cannot join: a member with its node name is already in the cluster'),
      remedy: l10n.t(
        'If that member is a former installation of this machine, delete its Node with kubectl, then start the server again. Otherwise, give this one a different node-name.',
      ),
    },
    addressTaken: {
      title: l10n.t('The server cannot join: the member {0} already has its address', quoted),
      remedy: l10n.t(
        'If that member is a former installation of this machine, delete its Node with kubectl, or remove it with etcdscope member remove. Then start the server again.',
      ),
    },
    removedServer: {
      title: l10n.t('This server was removed from the cluster'),
      remedy: l10n.t(
        'To bring it back, set server in its configuration to the URL of a healthy server, and restart it.',
      ),
      danger: l10n.t('Do not delete the folder db without that setting: the server would start a new, empty cluster.'),
    },
    resetFlag: {
      title: l10n.t('The cluster was already reset, and the server must now start without --cluster-reset'),
      remedy: l10n.t(
        'Remove that option from the command, the unit and the configuration, and start the server. When it works, move the folder db of each other server away, and let them join again.',
      ),
      danger: l10n.t('Keep the folders db of the other servers until the cluster works.'),
    },
    noSnapshotFile: {
      title: l10n.t('The restore does not find its snapshot'),
      remedy: l10n.t(
        'Give the full path of a local file, with --etcd-s3=false if S3 is configured. For a snapshot in S3, give only its name.',
      ),
    },
    noEmbeddedEtcd: {
      title: l10n.t('The server that this one is to join does not use the embedded etcd'),
      remedy: l10n.t(
        'If the first server uses SQLite, back up its folder db, and restart it with --cluster-init. Then join again.',
      ),
    },
    serverNotServing: {
      title: subject
        ? l10n.t(
            'k3s or RKE2 cannot start: it gets no CA certificate from the server that it is to join, at {0}',
            quoted,
          )
        : l10n.t('k3s or RKE2 cannot start: it gets no CA certificate from the server that it is to join'),
      remedy: l10n.t(
        'The end of the line has the reason. Check the URL in the setting server, that its name resolves, and diagnose that server. If it waits for a quorum after an outage, start the servers that are already members, and have their data, without that setting.',
      ),
    },
    noEtcdUser: {
      title: l10n.t('The CIS profile of RKE2 requires a user and a group etcd, which this machine lacks'),
      remedy: l10n.t('Create them with useradd -r -M -U -s /sbin/nologin etcd, and start the server again.'),
    },
    noTalosImage: {
      title: l10n.t('Talos cannot pull the image of etcd'),
      remedy: l10n.t('Check that the node reaches the registry. talosctl dmesg has the reason.'),
    },
    noTalosAddress: {
      title: l10n.t('Talos finds no address for etcd on this node'),
      remedy: l10n.t(
        'If this lasts, compare talosctl get addresses with advertisedSubnets, in the document EtcdMemberConfig (since Talos 1.15) or else in cluster.etcd. Talos also ignores an address inside the subnets for Pods and Services, by default 10.244.0.0/16 and 10.96.0.0/12.',
      ),
    },
    alreadyBootstrapped: {
      title: l10n.t('Talos refuses to bootstrap: this node already has data of etcd'),
      remedy: l10n.t(
        'A cluster is bootstrapped only once. If it does not work, diagnose the output of talosctl logs etcd.',
      ),
      danger: l10n.t(
        'Resetting the node deletes its data. Do that only for a restore, with a snapshot that you have checked.',
      ),
    },
    twoMembers: {
      title: l10n.t('Talos refuses to upgrade: etcd would lose its quorum while this node restarts'),
      remedy: l10n.t('Check talosctl etcd members, and add control plane nodes until there are three.'),
      danger: l10n.t('Save a snapshot before you force the upgrade.'),
    },
    foreignMember: {
      title: l10n.t('The member list has an address that Talos does not know as a control plane node'),
      remedy: l10n.t(
        'Compare talosctl etcd members with the nodes. If a node uses the wrong network, set advertisedSubnets: in the document EtcdMemberConfig if its configuration has the document EtcdCAConfig (since Talos 1.15), or else in cluster.etcd. Remove a member only if its machine is gone for good.',
      ),
    },
    slowSyncs: {
      title: subject
        ? l10n.t('The disk of a member is too slow: its syncs took {0}', millisecondsText(Number(subject) * 1000))
        : l10n.t('The disk of a member is too slow'),
      remedy: l10n.t(
        'The value is in seconds, and a sync should take less than 10 ms. The condition can outlast a spike, so check the current metrics. If they are still high, give etcd a faster or dedicated disk.',
      ),
    },
    destroyedData: {
      title: l10n.t(
        'A member cannot start: its data directory is empty, but the cluster knows it as a member with data',
      ),
      remedy: `${l10n.t('Check that /var/lib/etcd is mounted.')} ${replaceInOpenShift}`,
      danger: keepData,
    },
    unlistedData: {
      title: l10n.t(
        'A member has data, but its address is not in the member list: it was removed, or its address has changed',
      ),
      remedy: replaceInOpenShift,
      danger: keepData,
    },
    otherNodeAddress: {
      title: l10n.t('The address of the node differs from the one that its member was set up with'),
      remedy: `${l10n.t('Give the machine its old address back, if you can.')} ${replaceInOpenShift}`,
      danger: keepData,
    },
    staleMemberId: {
      title: l10n.t('The member of this Pod was removed from the cluster, and its volume has the old ID'),
      remedy: rejoinPod,
      danger: keepVolumes,
    },
    emptyMemberId: {
      title: l10n.t(
        'The file member_id in the volume of this Pod is empty or missing, so its script cannot start etcd',
      ),
      remedy: `${l10n.t('If the member is still in the member list, write its ID into that file.')} ${rejoinPod}`,
      danger: keepVolumes,
    },
    headlessService: {
      title: l10n.t('The headless Service does not resolve to one address for each initial member'),
      remedy: l10n.t(
        'Check that all Pods are scheduled, that DNS works, and that clusterDomain of the chart is that of the cluster. The Service requires publishNotReadyAddresses.',
      ),
    },
    noRootPassword: {
      title: l10n.t('The container refuses to start without a password for root'),
      remedy: l10n.t('Set ETCD_ROOT_PASSWORD, or auth.rbac.rootPassword in the chart.'),
    },
    noRecoverySnapshot: {
      title: l10n.t('The script of the Pod wants to restore a snapshot, and finds none'),
      remedy: l10n.t(
        'If the volumes still have their data, turn off disasterRecovery and start all Pods together. Otherwise, check the volume and the name of the snapshot.',
      ),
      danger: l10n.t('As soon as the script finds a snapshot, it deletes the data of the Pod. Copy the volumes first.'),
    },
    changedCluster: {
      title: l10n.t('Patroni gets answers from different clusters of etcd'),
      remedy: l10n.t(
        'Once, after a restore, that is expected. If it repeats, its hosts have formed separate clusters, which can each elect a primary: diagnose the endpoints of all of them together.',
      ),
    },
    oldForApisix: {
      title: l10n.t('APISIX requires etcd {0} or later', subject),
      remedy: `${l10n.t('A new cluster reports an older version until all its members have started.')} ${upgrade}`,
    },
    gatewayOff: {
      title: l10n.t('APISIX does not find the HTTP gateway of etcd'),
      remedy: l10n.t('Set enable-grpc-gateway: true on every member, and restart one at a time.'),
    },
    notEtcd: {
      title: l10n.t('Something other than the client port of etcd answers APISIX'),
      remedy: l10n.t('Check the port, the scheme and any proxy in etcd.host. The error quotes the answer.'),
    },
    upgradeFailed: {
      title: l10n.t('kubeadm could not upgrade etcd: its new Pod did not appear or did not get healthy'),
      remedy: l10n.t(
        'Keep the copies in /etc/kubernetes/tmp. If etcd works and its manifest differs only in defaults, the kubelet sees no change: upgrade with --etcd-upgrade=false.',
      ),
    },
    memberCheckFailed: {
      title: l10n.t('kubeadm stops because a member of etcd does not answer'),
      remedy: l10n.t(
        'One is enough, and it is often a node that was deleted or reset, but is still in the member list. Find it with etcdscope members. Start it or open its port 2379; remove it only if it is gone for good.',
      ),
    },
    noEndpoints: {
      title: l10n.t('kubeadm gets no member list from etcd'),
      remedy: l10n.t(
        'Check that the Pods of etcd run, that this node reaches their advertised addresses on port 2379, and that it has the same CA for etcd.',
      ),
    },
    joinUnfinished: {
      title: l10n.t('kubeadm could not make the new node a working member of etcd'),
      remedy: l10n.t(
        'Check that the nodes reach each other at their advertised addresses, on the ports 2379 and 2380. Before you try again, remove the member that is left over.',
      ),
    },
    crashLoop: {
      title: subject
        ? l10n.t('etcd keeps ending in the Pod {0}, and the kubelet restarts it', quoted)
        : l10n.t('The container of etcd keeps ending, and the kubelet restarts it'),
      remedy: inItsLog,
    },
    podFails: { title: l10n.t('etcd does not work in the Pod {0}', quoted), remedy: inItsLog },
    containerExited: {
      title: l10n.t('A container of etcd has ended'),
      remedy: `${inItsLog} ${l10n.t('The runtime lists it even if a newer one runs.')}`,
    },
    dockerExited: { title: l10n.t('The container {0} has ended with an error', quoted), remedy: inItsLog },
    outOfMemory: {
      title: l10n.t('etcd has asked for memory that its machine or its container did not have'),
      remedy: l10n.t('The kernel then kills a process, and names it some lines later. Check the memory limit of etcd.'),
    },
    unitFailed: { title: l10n.t('The systemd unit of etcd does not run'), remedy: inItsLog },
    probeFailed: {
      title: l10n.t('etcd fails the probes of the kubelet'),
      remedy: l10n.t('It is down, slow, or without a quorum.'),
    },
    noStorage: {
      title: l10n.t('The API server ends because it cannot connect to etcd'),
      remedy: l10n.t('etcd is down, or --etcd-servers or a certificate is wrong or expired.'),
    },
    notReady: {
      title: l10n.t('The API server is not ready, because etcd does not answer it in time'),
      remedy: l10n.t('It is down, slow, or without a quorum.'),
    },
    learnerStalled: { title: l10n.t('A server has joined as a learner, and does not catch up'), remedy: checkPorts },
    joinWaits: {
      title: l10n.t('The server cannot join the etcd of the other servers'),
      remedy: `${l10n.t('Join one server at a time, and check with etcdscope members that no member is down or still a learner.')} ${checkPorts}`,
    },
    reconcileFailed: {
      title: l10n.t('The server cannot read its bootstrap data from a copy of its database'),
      remedy: l10n.t(
        'Check the end of the error, and that the disk has room for that copy. After a timeout, an etcd that still runs from before can hang or lack its quorum.',
      ),
    },
    defragmentFailed: {
      title: l10n.t('The server cannot defragment its database, which it does at each start'),
      remedy: l10n.t('Check that the disk has room for a second copy of the database, and that it is fast enough.'),
    },
    podNotSynced: {
      title: l10n.t('RKE2 waits for the Pod of etcd, which has not started'),
      remedy: l10n.t(
        'If this lasts, read agent/logs/kubelet.log and agent/containerd/containerd.log in /var/lib/rancher/rke2. The usual reasons are a kubelet that ends, or an image that cannot be pulled.',
      ),
    },
    serverWaits: {
      title: l10n.t('k3s or RKE2 waits for its etcd, which is down or has no quorum'),
      remedy: l10n.t('A majority of the servers must run, and reach each other on port 2380.'),
    },
    snapshotFailed: {
      title: l10n.t('The server could not save or upload a snapshot'),
      remedy: l10n.t(
        'Check the end of the error, the free space and the settings for S3, and how old the last good snapshot is.',
      ),
    },
    talosMemberDown: {
      title: l10n.t('Talos refuses the operation, because etcd could lose its quorum'),
      remedy: l10n.t(
        'Check talosctl etcd members, and talosctl etcd status on each node. Repair a member that is down first, or remove it if it is gone for good. An only member cannot leave.',
      ),
    },
    talosLearner: {
      title: l10n.t('A node has joined as a learner, and Talos could not promote it'),
      remedy: checkPorts,
    },
    talosJoinWaits: {
      title: l10n.t('Talos has not started etcd: the node waits to be bootstrapped, or to join'),
      remedy: l10n.t(
        'In a NEW cluster, run talosctl bootstrap on one node, once. In an existing cluster, never do that: check that this node reaches the others on port 2379, and that talosctl etcd members has no dead member. The reason is in talosctl dmesg, and since Talos 1.15 in talosctl get etcdmembershipstatus.',
      ),
    },
    talosUnhealthy: {
      title: l10n.t('Talos reports that etcd is down, still a learner, or without a quorum'),
      remedy: l10n.t('The reason is in the logs of the members.'),
    },
    memberUnhealthy: {
      title: subject
        ? l10n.t('The operator of OpenShift reports that the member {0} is unhealthy', quoted)
        : l10n.t('The operator of OpenShift reports that etcd cannot tolerate a failure'),
      remedy: `${l10n.t('Restart no other control plane node. Check that the machine is on.')} ${replaceInOpenShift}`,
    },
    notAdded: {
      title: l10n.t('A new member waits until the operator of OpenShift adds it'),
      remedy: l10n.t(
        'The operator adds none while a member is unhealthy. Check oc get etcd cluster -o yaml, and repair or remove that member first.',
      ),
    },
    leaderChanges: {
      title: l10n.t('The leader of etcd changes often'),
      remedy: l10n.t(
        'The event has the sync time of each disk, in seconds. If one is above 0.01, give etcd a faster disk. Otherwise, check the network and the CPU.',
      ),
    },
    operatorCutOff: {
      title: l10n.t('The operator of OpenShift cannot connect to etcd'),
      remedy: l10n.t('Check that the addresses in the error are current.'),
    },
    podJoinWaits: {
      title: l10n.t('The Pod has no data, and waits for a healthy cluster to join'),
      remedy: l10n.t(
        'Check the other Pods and the password of root. Only if NO volume has data, as after a failed installation, set ETCD_INITIAL_CLUSTER_STATE=new.',
      ),
    },
    podsNotResponding: {
      title: l10n.t('The script of the Pod gets no answer from enough members'),
      remedy: l10n.t('Start all Pods together, keep their volumes, and check DNS and the password of root.'),
    },
    hookFailed: {
      title: l10n.t('The hook of the Helm upgrade cannot list the members'),
      remedy: l10n.t(
        'Check that the cluster has a quorum, and that the password, the certificates and any NetworkPolicy let the Job reach it.',
      ),
    },
    primaryDemoted: {
      title: l10n.t('Patroni has demoted the primary, because etcd did not answer in time'),
      remedy: `${checkAsClient} ${l10n.t('failsafe_mode keeps the primary during such an outage. Do not promote it by hand.')}`,
    },
    patroniCutOff: {
      title: l10n.t('Patroni gets no usable answer from any member of etcd'),
      remedy: `${checkAsClient} ${l10n.t('Patroni uses the advertised client URLs. For etcd 3.4 and later, its section must be etcd3.')}`,
    },
    smallerRevision: {
      title: l10n.t('APISIX sees an older revision than before: etcd was restored, or has lost its data'),
      remedy: l10n.t('Check that the routes still exist, and that etcd has a persistent volume.'),
    },
    apisixCutOff: {
      title: l10n.t('APISIX gets no usable answer from etcd'),
      remedy: `${checkAsClient} ${l10n.t('Do not restart an APISIX that runs: it cannot start without etcd.')}`,
    },
    unitTimedOut: {
      title: l10n.t('systemd has given up waiting for etcd to get ready'),
      remedy: l10n.t(
        'A member gets ready only with a quorum. Start the other members at the same time, and check the peer port.',
      ),
    },
    scriptOnly: {
      title: l10n.t('The log has only the start script of the Pod, and no line of etcd'),
      remedy: l10n.t(
        'The script hides the output of etcd. Set BITNAMI_DEBUG=true (image.debug in the chart), and diagnose the log of the next start.',
      ),
    },
    slowApiServer: {
      title: l10n.t('The API server takes seconds to answer, and controllers end if that costs them their lease'),
      remedy: l10n.t('The usual reason is an etcd with a slow disk, such as an SD card, or with too little CPU.'),
    },
    apiServerDown: {
      title: l10n.t('The API server is down, and these lines do not say whether etcd is the reason'),
      remedy: l10n.t('An API server can exit because it cannot reach etcd, but also for other reasons.'),
    },
  };
  return texts[message as Explained];
}
