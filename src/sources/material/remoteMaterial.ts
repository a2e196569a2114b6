/** Fetches logs and settings from other machines, with commands that only read. Private keys never leave a machine. */

import { randomBytes } from 'node:crypto';
import { throwUnless } from '../../core/base/errors';
import { noProcessLine } from '../../core/diagnosis/files/pastedOutput';
import { probePort } from '../../core/diagnosis/probePort';
import type { MaterialFile } from '../../core/diagnosis/readMaterial';
import { getObjects, listEtcdPods, readPodLog, type Scope } from '../tunnels/kubectl';
import { onlyOf, type ProgramTools, programError } from '../tunnels/programs';
import { runOnHost } from '../tunnels/ssh';

type Fetched = { readonly name: string; readonly text: string } | MaterialFile;

/** The lines of one log. Together with the limits in the script, a host sends less than the 32 MB that a program may print. */
const maxLines = 10_000;
const maxPods = 9;

/**
 * Prints each file after a line with `$mark` and its name. `ETCDSCOPE_ROOT` on the host is the folder that is searched as if it were `/`, for a
 * shell in a container that has the node below `/host`.
 *
 * A shell that sees the init process sees all processes. A program of any name can embed etcd, so the ports 2379 and 2380 count too: proc(5)
 * lists them in hexadecimal.
 */
const script = String.raw`
root=$ETCDSCOPE_ROOT; as=
[ "$(id -u)" = 0 ] || { sudo -n true && as='sudo -n'; } 2>/dev/null
part() { printf '\n%s %s\n' "$mark" "$1"; }
run() { $as "$@" 2>/dev/null </dev/null; }
keyless() { sed -e '/^[[:space:]]*-----BEGIN.*PRIVATE KEY/,/-----END/s/.*//' -e '/PRIVATE KEY-----/s/.*//'; }
last() { tail -n ${maxLines} | keyless | tail -c 3000000; }
each() { while read -r file; do part "$(printf %s "$file" | cut -c "$((${'$'}{#root} + 2))-")"; "$@" "$file"; done; }
log() { run tail -n ${maxLines} -- "$1" | last; }
hide() { head -c 200000 | sed -e '/[Pp][Aa][Ss][Ss][Ww]/s/.*//' -e '/PRIVATE KEY/,/END/s/.*//'; }
settings() { run cat -- "$1" | hide; }
certificate() { run sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$1" | keyless | head -c 50000; }
newest() { count=$1; shift; run find "$@" -type f -name '*.log' ! -path '*[[:cntrl:]]*' -exec ls -t {} + | head -n "$count"; }

part journal
run journalctl --no-pager -q -o short-iso -n ${maxLines} -u etcd -u 'etcd[-@]*' -u k3s -u k0scontroller -u snap.microk8s.daemon-etcd | last
run journalctl --no-pager -q -o short-iso -k --since=-24h | grep 'Killed process.*(etcd)' | tail -n 5
newest 4 "$root/var/log/pods" -path '*_etcd-*/etcd/*' | each log
newest 1 "$root/var/log/pods" -path '*/kube-apiserver/*' | each log
newest 1 "$root/var/log/etcd" "$root/var/log/etcd.log" | each log
for name in $(run docker ps --all --format '{{.Names}}' | grep -E '^[A-Za-z0-9._-]*etcd[0-9]*$' | head -n 2); do
  part "docker/$name"; $as docker logs --timestamps --tail ${maxLines} "$name" 2>&1 </dev/null | last
done

unit=$(run systemctl cat etcd | hide); part etcd.service; printf '%s\n' "$unit"
files=$(run find "$root/etc/kubernetes/manifests/etcd.yaml" "$root/etc/default/etcd" "$root/etc/etcd.env" "$root/etc/etcd" \
  "$root/var/lib/rancher/k3s/server/db/etcd/config" "$root/var/lib/rancher/rke2/server/db/etcd/config" -maxdepth 1 -type f \
  \( -name 'etcd*' -o -name config \) ! -name '*.bak' ! -name '*.key' ! -name '*.pem' ! -name '*.crt' ! -name '*.db' ! -name '*[[:cntrl:]]*' | head -n 8)
printf '%s\n' "$files" | grep . | each settings
all=$(printf '%s\n' "$unit"; printf '%s\n' "$files" | while read -r file; do settings "$file"; done)
paths() { printf '%s\n' "$all" | grep -v '^ *#' | grep -ioE "($1)[=: ]+[\"']?/[A-Za-z0-9_./-]+" | sed 's|^[^/]*||' | sort -u | head -n 8; }
{ paths '(cert|ca)[-_]file'; echo /etc/kubernetes/pki/apiserver-etcd-client.crt; } | sed "s|^|$root|" | each certificate
data=$root$({ paths 'data[-_]dir'; echo /var/lib/etcd; } | head -n 1)
part ls; run ls -laR "$data" | head -n 300
part df; run df -Pk "$data"
proc=$root/proc; part processes
if grep -qsxE 'systemd|init|kthreadd' "$proc/1/comm" "$proc/2/comm"; then
  grep -qsxE 'etcd([^a-z].*)?|k3s.*' "$proc"/[0-9]*/comm || grep -qsE ':094[BC] 0+:0000 0A' "$proc"/1/net/tcp* || echo '${noProcessLine}'
fi
[ -n "$as" ] || [ "$(id -u)" = 0 ] || part '@onlyRoot'
`;

