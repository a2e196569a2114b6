/**
 * Makes the table of the Kubernetes releases in which API versions end.
 *
 * The release that no longer serves a kind comes from its `APILifecycleRemoved`, by which the API server itself
 * decides. The release that can no longer read its objects is the first one without the Go type.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Rows that the sources do not yield, and that no release can change any more.
 *
 * The first is from https://kubernetes.io/docs/reference/using-api/deprecation-guide/#v1-22. CustomResourceDefinitions
 * are omitted: API servers still store them as v1beta1, although they no longer serve that version. The others are the
 * kinds that were gone in 1.32, from the branches of k8s.io/api since 1.8. The early ones are not Go modules.
 */
const finalRows = [
  'apiregistration.k8s.io/v1beta1 22 - apiregistration.k8s.io/v1 APIService',
  'admissionregistration.k8s.io/v1alpha1 14 14 - InitializerConfiguration',
  'admissionregistration.k8s.io/v1alpha1 9 9 - ExternalAdmissionHookConfiguration',
  'auditregistration.k8s.io/v1alpha1 19 19 - AuditSink',
  'batch/v1beta1 25 27 - JobTemplate',
  'batch/v2alpha1 21 21 batch/v1beta1 CronJob,JobTemplate',
  'coordination.k8s.io/v1alpha1 32 32 - LeaseCandidate',
  'discovery.k8s.io/v1alpha1 21 21 discovery.k8s.io/v1beta1 EndpointSlice',
  'extensions/v1beta1 16 27 policy/v1beta1 PodSecurityPolicy',
  'extensions/v1beta1 18 18 - ReplicationControllerDummy',
  'extensions/v1beta1 9 9 - ThirdPartyResource,ThirdPartyResourceData',
  'flowcontrol.apiserver.k8s.io/v1alpha1 21 29 flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema,PriorityLevelConfiguration',
  'networking.k8s.io/v1alpha1 29 29 - ClusterCIDR',
  'policy/v1beta1 25 29 - PodSecurityPolicy',
  'resource.k8s.io/v1alpha1 27 27 - PodScheduling,ResourceClaim,ResourceClaimTemplate,ResourceClass',
  'resource.k8s.io/v1alpha2 31 31 - PodSchedulingContext,ResourceClaim,ResourceClaimParameters,ResourceClaimTemplate,ResourceClass,ResourceClassParameters,ResourceSlice',
  'resource.k8s.io/v1alpha3 32 32 - PodSchedulingContext',
  'settings.k8s.io/v1alpha1 20 20 - PodPreset',
  'v1 11 11 - NodeConfigSource',
  'v1 22 22 - EphemeralContainers',
];

/**
 * @param {readonly import('./kubernetesSources.mjs').Release[]} releases Newest first, without a gap.
 * @returns {string} Lines of `apiVersion removedIn unknownIn replacement kinds`.
 */
export function makeRemovedVersionsTable(releases) {
  const kindsByMinor = new Map(releases.map(release => [release.minor, readKinds(release)]));
  const newest = releases[0].minor;
  const oldest = releases.at(-1).minor;
  const seen = new Set();
  const kindsByRow = new Map();
  for (const [last, kinds] of kindsByMinor) {
    for (const [name, { removed, replacement }] of kinds) {
      const unknownIn = last < newest ? last + 1 : undefined;
      const removedIn = Math.min(removed ?? Infinity, unknownIn ?? Infinity);
      if (!seen.has(name) && removedIn !== Infinity) {
        const [apiVersion, kind] = name.split(' ');
        const lastServing = Math.max(oldest, Math.min(last, removedIn - 1));
        const successor = replacement ?? findSuccessor(name, kindsByMinor.get(lastServing));
        const row = [apiVersion, removedIn, unknownIn ?? '-', successor ?? '-'].join(' ');
        kindsByRow.set(row, [...(kindsByRow.get(row) ?? []), kind]);
      }
      seen.add(name);
    }
  }
  const rows = [...kindsByRow].map(([row, kinds]) => `${row} ${kinds.sort().join(',')}`);
  return [...rows, ...finalRows].sort().join('\n');
}

/** The kinds that a release registers, as `apiVersion kind`, and what their lifecycle says. */
function readKinds({ api, packages }) {
  const found = new Map();
  for (const { short, folder } of packages.filter(each => each.folder.startsWith(join(api.folder, '/')))) {
    const register = readFileSync(join(folder, 'register.go'), 'utf8');
    const group = /GroupName\s*=\s*"(.*)"/.exec(register)?.[1];
    const version = short.split('.')[1];
    const lifecycleFile = join(folder, 'zz_generated.prerelease-lifecycle.go');
    const lifecycle = existsSync(lifecycleFile) ? readFileSync(lifecycleFile, 'utf8') : '';
    for (const [, kind] of register.matchAll(/^\s*&(\w+)\{\},/gm)) {
      if (!/(List|Options|Status|Review|Result)$/.test(kind)) {
        const method = name =>
          new RegExp(`\\*${kind}\\) APILifecycle${name}\\(.*\\{\\s*return (.*)`).exec(lifecycle)?.[1];
        const replacement = /Group: ?"(.*?)", Version: ?"(.*?)"/.exec(method('Replacement') ?? '');
        found.set(`${group ? `${group}/` : ''}${version} ${kind}`, {
          removed: Number(method('Removed')?.split(', ')[1]) || undefined,
          replacement: replacement ? `${replacement[1] ? `${replacement[1]}/` : ''}${replacement[2]}` : undefined,
        });
      }
    }
  }
  return found;
}

/**
 * The version that took over, if the lifecycle names none: the most stable one that the last release with the old
 * version had, too. Only then could an API server rewrite the objects.
 */
function findSuccessor(name, kinds) {
  const [apiVersion, kind] = name.split(' ');
  const group = apiVersion.slice(0, apiVersion.lastIndexOf('/') + 1);
  const stability = version => {
    if (/alpha/.test(version)) {
      return 0;
    }
    return /beta/.test(version) ? 1 : 2;
  };
  const successors = [...kinds.keys()]
    .filter(other => other !== name && other.startsWith(group) && other.endsWith(` ${kind}`))
    .map(other => other.split(' ')[0])
    .filter(version => version.slice(0, version.lastIndexOf('/') + 1) === group && stability(version) > 0);
  return successors.sort((a, b) => stability(b) - stability(a) || (a < b ? 1 : -1))[0];
}
