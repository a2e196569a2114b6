/**
 * The POSIX script that probes a node. It only reads. It prints parts, each after a line with `$mark`, a kind and a
 * path. `ETCDSCOPE_ROOT` on the node is the folder that is searched as if it were `/`, for a shell in a container that
 * has the node below `/host`.
 */

import { allDistributions, collectFromDistributions } from '#core/nodes/distributions';
import { nodeLockFile } from '#core/nodes/nodePaths';
import { defineFindOwner, defineIsTrusted } from '#core/nodes/ownership';
import { guardTools } from '#core/nodes/scriptGuards';
import { defineFindUnmounted } from '#core/nodes/volumes';
import { repairJournalFile } from '#core/repair/earlierRepair';
import { settingsFilter } from './settingsFilter';

/** `outline` reads no file and uses no sudo. `profile` has all that a `NodeProfile` requires. */
export type ProbeDepth = 'outline' | 'profile' | 'logs';

/**
 * The lines of one log. Together with the limits in the script, a host sends less than the 32 MB that a program may
 * print.
 */
export const maxLogLines = 10_000;

/** A shell function that is true if a file exists, or may exist in a folder that the user cannot search. */
export const mayExist = `may_exist() {
  path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  [ "$path" = "$1" ] || [ ! -x "$path" ]
}`;

const belowRoot = (paths: readonly string[]) => paths.map(path => `"$root"${path}`).join(' ');
const onThisNode = (path: string) => path.replace('NODE', '"$node"');

const distributionChecks = allDistributions.flatMap(({ id, client }) =>
  client ? `may_exist "$root"${onThisNode(client.certificateFile)} && echo ${id}` : [],
);
const knownCertificates = allDistributions.flatMap(({ client }) =>
  client ? [client.caFile, onThisNode(client.certificateFile)] : [],
);
const services = collectFromDistributions('service');
/** The container runtimes below a kubelet. */
export const runtimeServices = ['containerd', 'crio'] as const;

/** The journal of a restore on nine nodes has about 100 kB. */
const maxJournalBytes = 1_000_000;

/** Any user can start processes, so they must not crowd out the other parts. */
const maxProcesses = 20;

/**
 * `by_user` turns paths of files of processes into their users and folders, root first. The owner of these files can be
 * forged.
 */
const outline = String.raw`
${mayExist}
by_user() { awk '{ sub(/\/[a-z]*$/, ""); file = $0 "/status"; user = 0
  while ((getline line <file) > 0) if (split(line, words) && words[1] == "Uid:") user = words[2]
  close(file); print user, $0 }' | sort -n; }
part() { printf '\n%s %s %s\n' "$mark" "$1" "$2"; }
node=$(uname -n | cut -d. -f1); part hostname; echo "$node"
part distributions
${distributionChecks.join('\n')}
grep -l -e --etcd-servers "$root"/proc/[0-9]*/cmdline 2>/dev/null | by_user | while read -r _ folder; do
  head -c 65536 "$folder/cmdline" | tr '\0\n' '  ' | grep '^[^ ]*kube-apiserver ' | grep -oE -e '--etcd-[a-z]+[= ][^ @]+( |$)' | tr -d '\n' | grep .
done | awk '!seen[$0]++' | head -n ${maxProcesses} | while read -r flags; do part apiServer; printf '%s\n' "$flags"; done
`;

/**
 * The kubelet reads every file of its folder whose name does not begin with a dot (kubernetes,
 * pkg/kubelet/config/file.go).
 */
