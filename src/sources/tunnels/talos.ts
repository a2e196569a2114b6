/** Talos has no ssh. Its API returns the certificates of etcd (siderolabs/talos, pkg/machinery/resources/secrets). */
import { checkedName, type Invocation, jsonOf, type ProgramTools, programError, textOrEmpty } from './programs';
import { memberHostGrammar } from './ssh';

const reasons: Invocation['reasons'] = [
  [/PermissionDenied|not authorized/, 'forbidden'],
  [/failed to (determine endpoints|resolve configuration context)|talos config file is empty/, 'noContext'],
  [/authentication handshake failed|Unauthenticated/, 'signIn'],
  [/Unavailable|connection refused|i\/o timeout/, 'unreachable'],
];

/** Returns the CA certificate, the client certificate and its key, from a control plane node of the current talosctl context. */
export async function readFromTalos(
  node: string,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const destination = { program: 'talosctl', target: checkedName('talosctl', node, memberHostGrammar) } as const;
  const get = (type: string) =>
    jsonOf({ ...destination, reasons, args: () => ['get', `--nodes=${node}`, '--output=json', type] }, tools, signal);
  // This resource also contains the private key of the CA, which is discarded.
  const ca = textOrEmpty(await get('etcdrootsecrets'), 'spec', 'etcdCA', 'crt');
  const secrets = await get('etcdsecrets');
  const contents = [ca, ...['crt', 'key'].map(part => textOrEmpty(secrets, 'spec', 'etcdAdmin', part))];
  if (contents.includes('')) {
    throw programError(destination, 'notFound', 'etcdsecrets');
  }
  return contents.map(content => Buffer.from(content, 'base64').toString());
}
