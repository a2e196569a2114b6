import * as l10n from '@vscode/l10n';
import { bytesFromText } from '../../../core/base/bytes';
import { prefixRange } from '../../../core/base/keyValue';
import type { Shape } from '../../../core/base/shape';
import { advisoriesCheckedOn } from '../../../core/health/checks/advisories';
import type { ClusterFacts } from '../../../core/health/healthFacts';
import { findRegistries } from '../../../core/health/kubernetes/findRegistries';
import { collectMembers } from '../../../core/health/members/collectMembers';
import { conditionOf } from '../../../core/health/members/quorum';
import { quotaConcern } from '../../../core/health/spaceConcern';
import type { KeyspaceReader } from '../../../core/keyspace/keyspaceReader';
import { readTogether } from '../../../core/keyspace/limitedReader';
import { decodeValue } from '../../../core/kubernetes/decodeValue';
import { objectAt, objectsAt } from '../../../core/kubernetes/json';
import type { MemberConfiguration, MemberRecords } from '../../../core/operations';
import { checkEtcdUpgrade } from '../../../core/operations/etcdUpgrade/checkEtcdUpgrade';
import { textLanguage } from '../../../report/messageText';
import { dateTimeText } from '../../../report/timeText';
import { jsonText } from '../../../report/writers/dataFormats';
import { argument, type Capability, field, inputOf, required } from '../../capability';
import { type EtcdUpgradeCheck, etcdUpgradeView } from './etcdUpgradeView';

/** A check with everything that it was made from, so that more can be added. */
export interface Check extends EtcdUpgradeCheck {
  readonly facts: ClusterFacts;
  readonly configurations: readonly MemberConfiguration[];
  readonly records: readonly MemberRecords[];
}

/** Such as `3.6`. */
const minorRelease: Shape<string> = (value): value is string => typeof value === 'string' && /^3\.\d{1,2}$/.test(value);

export const etcdUpgradeCapability: Capability<'cluster', { readonly release: string }, Check> = {
  title: l10n.t('Check etcd Upgrade'),
  description: l10n.t('Says whether the members can change to a different minor release, and lists the steps.'),
  needs: 'cluster',
  effect: 'reads',
  input: inputOf({
    release: argument(
      required(field.text(l10n.t('The minor release of etcd to change to, such as 3.6.'), minorRelease)),
    ),
  }),
  run: async ({ configuration, store }, { release }, { signal }) => {
    const facts = await collectMembers(store, { isBrief: true, signal });
    return checkMembers(store, { configuration, facts, to: release });
  },
  formats: [
    {
      ending: 'json',
      description: l10n.t('all facts and the result of each check'),
      write: check => jsonText({ verdict: etcdUpgradeCapability.report(check).verdict, report: check.report }),
    },
  ],
  report: etcdUpgradeView,
};

/** The part of a run after the members were asked, for a front end that needs their answers to offer releases. */
export async function checkMembers(
  reader: KeyspaceReader,
  known: Pick<Known, 'configuration' | 'facts' | 'to'>,
): Promise<Check> {
  // Without a quorum, the keys cannot be read.
  const configurations = conditionOf(known.facts).outage
    ? []
    : await memberPods(reader, (await findRegistries(reader)).found);
  return checked({ ...known, configurations, records: [] });
}

type Known = Pick<Check, 'configuration' | 'facts' | 'configurations' | 'records'> & { readonly to: string };

/** Evaluates what is known, also after the user has added files or databases. */
export function checked({ to, ...known }: Known): Check {
  const { facts, configurations, records } = known;
  return {
    ...known,
    report: checkEtcdUpgrade(facts, { to, configurations, records }),
    time: dateTimeText(Date.now(), textLanguage),
    concern: quotaConcern(facts),
    checkedOn: advisoriesCheckedOn,
  };
}

/** Where kubeadm and OpenShift run etcd. */
const places = ['pods/kube-system/etcd-', 'pods/openshift-etcd/etcd-'];
const maxPods = 20;

/**
 * Returns how the members are started, from the static Pods in which they run: the kubelet copies their manifests to the API server, and
 * so into etcd itself. Empty if etcd does not run in Pods of the cluster that it serves.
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
  const pods = (await readTogether(reader, requests)).flatMap(({ keyValues }) => keyValues);
  return pods.flatMap(({ key, value }) => {
    const { object } = decodeValue(key, value);
    const { name, annotations } = objectAt(object, 'metadata');
    const isStatic = 'kubernetes.io/config.mirror' in objectAt(annotations);
    const own = objectsAt(object, 'spec', 'containers').find(container => container.name === 'etcd');
    return isStatic && own ? [{ source: String(name), text: JSON.stringify([own.command, own.args, own.env]) }] : [];
  });
}
