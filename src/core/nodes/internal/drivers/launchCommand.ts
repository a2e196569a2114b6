import { presentItems } from '../../../base/collections';
import { shellWord } from '../../../base/shellQuoting';
import type { NodeStep } from '../../nodeStep';

/** Returns the command that starts a new member of an existing cluster. */
export function launchCommand({ node, initialCluster, quota }: NodeStep<'launch'>): string {
  const { name, dataDirectory, endpoint: clientUrl } = node;
  const peerUrls = node.peerUrl.split(',');
  const certificates = (prefix: string, file: string) => [
    `--${prefix}cert-file=/etc/etcd/${file}.crt`,
    `--${prefix}key-file=/etc/etcd/${file}.key`,
    `--${prefix}trusted-ca-file=/etc/etcd/ca.crt`,
    `--${prefix}client-cert-auth`,
  ];
  const flags = presentItems([
    `--name=${shellWord(name)}`,
    `--data-dir=${shellWord(dataDirectory)}`,
    `--initial-advertise-peer-urls=${shellWord(peerUrls.join(','))}`,
    `--listen-peer-urls=${shellWord(listenUrls(peerUrls))}`,
    `--advertise-client-urls=${shellWord(clientUrl)}`,
    `--listen-client-urls=${shellWord(listenUrls([clientUrl]))}`,
    `--initial-cluster=${shellWord(initialCluster)}`,
    '--initial-cluster-state=existing',
    quota !== undefined && `--quota-backend-bytes=${quota}`,
    ...(peerUrls.some(url => url.startsWith('https:')) ? certificates('peer-', 'peer') : []),
    ...(clientUrl.startsWith('https:') ? certificates('', 'server') : []),
  ]);
  return ['etcd', ...flags].join(' \\\n  ');
}

/**
 * Returns where a member listens, for its advertised URLs. etcd accepts IP addresses only, not host names. Listening on
 * all addresses of a port includes each of them.
 */
function listenUrls(urls: readonly string[]): string {
  const places = urls
    .filter(url => URL.canParse(url))
    .map(url => {
      const { protocol, hostname, port } = new URL(url);
      const isAddress = /^(\[.+\]|[\d.]+)$/.test(hostname);
      return { protocol, host: isAddress ? hostname : '0.0.0.0', port: port || (protocol === 'https:' ? '443' : '80') };
    });
  const everywhere = new Set(places.filter(({ host }) => host === '0.0.0.0').map(({ port }) => port));
  const needed = places.filter(({ host, port }) => host === '0.0.0.0' || !everywhere.has(port));
  return [...new Set(needed.map(({ protocol, host, port }) => `${protocol}//${host}:${port}`))].join(',');
}
