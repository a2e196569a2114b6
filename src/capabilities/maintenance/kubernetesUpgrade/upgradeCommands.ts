import { objectCommands } from '../../../core/kubernetes/kubectlCommands';
import { rewriteCommands } from '../../../report/rewriteCommands';
import type { Removed } from './upgradeConcerns';

/** Returns 36 for `1.36`, and 0 for an unknown release. */
export function minorOf(release: string): number {
  return Number(release.split('.')[1] ?? 0);
}

/** The first release with StorageVersionMigration in its stable form (Kubernetes' changelog of 1.37). */
const firstWithMigration = 37;

/** Returns the commands that make the API server store all objects of a resource again, in the version that it prefers. */
export function migrationCommands(resource: string, current: string | undefined): readonly string[] {
  const rewrite = rewriteCommands(resource);
  if (rewrite.length === 0 || minorOf(current ?? '') < firstWithMigration) {
    return rewrite;
  }
  const [plural = '', ...group] = resource.split('.');
  return [
    [
      "kubectl create -f - <<'EOF'",
      'apiVersion: storagemigration.k8s.io/v1',
      'kind: StorageVersionMigration',
      'metadata:',
      `  generateName: ${plural}-`,
      'spec:',
      '  resource:',
      ...(group.length > 0 ? [`    group: ${group.join('.')}`] : []),
      `    resource: ${plural}`,
      'EOF',
    ].join('\n'),
  ];
}

/**
 * Returns the commands that save the objects of a version and delete them, each by its name: the API server converts all objects of a
 * resource to any version that it serves, so that `--all` would delete those of other versions, too. None if a name or the group does not
 * fit, because the key may have been written by anybody.
 */
export function deleteCommands({ resource, apiVersion, keys, count }: Removed): readonly string[] {
  const [plural = '', ...rest] = resource.split('.');
  const [group = '', version = ''] = apiVersion.split('/');
  const type = `${plural}.${version}.${group}`;
  const deletion = objectCommands({ keys, count }, 'delete', () => type);
  return deletion !== undefined && group === rest.join('.') && /^v\d+(alpha\d+|beta\d+)?$/.test(version)
    ? [`kubectl get ${type} --all-namespaces -o yaml > ${plural}-${version}.yaml`, deletion]
    : [];
}
