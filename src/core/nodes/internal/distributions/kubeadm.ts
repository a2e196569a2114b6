/** etcd as the static Pod that kubeadm writes. Tried on real nodes: see test/nodes. */

import { presentItems } from '../../../base/collections';
import { shellWord } from '../../../base/shellQuoting';
import {
  kubeadmCertificateFolders,
  kubeadmCertificates,
  kubeadmPkiFolder,
  manifestsFolder,
  stoppedManifestsFolder,
} from '../../kubeadmLayout';
import { createWorkFolder, findWorkFolder, usualDataDirectory } from '../../nodePaths';
import { type NodeSetup, setupPlaceholders } from '../../nodeSetup';
import { stepsOn } from '../../nodeStep';
import { rejoinWithEtcdctl } from '../../planRejoin';
import { restoreEachMember } from '../../planRestore';
import {
  isSimpleFlag,
  maxWaitSeconds,
  requireCondition,
  requirePrograms,
  requireTrusted,
  waitUntil,
} from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import {
  checkRelease,
  commonDriver,
  etcdctl,
  hasTools,
  isStopped,
  linkTools,
  runAsRootOn,
  waitingSteps,
} from '../drivers/commonDriver';
import {
  checkKeyNames,
  controlPlaneSteps,
  isKubeletExpired,
  parkManifest,
  requirePkill,
  restartKubelet,
  returnManifest,
  signalAll,
} from '../drivers/controlPlaneSteps';
import type { Commands, Driver } from '../drivers/driver';
import { clientIn, type Distribution } from './distribution';

const findManifest = `manifest=$(ls ${manifestsFolder}/etcd.yaml 2>/dev/null || ls ${stoppedManifestsFolder}/etcd.yaml)`;

const requireKubeletCertificate = requireCondition(
  `! ${isKubeletExpired}`,
  'The client certificate of the kubelet has expired. Replace it first.',
);

/**
 * Edits a copy, because the kubelet would also read the temporary file of `sed -i`. It ignores names that begin with a
 * dot.
 */
function editManifest(...expressions: readonly string[]): Commands {
  const copy = `"\${manifest%/*}/.etcd.new"`;
  return [
    findManifest,
    `(umask 077 && sed -E ${expressions.map(each => `-e '${each}'`).join(' \\\n  ')} "$manifest" >${copy})`,
    `sync ${copy}`,
    `mv -f ${copy} "$manifest"`,
  ];
}

/** Ends the etcd with the peer URL of the manifest. A node can have a second one, for Events. */
const endProcess: Commands = [
  findManifest,
  `flag=$(grep -oe '--initial-advertise-peer-urls=.*' "$manifest" | tr '[]' ..)`,
  '[ -n "$flag" ]',
  // It waits for its clients, and a suspended process ignores the request.
  `for second in $(seq 15); do ${signalAll('TERM', '"^[^ ]*etcd .*$flag"')} && break; sleep 1; done`,
  waitUntil(
    maxWaitSeconds.brief,
    `${signalAll('KILL', '"^[^ ]*etcd .*$flag"')} &&\n  ${isStopped}`,
    'etcd does not stop.',
  ),
];

/** Without a configuration, kubeadm takes the address of the default route, and fails if there is none. */
function writeConfiguration({ name, peerUrl }: NodeSetup, ...lines: readonly string[]): Commands {
  const ofNode = [`localAPIEndpoint: {advertiseAddress: ${hostOfUrl(peerUrl)}}`, `nodeRegistration: {name: ${name}}`];
  const words = [
    `"$api" 'kind: InitConfiguration' ${ofNode.map(shellWord).join(' ')}`,
    `--- "$api" 'kind: ClusterConfiguration' "kubernetesVersion: $(kubeadm version -o short)"`,
    ...lines,
  ];
  return [
    "api=$(kubeadm config print init-defaults | grep -m 1 '^apiVersion')",
    `printf '%s\\n' ${words.join(' \\\n  ')} >"$work/kubeadm.yaml"`,
  ];
}

/** Each start of the container has its own file. The newest comes first. */
const listLogs = 'ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log';

