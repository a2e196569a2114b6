/**
 * Returns the absolute path of an endpoint such as `unix:///var/lib/rancher/k3s/server/kine.sock`; undefined for any
 * other text.
 */
export function socketPathOf(endpoint: string): string | undefined {
  return /^unix:\/\/(\/[\w./:+-]{1,200})$/.exec(endpoint.trim())?.[1];
}