/** @throws EtcdscopeError as `runOnHost`, and with the reason `nothingFound`. */
export async function* hostMaterial(
  host: string,
  tools: ProgramTools,
  signal: AbortSignal,
): AsyncGenerator<Fetched, void> {
  // A log can contain any fixed text.
  const mark = `@${randomBytes(12).toString('hex')}`;
  const [, ...parts] = (await runOnHost(host, `mark=${mark}${script}`, tools, signal)).split(`\n${mark} `, 100);
  const folder = host.replace(/^.*@/, '');
  const files = parts.map(part => ({
    name: `${folder}/${part.slice(0, part.indexOf('\n'))}`,
    text: part.slice(part.indexOf('\n') + 1),
  }));
  const filled = files.filter(({ text }) => text.trim() !== '');
  yield* filled;
  const lacksSudo = files.at(-1)?.name.endsWith('/@onlyRoot');
  if (lacksSudo || filled.length === 0) {
    throw programError({ program: 'ssh', target: host }, lacksSudo ? 'noSudo' : 'nothingFound');
  }
}

/** Fetches the logs of the current and of the stopped container of each Pod of etcd. @throws EtcdscopeError as `listEtcdPods`. */
export async function* podMaterial(
  scope: Scope,
  tools: ProgramTools,
  signal: AbortSignal,
): AsyncGenerator<Fetched, void> {
  const destination = { program: 'kubectl', target: scope.context } as const;
  const namespaces = await listEtcdPods(scope, tools, signal);
  const [namespace, pods] = onlyOf([...namespaces], [...namespaces.keys()], destination);
  const place = { context: scope.context, namespace };
  for (const pod of pods.slice(0, maxPods)) {
    const [object] = await getObjects(place, 'pods', [pod], tools, signal);
    yield {
      name: `${pod}/pod.json`,
      text: JSON.stringify(
        object,
        (name, value) => (name === 'managedFields' || name === 'annotations' ? undefined : value),
        2,
      ),
    };
    for (const isPrevious of [true, false]) {
      const name = `${pod}/${isPrevious ? 'previous' : 'current'}.log`;
      try {
        yield { name, text: await readPodLog(place, pod, { isPrevious, maxLines }, tools, signal) };
      } catch (error) {
        throwUnless(error, 'connection.tunnelDown', 'connection.tunnelRefused');
        // A container that has never restarted has no previous log.
        yield* isPrevious ? [] : [{ name, kind: 'unread', reason: 'unreadable', error } as const];
      }
    }
  }
}

/** Asks each endpoint, and the port after it, which is the peer port by convention. */
export async function endpointMaterial(
  endpoints: readonly string[],
  signal: AbortSignal,
): Promise<readonly MaterialFile[]> {
  const urls = endpoints.filter(url => /^https?:\/\/.*:\d+$/.test(url) && URL.canParse(url)).slice(0, maxPods);
  const probe = async (name: string, url: string, side: 'client' | 'peer') =>
    ({ name, kind: 'port', answer: await probePort(url, side, signal) }) as const;
  const peerUrlOf = (url: string) => url.replace(/\d+$/, port => String((Number(port) % 65_535) + 1));
  return Promise.all(
    urls.flatMap(url => [probe(url, url, 'client'), probe(`${url} (peer port)`, peerUrlOf(url), 'peer')]),
  );
}