const driver: Driver = {
  ...commonDriver,
  ...controlPlaneSteps,
  ...waitingSteps(() => ({
    identifyStart: `${listLogs} | head -n 1`,
    printLog: `${listLogs} | head -n 2 | tac | xargs -r tail -qn 100`,
    hasGivenUp: 'false',
  })),
  prepare: ({ node }) =>
    presentItems([
      findManifest,
      node.peerUrl !== setupPlaceholders.peerUrl &&
        requireCondition(
          `grep -qF -e ${shellWord(`- --initial-advertise-peer-urls=${node.peerUrl}`)} "$manifest"`,
          `This is not the node with the peer URL ${node.peerUrl}.`,
        ),
      createWorkFolder,
      // The kubelet deletes the logs of a Pod within seconds after its manifest is gone.
      `find /var/log/pods -maxdepth 1 -name 'kube-system_etcd-*' -exec cp -rL {} "$work/" ';'`,
      '[ -s "$work/etcd.yaml" ] || cp "$manifest" "$work/"',
    ]),
  // kubeadm installs neither etcdctl nor etcdutl. Those of the image have the release of the member.
  provideTools: () => [
    findManifest,
    `image=$(sed -n 's/^[ -]*image: *//p' "$manifest" | head -n 1 | tr -d '"')`,
    '! is_trusted ctr || ctr -n k8s.io images unmount --rm "$work/image" >/dev/null 2>&1 || true',
    'mkdir -p "$work/image"',
    `! is_trusted ctr || ! ctr -n k8s.io images mount "$image" "$work/image" ||\n  { install "$work"/image/usr/local/bin/etcd?tl "$work/bin/" && ctr -n k8s.io images unmount --rm "$work/image"; }`,
    ...linkTools(),
    requireCondition(hasTools, 'containerd does not have the image of etcd. Pull it, or install etcdctl and etcdutl.'),
  ],
  checkTools: () => [...commonDriver.checkTools(), requirePkill],
  checkNode: () => [
    findManifest,
    requireCondition(
      `grep -qE "^ *path: ($data|\${data%/*})/?$" "$manifest" && ! grep -qe -wal-dir "$manifest"`,
      'The manifest has a different data directory, or a separate one for the log.',
    ),
    `copies=$(find -L ${manifestsFolder} -maxdepth 1 -type f ! -name '.*' ! -name etcd.yaml -exec grep -lE '^  name: etcd$' {} + || true)`,
    '[ -z "$copies" ] ||\n  fail "The kubelet would run this copy of etcd.yaml. Move it out of its folder first: $copies"',
    ...commonDriver.checkNode(),
    requireKubeletCertificate,
  ],
  checkLauncher: () => [
    requireCondition(`${restartKubelet} && sleep 3 && systemctl is-active kubelet`, 'The kubelet does not start.'),
  ],
  checkSnapshot: step => [
    ...commonDriver.checkSnapshot(step),
    ...checkRelease(step.release, `${etcdctl} version`),
    ...checkKeyNames(step.keyNames),
  ],
  // The container runtime can still be starting a container that the former kubelet has asked for.
  stop: () => [requireKubeletCertificate, ...parkManifest('etcd.yaml'), restartKubelet, 'sleep 2', ...endProcess],
  start: () => [...returnManifest('etcd.yaml'), restartKubelet],
  restart: () => [
    requirePrograms(['flock']),
    requirePkill,
    requireKubeletCertificate,
    'systemctl stop kubelet',
    "trap 'systemctl start kubelet' EXIT",
    ...endProcess,
    'systemctl start kubelet',
  ],
  setFlags: ({ flags }) => {
    const entries = Object.entries(flags);
    const added = entries.flatMap(([name, value]) =>
      value === null ? [] : String.raw`s#^( *- )--data-dir=.*#&\n\1--${name}=${value}#`,
    );
    return entries.every(isSimpleFlag) && !('data-dir' in flags)
      ? editManifest(`/- --?(${Object.keys(flags).join('|')})(=|$)/d`, ...added)
      : undefined;
  },
  // The manifest was edited only while it was outside of the folder of the kubelet.
  restoreSettings: () => [`[ -e ${manifestsFolder}/etcd.yaml ] || cp "$work/etcd.yaml" ${stoppedManifestsFolder}/`],
  alignFlags: () => editManifest(String.raw`s/^\s*- --/    - --/`),
  parkCopy: ({ fileName }) => [`mv ${shellWord(`${manifestsFolder}/${fileName}`)} "$work/"`],
  copyAuthority: ({ node, from }, run) => {
    const folder = findWorkFolder(node, run);
    const store = `umask 077 && mkdir -p ${folder} && tar -x -C ${folder}`;
    return [
      `${runAsRootOn(from, `tar -ch -C ${kubeadmPkiFolder}/etcd ca.crt ca.key`)} |\n  ${runAsRootOn(node, store)}`,
    ];
  },
  installAuthority: ({ fingerprint }) => [
    requireCondition(
      `openssl x509 -in "$work/ca.crt" -noout -fingerprint -sha256 | grep -qF ${shellWord(fingerprint)}`,
      'The CA of the cluster is not in the work folder. Copy it first.',
    ),
    `[ -e "$work/former" ] || { mkdir "$work/former" && cp -p ${kubeadmPkiFolder}/etcd/ca.* "$work/former/"; }`,
    `install -m 644 "$work/ca.crt" ${kubeadmPkiFolder}/etcd/ca.crt`,
    `[ ! -e "$work/ca.key" ] || mv -f "$work/ca.key" ${kubeadmPkiFolder}/etcd/ca.key`,
  ],
  // The keys of the CAs never change, and must not be spread.
  keepCertificates: () => [
    requireTrusted('kubeadm'),
    `[ -e "$work/kubernetes.tar" ] || (cd /etc/kubernetes &&\n  find -L pki manifests *.conf -type f ! -name '*ca.key' ! -name sa.key -exec tar -chf "$work/partial" {} + &&\n  mv "$work/partial" "$work/kubernetes.tar")`,
  ],
  // etcd and the API server read new certificates without a restart.
  renewCertificates: ({ role }) => [`kubeadm certs renew ${role ? kubeadmCertificates[role].name : 'all'}`],
  // kubeadm creates a pair only if its files are missing, so it works in an empty folder.
  issueCertificate: ({ node, role }) => {
    const { name, pair, ca } = kubeadmCertificates[role];
    return [
      'mkdir -p "$work/pki/etcd"',
      `ln -sf ${kubeadmPkiFolder}/${ca}.crt ${kubeadmPkiFolder}/${ca}.key "$work/pki/${ca.replace(/ca$/, '')}"`,
      String.raw`names=$(! openssl verify -no_check_time -CAfile ${kubeadmPkiFolder}/${ca}.crt ${kubeadmPkiFolder}/${pair}.crt >&2 ||
  openssl x509 -in ${kubeadmPkiFolder}/${pair}.crt -noout -ext subjectAltName | sed -nE 's/(DNS|IP Address):([^,]+)/"\2"/gp')`,
      ...writeConfiguration(
        node,
        '"certificatesDir: $work/pki" "apiServer: {certSANs: [$names]}" "etcd: {local: {serverCertSANs: [$names], peerCertSANs: [$names]}}"',
      ),
      `kubeadm init phase certs ${name} --config "$work/kubeadm.yaml"`,
      `cat "$work/pki/${pair}.crt" >${kubeadmPkiFolder}/${pair}.crt`,
      `install -m 600 "$work/pki/${pair}.key" ${kubeadmPkiFolder}/${pair}.key`,
    ];
  },
  changeAddress: ({ node, from, others = [] }) => {
    const moves = [[from, hostOfUrl(node.peerUrl)] as const, ...others];
    const expressions = moves.map(([old, current]) => `-e 's/\\b${old.replaceAll('.', '\\.')}\\b/${current}/g'`);
    const files = `${manifestsFolder}/*.yaml /etc/kubernetes/*.conf /var/lib/kubelet/kubeadm-flags.env /etc/hosts`;
    return moves.every(move => /^[\d.]+ [\w.]+$/.test(move.join(' ')))
      ? [`sed -i ${expressions.join(' ')} \\\n  ${files}`]
      : undefined;
  },
  // The container runtime is asked, because the API server may be down if its etcd is.
  showState: () => ['crictl ps --all --name etcd', 'journalctl --unit kubelet --since=-15min --no-pager | tail -n 50'],
};