const files = String.raw`
export LC_ALL=C PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin"
[ "$(id -u)" = 0 ] || part onlyRoot
${defineFindOwner}
${defineIsTrusted}
${defineFindUnmounted}
limit=; command -v timeout >/dev/null && limit='timeout 15'
run() { $limit "$@" 2>/dev/null </dev/null; }
each() { kind=$1; shift; while read -r file; do [ -z "$file" ] || { part "$kind" "${'$'}{file#"$root"}"; "$@" "$file"; }; done; }
filter() { head -c 200000 | awk '${settingsFilter}'; }
settings() { run head -c 200000 -- "$1" | filter; }
settings_of() { printf '%s\n' "$@" | while read -r file; do [ -z "$file" ] || settings "$file"; done; }
regular() { run find -L "$@" -type f ! -name '.*' ! -path '*[[:cntrl:]]*' -size -400 | sort -u | head -n 20; }
with() { while read -r file; do run grep -qE -e "$1" "$file" && printf '%s\n' "$file"; done; }
paths() { printf '%s\n' "$all" | grep -ioE -e "($1)[=: ]+-?/[A-Za-z0-9_./-]+" | sed 's|^[^/]*||' | sort -u | head -n 12; }
rooted() { while read -r path; do printf '%s\n' "$root$path"; done; }

manifests=$(regular ${belowRoot(collectFromDistributions('manifests'))} -maxdepth 1)
printf '%s\n' "$manifests" | each manifestName run stat -L -c %Z
manifests=$(printf '%s\n' "$manifests" | with '--etcd-servers|-client-urls|_CLIENT_URLS|name"?: "?etcd"?,?$')
printf '%s\n' "$manifests" | each manifest settings
parked=$(regular "$root/etc/kubernetes" "$root/root" -maxdepth 2 -name 'etcd*.y*ml*' -user root ! -path '*/kubernetes/manifests/*' | with '^kind: Pod')
parked=$(printf '%s\n' "$parked" | while read -r file; do run stat -c '%Z %n' "$file"; done | sort -n | tail -n 1 | cut -d' ' -f2-)
printf '%s\n' "$parked" | each parkedManifest settings
unit=$(run systemctl cat etcd | filter); part unit /etcd.service; printf '%s\n' "$unit"
all=$(printf '%s\n' "$unit"; settings_of "$manifests")
named=$(paths 'EnvironmentFile|[ "]--config-file' | rooted | while read -r file; do regular "$file" -maxdepth 0; done)
source=settings
[ -n "$named" ] || { source=usualSettings; named=$(regular ${belowRoot(collectFromDistributions('settingsFiles'))} -maxdepth 0); }
named=$(printf '%s\n' "$named" | with 'ETCD_[A-Z]|data-dir|-urls')
printf '%s\n' "$named" | each $source settings
all=$(printf '%s\n' "$all"; settings_of "$named" "$parked")

certificate() { run head -c 50000 -- "$1" | awk '/-----BEGIN/ { on = /^-----BEGIN CERTIFICATE-----\r?$/ } on && /^[A-Za-z0-9+\/= -]*\r?$/; /-----END/ { on = 0 }'; }
{ paths '(cert|trusted[-_]ca|etcd-ca)[-_]?file'; printf '%s\n' ${knownCertificates.join(' ')}; } | sort -u | rooted |
  while read -r file; do may_exist "$file" && printf '%s\n' "$file"; done | each certificate certificate

all=$(printf '%s\n' "$all"; settings_of "$(printf '%s\n' "$manifests" "$parked" | with '-data-dir')" | sed -n 's/^ *path:/data-dir:/p')
{ paths 'data[-_]dir'; printf '%s\n' ${collectFromDistributions('dataDirectory').join(' ')}; } | sort -u | while read -r data; do
  part unmounted "$data"; [ -n "$root" ] || find_unmounted "$data"
  may_exist "$(dirname "$root$data")" || continue
  part databases "$data"
  run find -H "$root$data"* -maxdepth 4 -path '*/snap/db' ! -path '*[[:cntrl:]]*' -exec stat -c '%s %U %n' {} + | head -n 20 |
    while read -r bytes owner file; do printf '%s\n' "$bytes $owner ${'$'}{file#"$root"}"; done
  part ls "$data"; run ls -la "$root$data/" | grep ' member$'; run ls -laR "$root$data/member" | head -n 300
  part written "$data"; run stat -c '%Y %n' "$root$data/member/snap/db" "$root$data"/member/wal/*.wal | tail -n 1000
  part replaced "$data"; run stat -c %Z "$root$data/member"
  part df "$data"; run df -Pk "$root$data"
done

foreign() { while read -r file; do [ -z "$file" ] || [ -z "$(find_owner "$file")" ] || part "$1" "${'$'}{file#"$root"}"; done; }
printf '%s\n' "$manifests" "$parked" "$named" | foreign foreignSettings
run systemctl show etcd -p FragmentPath,DropInPaths --value | grep -o '/[^ ]*' | foreign foreignUnit
echo "$root${repairJournalFile}" | foreign foreignJournal
[ ! -f "$root${repairJournalFile}" ] || { part journal "$(stat -c %Y "$root${repairJournalFile}")"; head -c ${maxJournalBytes} "$root${repairJournalFile}"; }
[ ! -r "$root${nodeLockFile}" ] || flock -n 0 <"$root${nodeLockFile}" || part locked
`;

/**
 * A shell that sees the init process sees all processes. A program of any name can embed etcd, so the ports 2379 and
 * 2380 count too: proc(5) lists them in hexadecimal.
 *
 * Any user and any Pod can start a process with the name etcd. A `process` is in the cgroup of the unit, or belongs to
 * a system account and uses the network of the node; in a Pod, the latter is a `podProcess`. All others are a
 * `guestProcess`, and come last.
 */
