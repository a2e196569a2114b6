/** Volumes and their drivers. Source: k8s.io/kubernetes, pkg/apis/{core,storage}/validation. */

import {
  allowedIf,
  alone,
  amountOf,
  atLeastOne,
  atMostOne,
  dnsLabel,
  dnsSubdomain,
  exactlyOne,
  fields,
  format,
  immutable,
  immutableExcept,
  immutableOnceSet,
  keys,
  lowerCase,
  matches,
  maxItems,
  maxLength,
  notEmpty,
  notNegative,
  notNegativeAmount,
  oneOf,
  onlyIf,
  positiveAmount,
  qualifiedName,
  type Rule,
  type RuleTable,
  range,
  refuseRepeated,
  required,
  requiredIf,
  sameFor,
  unique,
  when,
  words,
} from '../rules';
import { podField, userId } from './containerRules';
import { annotations, entrySize, labels, maxTotal } from './metadataRules';

const sharedSources =
  'hostPath nfs csi iscsi fc rbd cephfs glusterfs cinder flexVolume flocker quobyte azureFile azureDisk gcePersistentDisk awsElasticBlockStore vsphereVolume photonPersistentDisk portworxVolume scaleIO storageos';
const podSources = `emptyDir configMap secret persistentVolumeClaim projected downwardAPI ephemeral image gitRepo ${sharedSources}`;
const persistentSources = `local ${sharedSources}`;

export const driverName = [required, maxLength(63), format('dnsSubdomain', lowerCase)];
const fileMode = range(0, 0o777);
const filePath = [required, format('relativePath'), allowedIf(({ text }) => !text.startsWith('..'))];
const pullPolicy = oneOf('Always IfNotPresent Never');
const tokenLifetime = range(600, 2 ** 32);

const volumeAccess = {
  accessModes: [
    required,
    when(list => list.items.some(mode => !mode.is('ReadWriteOncePod')), alone('ReadWriteOncePod')),
  ],
  'accessModes.*': oneOf('ReadWriteOnce ReadOnlyMany ReadWriteMany ReadWriteOncePod'),
  volumeMode: oneOf('Filesystem Block'),
  storageClassName: when(({ text }) => text !== '', dnsSubdomain),
  volumeAttributesClassName: when(({ text }) => text !== '', dnsSubdomain),
};

const claimUpdate: Rule = spec => {
  const isBound = spec.sibling('status').at('phase').stored === 'Bound';
  const unset = words('volumeName storageClassName').filter(name => spec.at(name).stored === undefined);
  // The API server derives `dataSource` and `dataSourceRef` from each other.
  const derived = words('dataSource dataSourceRef').filter(name => !spec.at(name).isSet);
  const resizable = isBound ? ['resources.requests.storage', 'volumeAttributesClassName'] : [];
  immutableExcept([...unset, ...derived, ...resizable].join(' '))(spec);
};

/** A request can be lowered after a failed expansion, but must stay above the capacity of the volume. */
const notShrunk: Rule = request => {
  const capacity = request.with(request.root.at('status.capacity.storage').stored);
  if (amountOf(request) < amountOf(request.with(request.stored)) && amountOf(request) <= amountOf(capacity)) {
    request.refuse('tooSmall', { min: capacity.text, isExclusive: true });
  }
};

const projectedPaths: Rule = sources =>
  refuseRepeated(
    sources.items.flatMap(source =>
      words('configMap secret downwardAPI').flatMap(name => source.all(`${name}.items.*.path`)),
    ),
  );

/** A driver can be added or removed, but only its `allocatable` can change. */
const driversUpdate: Rule = list => {
  const stored = new Map(list.with(list.stored).items.map(driver => [driver.at('name').value, driver.value]));
  for (const driver of list.items.filter(each => stored.has(each.at('name').value))) {
    immutableExcept('allocatable')(driver.paired(stored.get(driver.at('name').value)));
  }
};

const parameters = [keys(required), maxItems(512), maxTotal(256 * 1024, entrySize)];

