import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { Shape } from '#core/base/shape';
import { objectAt, objectsAt } from '#core/formats/json';
import { advisoriesCheckedOn } from '#core/health/advisories';
import { judgeClusterCondition } from '#core/health/clusterCondition';
import { collectMembers } from '#core/health/collectMembers';
import { quotaConcern } from '#core/health/spaceConcern';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readRangesInBatches } from '#core/keyspace/limitedReader';
import type { MemberConfiguration } from '#core/operations/checkEtcdUpgrade';
import { checkEtcdUpgrade } from '#core/operations/checkEtcdUpgrade';
import type { MemberRecords } from '#core/operations/memberRecords';
import { decodeValue } from '#core/values/decodeValue';
import { textLanguage } from '#report/messageText';
import { dateTimeText } from '#report/timeText';
import { argument, type Capability, field, inputOf, jsonFormat, required } from '../../capability';
import { detectKubernetes } from '../../detectKubernetes';
import { knownRegistries } from '../../knownRegistries';
import { type EtcdUpgradeButton, type EtcdUpgradeCheck, etcdUpgradeView } from './etcdUpgradeView';

interface UpgradeInput {
  readonly release: string;
  /** The manifests or unit files that the user of a window has added. */
  readonly files?: readonly MemberConfiguration[];
  /** What a window has read from the databases of the members. */
  readonly records?: readonly MemberRecords[];
}

/** Such as `3.6`. */
const minorRelease: Shape<string> = (value): value is string => typeof value === 'string' && /^3\.\d{1,2}$/.test(value);

export const etcdUpgradeCapability: Capability<'cluster', UpgradeInput, EtcdUpgradeCheck, EtcdUpgradeButton> = {
  title: l10n.t('Check etcd Upgrade'),
  description: l10n.t('Says whether the members can change to a different minor release, and lists the steps.'),
  needs: 'cluster',
  effect: 'reads',
  isNeverShortened: true,
  input: inputOf({
    release: argument(
      required(field.text(l10n.t('The minor release of etcd to change to, such as 3.6.'), minorRelease)),
    ),
  }),
  run: async (source, { release, files = [], records = [] }, { signal }) => {
    const { configuration, store, reader } = source;
    const facts = await collectMembers(store, { isBrief: true, signal });
    // Without a quorum, the keys cannot be read.
    const [pods, hasKubernetes] = judgeClusterCondition(facts).outage
      ? [[], undefined]
      : await Promise.all([
          knownRegistries(reader).then(registries => memberPods(store, registries)),
          detectKubernetes(source),
        ]);
    const configurations = [...pods, ...files];
    return {
      configuration,
      hasKubernetes,
      report: checkEtcdUpgrade(facts, { to: release, configurations, records }),
      time: dateTimeText(Date.now(), textLanguage),
      concern: quotaConcern(facts),
      checkedOn: advisoriesCheckedOn,
    };
  },
  formats: [
    jsonFormat(l10n.t('all facts and the result of each check'), check => ({
      verdict: etcdUpgradeView(check).verdict,
      report: check.report,
    })),
  ],
  report: etcdUpgradeView,
};

/** Where kubeadm and OpenShift run etcd. */
const places = ['pods/kube-system/etcd-', 'pods/openshift-etcd/etcd-'];
const maxPods = 20;

/**
 * Returns how the members are started, from the static Pods in which they run: the kubelet copies their manifests to
 * the API server, and so into etcd itself. Empty if etcd does not run in Pods of the cluster that it serves.
 * @param registries The prefixes of the API servers, without a trailing slash.
 * @throws any error of the reader.
 */
async function memberPods(
  reader: KeyspaceReader,
  registries: readonly string[],
): Promise<readonly MemberConfiguration[]> {
  const requests = registries.flatMap(registry =>
    places.map(place => ({ ...prefixRange(bytesFromText(`${registry}/${place}`)), limit: maxPods })),
  );
  const pods = (await readRangesInBatches(reader, requests)).flatMap(({ keyValues }) => keyValues);
  return pods.flatMap(({ key, value }) => {
    const { object } = decodeValue(key, value);
    const { name, annotations } = objectAt(object, 'metadata');
    const isStatic = 'kubernetes.io/config.mirror' in objectAt(annotations);
    const own = objectsAt(object, 'spec', 'containers').find(container => container.name === 'etcd');
    return isStatic && own ? [{ source: String(name), text: JSON.stringify([own.command, own.args, own.env]) }] : [];
  });
}