export const kubeadm: Distribution = {
  label: 'kubeadm',
  dataDirectory: usualDataDirectory,
  service: 'kubelet',
  manifests: manifestsFolder,
  client: clientIn(`${kubeadmPkiFolder}/etcd`, 'ca.crt', 'healthcheck-client'),
  certificateFolders: kubeadmCertificateFolders,
  keyPrefix: '/registry/configmaps/kube-system/kubeadm-config',
  // kubeadm also issues the certificates of an etcd that runs as a unit.
  isRecognized: ({ certificateFile, hasUnit }) => certificateFile.startsWith(`${kubeadmPkiFolder}/etcd/`) && !hasUnit,
  words: /\bkubeadm\b|\/etc\/kubernetes\/manifests\/etcd\.yaml/,
  driver,
  planRestore: restoreEachMember,
  // Its API server uses only the member of its own node.
  planRejoin: rejoin => [...rejoinWithEtcdctl(rejoin), ...stepsOn(rejoin.node, 'restartKubernetes')],
  execution: {
    findStopMark: () => ({
      path: `${stoppedManifestsFolder}/etcd.yaml`,
      startCommand: `mv -n ${stoppedManifestsFolder}/etcd.yaml ${manifestsFolder}/`,
    }),
    writeJoinCommand: () =>
      'kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
    isInUsualPlace: ({ launcher }) =>
      [manifestsFolder, stoppedManifestsFolder].some(folder => launcher?.path === `${folder}/etcd.yaml`),
  },
  trial: 'inTests',
  hasShell: true,
  startedBy: 'kubelet',
  isPlainEtcd: false,
  managesMembers: false,
  certificates: 'oneByOne',
  raisesRevision: true,
  storesEncryptionKeys: false,
};
