/** The programs and terms of Kubernetes. etcd has leases, events and the namespace of a gRPC proxy in lower case. */
const kubernetesWords =
  /[Kk]ube|API server|audit.log|apiserver|[Nn]amespace|Secret|ConfigMap|control.plane|\b[Pp]ods?\b|\bHelm\b|\bk3s\b|RKE2|crictl|finalizer|controllers?\b|managed fields|\bEvents\b/;

/** Returns the lines of a text, or the strings of a view, that are about Kubernetes. */
export function findKubernetesWords(shown: unknown): readonly string[] {
  if (typeof shown === 'string') {
    return shown.split('\n').filter(line => kubernetesWords.test(line));
  }
  return typeof shown === 'object' && shown !== null ? Object.values(shown).flatMap(findKubernetesWords) : [];
}
