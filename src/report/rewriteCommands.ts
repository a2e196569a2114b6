import { usesPowerShell, withBinaryPipes } from '#core/base/localShell';
import { internalRecords, isResourceName } from '#core/kubernetes/registryObjects';

/**
 * Returns the commands that read and replace each object, so that the API server stores it again: with its current
 * encryption key and in the API version that it prefers (kubernetes.io, "Encrypting Confidential Data at Rest"). None
 * for names that no API server has: they come from a key that somebody else wrote.
 */
export function rewriteCommands(resource: string | undefined): readonly string[] {
  if (resource === undefined || !isResourceName(resource) || internalRecords.has(resource)) {
    return [];
  }
  // Windows PowerShell would replace all letters that are not ASCII in the objects. If the POSIX form is pasted there,
  // kubectl fails instead, because Windows has no /dev/stdin.
  const input = usesPowerShell() ? '-' : '/dev/stdin';
  return [withBinaryPipes(`kubectl get ${resource} --all-namespaces -o json | kubectl replace -f ${input}`)];
}
