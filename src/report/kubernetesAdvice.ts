/** Whether a cluster stores Kubernetes objects. Undefined if its keys could not be read, which does not mean "no". */
export type KubernetesPresence = boolean | undefined;

/**
 * Returns a text, followed by the advice about Kubernetes unless the cluster is known to have none.
 * @param advice Names its condition, as "In Kubernetes, …" does, because it also appears if that is unknown.
 */
export function withKubernetesAdvice(
  hasKubernetes: KubernetesPresence,
  text: string,
  advice: string | undefined,
): string {
  return hasKubernetes === false || advice === undefined ? text : `${text} ${advice}`;
}
