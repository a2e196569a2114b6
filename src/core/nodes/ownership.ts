/**
 * Functions of the shell that keep other users from steering root. Root neither runs a program of theirs, nor works by
 * path in a folder of theirs, where a link can appear at any moment.
 */

/**
 * `find_owner PATH…` prints the first other user who can change a path or a folder above it, and `-` if several can or
 * if that is unknown. It prints nothing if only root or the caller can. All folders above that user's are safe, so the
 * answer has no race. The group root counts as others: the rights of an ACL appear as those of the group (acl(5)), and
 * containers often have that group.
 */
export const defineFindOwner = `find_owner() { namei -l -- "$@" 2>/dev/null | awk -v me="$(id -un)" '$1 !~ /^[-dl][-rwxsStT]+$/ { next } { seen = 1 }
  $2 != "root" && $2 != me { print $2; exit }
  $1 ~ /^[-d].......w[^t]/ || ($1 ~ /^[-d]....w...[^t]/ && (me == "root" || $3 != me)) { print "-"; exit }
  END { if (!seen) print "-" }'; }`;

/** `is_trusted PROGRAM` succeeds if the program is installed, and no other user can replace it. */
export const defineIsTrusted =
  'is_trusted() { found=$(command -v "$1") && [ -x "$found" ] && [ -z "$(find_owner "$found")" ]; }';

/**
 * `as_owner COMMAND…` runs a command with the rights of whoever controls the data directory. That user can trace the
 * process, so it gets no variable, no terminal, and not the lock of the node.
 */
export const defineAsOwner = `as_owner() { owner=$(find_owner "$data"); [ -n "$owner" ] || { "$@"; return; }
  group=$(id -g -- "$owner" 2>/dev/null || echo 65534)
  output=$(env -i PATH=/usr/bin:/bin setsid -w setpriv --reuid="$owner" --regid="$group" --clear-groups "$@" 2>&1 </dev/null 9>&-) || fail "$output"; }`;