const system = String.raw`
proc=$root/proc
grep -qsxE 'systemd|init|kthreadd' "$proc/1/comm" "$proc/2/comm" && part allProcesses
grep -qsE ':094[BC] 0+:0000 0A' "$proc"/1/net/tcp* && part listening
network=$(run readlink "$proc/1/ns/net")
me=$(id -u)
grep -lsxE 'etcd([^a-z].*)?' "$proc"/[0-9]*/comm | by_user | while read -r user folder; do
  rank='3 process'
  while read -r line; do
    case $line in *:/system.slice/etcd.service*) rank='1 process' ;; *kubepods*) rank='2 podProcess' ;; esac
  done 2>/dev/null <"$folder/cgroup"
  [ "$rank" = '1 process' ] || { [ "$user" -lt 1000 -o "$user" = "$me" ] && [ "$(readlink "$folder/ns/net")" = "$network" ]; } || rank='4 guestProcess'
  printf '%s\n' "$rank $folder"
done | sort -s -n -k 1,1 | head -n ${maxProcesses} | while read -r _ kind folder; do
  part "$kind"
  run head -c 65536 "$folder/cmdline" | tr '\0\n' '  ' | filter
  grep -sE '^State:.T' "$folder/status"
done
part lastExit
container=$([ -n "$root" ] || ! is_trusted crictl || run crictl ps --all --quiet --name '^etcd$' --label io.kubernetes.pod.namespace=kube-system --state exited | head -n 1)
[ -z "$container" ] || run crictl inspect -o go-template --template '{{.status.reason}} {{.status.finishedAt}}' "$container"
part services; run systemctl show --property=Id,LoadState,ActiveState ${[...services, ...runtimeServices].join(' ')}
part addresses; [ -n "$root" ] || run ip -o address | awk '{ sub(/\/.*/, "", $4); print $4 }' | head -n 20000
part tools; for tool in etcdctl etcdutl kubeadm kubectl crictl ctr docker openssl; do command -v $tool >/dev/null && echo $tool; done
part missingTools; for tool in ${guardTools.join(' ')}; do command -v $tool >/dev/null || echo $tool; done
part time; date +%s
`;

const journalUnits = services.filter(name => name !== 'kubelet').map(name => `-u ${name}`);

/** etcd logs its variables and arguments, and the kubelet can log a whole container with its variables. */
const logs = String.raw`
secretless() {
  sed -E -e '/-----BEGIN.*PRIVATE KEY-----.*-----END/s/-----BEGIN.*//' -e '/-----BEGIN.*PRIVATE KEY-----/,/-----END|\{"/s/.*//' \
    -e 's/(&Container\{|EnvVar\{|K10[0-9a-f]+::|[Aa]uthorization[^ a-z]|Bearer |user (add|passwd) | -u [^ ]*:).*//' -e 's#://[^/ "]*@([^ ",]*@)?#://#g' \
    -e 's#(parse \\*"(postgres|mysql|nats)[a-z]*://).*[^\\](\\*": (net/url: )?invalid )#\1(hidden)\3#' -e 's#(://\(hidden\).*invalid [a-z]* )(\\*").*( after host| in host name)#\1\2(hidden)\2\3#' \
    -e 's/((PASS|[Pp]assw|SECRET|TOKEN|[Tt]oken|ETCDCTL_USER)[A-Za-z_-]*(=\\?"?|\\?": ?\\?"|: |","variable-value":")|--[a-z-]*(password|token|user)(=| |","))([^"\\]|\\.)*/\1(hidden)/g'
}
last() { tail -n ${maxLogLines} | secretless | tail -c 3000000; }
log() { run tail -n ${maxLogLines} -- "$1" | last; }
about_etcd() { awk '{ print (/etcd|:2379|Err: connection|manifest file|transform key|[ :] ?(F[0-9][0-9][0-9][0-9] |panic: |Error: )|command failed/ ? $0 : "") }'; }
client_log() { run tail -n ${maxLogLines} -- "$1" | about_etcd | last; }
newest() { count=$1; shift; run find "$@" -type f -name '*.log' ! -path '*[[:cntrl:]]*' -exec ls -t {} + | head -n "$count"; }
journal() { run journalctl --no-pager -q -o short-iso "$@"; }

part log /journal
journal -n ${maxLogLines} -u 'etcd[-@]*' ${journalUnits.join(' ')} | last
journal -k --since=-24h | grep 'Killed process.*(etcd)' | tail -n 5
part log /kubelet; journal -n 3000 -u kubelet | about_etcd | grep -E 'kube-system|manifest file|command failed|etcdserver' | tail -n 300 | last
newest 4 "$root/var/log/pods" '(' -path '*/kube-system_etcd-*/etcd/*' -o -path '*/openshift-etcd_*/etcd/*' ')' | each log log
newest 1 "$root/var/log/pods" -path '*/kube-system_*/kube-apiserver/*' | each log client_log
newest 1 "$root/var/log/etcd" "$root/var/log/etcd.log" | each log log
for name in $(is_trusted docker && run docker ps --all --format '{{.Names}}' | grep -E '^[A-Za-z0-9._-]*etcd[0-9]*$' | head -n 2); do
  part log "/docker/$name"; $limit docker logs --timestamps --tail ${maxLogLines} "$name" 2>&1 </dev/null | last
done
`;

/** Without this part, the output is incomplete. */
const end = 'part end\n';

/** Each requires the variables `mark` and `root`. */
export const probeScripts: Readonly<Record<ProbeDepth, string>> = {
  outline: outline + end,
  profile: outline + files + system + end,
  logs: outline + files + system + logs + end,
};
