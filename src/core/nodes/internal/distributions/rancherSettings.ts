/**
 * Functions of the shell that find what the unit of k3s or RKE2 starts with. A check must test the input that the
 * server will use: its arguments outrank its files, which outrank its variables (k3s-io/k3s, pkg/configfilearg).
 *
 * A value can be a token, so it passes only through pipes and the builtins of the shell, never through a command line.
 */
import type { Definition } from '../drivers/driver';
import type { Program } from './distribution';

/**
 * `read_setting NAME [VARIABLE] [LETTER]` prints a setting of the unit, and `in_config NAME` only what its files say.
 * A value in a form that they do not know, such as a YAML block, comes out wrong, so its check fails.
 *
 * `find_token` sets `$token`, and `ask_server USER TOKEN URL` calls the supervisor of a server.
 */
export function defineRancherNames(program: Program, unit: string): readonly Definition[] {
  const prefix = program.toUpperCase();
  const show = (property: string) => `systemctl show ${unit} -p ${property} --value`;
  return [
    [/\$root\b/, `root=\${data%/server/db/etcd}`],
    // The installers fall back on /opt, and sudo can lack /usr/local/bin in its PATH.
    [/\$\{?program\b/, String.raw`program=$(${show('ExecStart')} | sed -n 's/^{ path=\([^ ]*\).*/\1/p')`],
    [
      /\bunquote\b/,
      String.raw`unquote() { sed -E -e 's/^"([^"]*)".*/\1/;t' -e "s/^'([^']*)'.*/\1/;t" -e 's/(^| +)#.*| +$//; s/^(true|false|[0-9]+) *[,}].*/\1/'; }`,
    ],
    [
      /\bin_variables /,
      String.raw`in_variables() { { ${show('Environment')} | tr ' ' '\n'
  ${show('EnvironmentFiles')} | cut -d' ' -f1 | while read -r file; do awk 1 "$file" 2>/dev/null; done; } |
  sed -n "s/^ *${prefix}_$1=//p" | unquote; }`,
    ],
    [
      /\bin_arguments /,
      String.raw`in_arguments() { ${show('ExecStart')} | tr ' ' '\n' | awk -v name="^--?($1|$2)" '
  isNext { print (/^[-;]/ ? "true" : $0) } { isNext = $0 ~ name "$" } sub(name "=", "")'; }`,
    ],
    [
      /\$config\b/,
      `config=$({ in_arguments config c; in_variables CONFIG_FILE; } | tail -n 1 | grep . || echo /etc/rancher/${program}/config.yaml)`,
    ],
    // Rancher writes its files as JSON.
    [
      /\bin_config /,
      String.raw`in_config() { { echo "$config"; find -L "$config.d" -maxdepth 1 -type f -iname '*.yaml' -o -type f -iname '*.yml'; } 2>/dev/null |
  LC_ALL=C sort | while read -r file; do awk '{ sub(/\r$/, "") } !/^ *#/ { gsub(/, *"/, "\n\""); print }' "$file" 2>/dev/null; done |
  LC_ALL=C sed -nE "s/^[^-[:alnum:]]*$1[\"']? *: *//p" | unquote; }`,
    ],
    [
      /\bread_setting /,
      `read_setting() { { in_variables "\${2:-$1}"; in_config "$1"; in_arguments "$1" "\${3:-$1}"; } | tail -n 1; }`,
    ],
    [
      /\bfind_token\b/,
      String.raw`find_token() { source=$(read_setting token-file TOKEN_FILE); token=$(read_setting token TOKEN t)
  [ -z "$source" ] || token=$(awk NF "$source" | tr -d ' \r' | grep .) || fail "The token-file $source is missing or empty."; }`,
    ],
    [
      /\bask_server /,
      `ask_server() { printf 'header = "Authorization: Basic %s"\\n' "$(printf %s "$1:\${2#K10*::*:}" | base64 | tr -d '\\n')" |
  curl -q -fsS -g -m 15 --noproxy '*' --cacert "$root/server/tls/server-ca.crt" -K - "$3"; }`,
    ],
    // This port requires no etcdctl and no API server. With https, it requires the client certificate.
    [
      /\bask_member /,
      String.raw`ask_member() { curl -q -fsS -g -m 15 --noproxy '*' --cacert "$root/server/tls/etcd/server-ca.crt" \
  --cert "$root/server/tls/etcd/client.crt" --key "$root/server/tls/etcd/client.key" \
  "$(sed -n 's/^listen-metrics-urls: *//p' "$data/config" | cut -d, -f1)$1"; }`,
    ],
  ];
}