export const storageRules: RuleTable = {
  // A volume without a source is an emptyDir.
  'core.Volume': { '.': atMostOne(podSources), name: [required, dnsLabel] },
  'core.EmptyDirVolumeSource': { sizeLimit: notNegativeAmount, mode: range(0, 0o1777) },
  'core.HostPathVolumeSource core.LocalVolumeSource': { path: [required, format('descendingPath')] },
  'core.HostPathVolumeSource': {
    type: oneOf(['', ...words('DirectoryOrCreate Directory FileOrCreate File Socket CharDevice BlockDevice')]),
  },
  'core.ConfigMapVolumeSource': { name: required, defaultMode: fileMode },
  'core.SecretVolumeSource': { secretName: required, defaultMode: fileMode },
  'core.DownwardAPIVolumeSource': { defaultMode: fileMode },
  'core.ProjectedVolumeSource': { defaultMode: fileMode, sources: projectedPaths },
  'core.ConfigMapVolumeSource core.SecretVolumeSource core.DownwardAPIVolumeSource core.ProjectedVolumeSource': {
    defaultUser: userId,
  },
  'core.KeyToPath core.DownwardAPIVolumeFile': { user: userId },
  'core.ServiceAccountTokenProjection core.ClusterTrustBundleProjection core.PodCertificateProjection': {
    user: userId,
  },
  'core.PodCertificateProjection': {
    '.': atLeastOne('credentialBundlePath keyPath certificateChainPath'),
    signerName: required,
    keyType: [required, oneOf('RSA3072 RSA4096 ECDSAP256 ECDSAP384 ECDSAP521 ED25519 MLDSA44 MLDSA65 MLDSA87')],
    maxExpirationSeconds: range(3600, 91 * 24 * 3600),
    ...sameFor('', 'credentialBundlePath keyPath certificateChainPath', filePath.slice(1)),
  },
  'core.VolumeProjection': {
    '.': atMostOne('secret configMap downwardAPI serviceAccountToken clusterTrustBundle podCertificate'),
  },
  'core.ConfigMapProjection core.SecretProjection': { name: required },
  'core.ServiceAccountTokenProjection': { path: filePath, expirationSeconds: tokenLifetime },
  'core.ClusterTrustBundleProjection': { '.': exactlyOne('name signerName'), path: filePath },
  'core.KeyToPath': { key: required, path: filePath, mode: fileMode },
  'core.DownwardAPIVolumeFile': {
    '.': exactlyOne('fieldRef resourceFieldRef'),
    path: filePath,
    mode: fileMode,
    'fieldRef.fieldPath': podField(
      'metadata.name metadata.namespace metadata.uid metadata.labels metadata.annotations',
    ),
    'resourceFieldRef.containerName': required,
  },
  'core.PersistentVolumeClaimVolumeSource': { claimName: required },
  'core.EphemeralVolumeSource': { volumeClaimTemplate: required },
  'core.PersistentVolumeClaimTemplate': { 'metadata.labels': labels, 'metadata.annotations': annotations },
  'core.ImageVolumeSource': { reference: required, pullPolicy },
  'core.NFSVolumeSource': { server: required, path: [required, format('absolutePath')] },
  'core.CSIVolumeSource': { driver: driverName, 'nodePublishSecretRef.name': required },
  'core.CSIPersistentVolumeSource': {
    driver: driverName,
    volumeHandle: required,
    ...sameFor(
      '',
      'controllerPublishSecretRef controllerExpandSecretRef nodePublishSecretRef nodeExpandSecretRef',
      fields({ name: [required, dnsSubdomain], namespace: [required, dnsLabel] }),
    ),
  },
  'core.ISCSIVolumeSource core.ISCSIPersistentVolumeSource': {
    targetPortal: required,
    iqn: [required, matches(/^(?:iqn|eui|naa)/)],
    lun: range(0, 255),
  },
  'core.FCVolumeSource': { '.': exactlyOne('targetWWNs wwids'), lun: [range(0, 255), requiredIf('targetWWNs')] },
  'core.RBDVolumeSource core.RBDPersistentVolumeSource': { monitors: required, image: required },
  'core.CephFSVolumeSource core.CephFSPersistentVolumeSource': { monitors: required },
  'core.GlusterfsVolumeSource core.GlusterfsPersistentVolumeSource': { endpoints: required, path: required },
  'core.FlexVolumeSource core.FlexPersistentVolumeSource': { driver: required },
  'core.CinderVolumeSource core.CinderPersistentVolumeSource core.PortworxVolumeSource': { volumeID: required },
  'core.AWSElasticBlockStoreVolumeSource': { volumeID: required, partition: range(0, 255) },
  'core.GCEPersistentDiskVolumeSource': { pdName: required, partition: range(0, 255) },
  'core.AzureFileVolumeSource core.AzureFilePersistentVolumeSource': { secretName: required, shareName: required },
  'core.AzureDiskVolumeSource': {
    diskName: required,
    diskURI: required,
    cachingMode: oneOf('None ReadOnly ReadWrite'),
    kind: oneOf('Shared Dedicated Managed'),
  },
  'core.VsphereVirtualDiskVolumeSource': { volumePath: required },
  'core.GitRepoVolumeSource': { repository: required, directory: format('relativePath') },

  'core.PersistentVolume': {
    spec: required,
    'spec.capacity': [required, keys(oneOf('storage'))],
    'spec.capacity.*': positiveAmount,
    ...sameFor('spec.', `${persistentSources.replace(' csi', '')} volumeMode`, immutable),
    'spec.csi': csi =>
      (csi.at('controllerExpandSecretRef').stored ? immutable : immutableExcept('controllerExpandSecretRef'))(csi),
    'spec.nodeAffinity': [requiredIf('local'), immutableOnceSet],
    'spec.volumeAttributesClassName': [notEmpty, when(({ stored }) => stored !== undefined, required)],
  },
  'core.PersistentVolumeSpec': {
    ...volumeAccess,
    '.': exactlyOne(persistentSources),
    persistentVolumeReclaimPolicy: oneOf('Retain Delete Recycle'),
  },
  'core.VolumeNodeAffinity': { required },
  'core.PersistentVolumeClaim': {
    spec: [required, when(spec => spec.parent === spec.root, claimUpdate)],
    'spec.resources.requests.storage': notShrunk,
  },
  'core.PersistentVolumeClaimSpec': {
    ...volumeAccess,
    resources: required,
    'resources.requests': required,
    'resources.requests.storage': [required, positiveAmount],
    ...sameFor('', 'dataSource dataSourceRef', fields({ kind: required, name: required })),
  },

  'storage.StorageClass': {
    provisioner: [required, format('qualifiedName', lowerCase), immutable],
    parameters: [...parameters, immutable],
    reclaimPolicy: [oneOf(['', 'Delete', 'Retain']), immutable],
    volumeBindingMode: [oneOf('Immediate WaitForFirstConsumer'), immutable],
    allowedTopologies: unique(),
  },
  'core.TopologySelectorTerm': { matchLabelExpressions: [required, unique('key')] },
  'core.TopologySelectorLabelRequirement': { key: [required, qualifiedName], values: [required, unique()] },
  'storage.VolumeAttributesClass': {
    driverName: [...driverName, immutable],
    parameters: [required, ...parameters, immutable],
    'parameters.*': required,
  },
  'storage.VolumeAttachment': { spec: [required, immutable] },
  'storage.VolumeAttachmentSpec': {
    attacher: driverName,
    nodeName: [required, dnsSubdomain],
    source: [required, exactlyOne('persistentVolumeName inlineVolumeSpec')],
    'source.persistentVolumeName': dnsSubdomain,
  },
  'storage.CSIDriver': { 'spec.attachRequired': immutable, 'spec.volumeLifecycleModes': immutable },
  'storage.CSIDriverSpec': {
    fsGroupPolicy: oneOf('ReadWriteOnceWithFSType File None'),
    'volumeLifecycleModes.*': oneOf('Persistent Ephemeral'),
    tokenRequests: list => refuseRepeated(list.items, request => request.at('audience').text),
    'tokenRequests.*.expirationSeconds': tokenLifetime,
    nodeAllocatableUpdatePeriodSeconds: range(10),
    serviceAccountTokenInSecrets: onlyIf('tokenRequests'),
  },
  'storage.CSINode': { 'spec.drivers': [unique('name'), driversUpdate] },
  'storage.CSINodeDriver': {
    name: driverName,
    nodeID: [required, maxLength(256)],
    topologyKeys: unique(),
    'topologyKeys.*': qualifiedName,
    'allocatable.count': notNegative,
  },
  'storage.CSIStorageCapacity': {
    storageClassName: [required, dnsSubdomain, immutable],
    nodeTopology: immutable,
    capacity: notNegativeAmount,
  },
};
