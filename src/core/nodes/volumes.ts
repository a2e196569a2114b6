/** Finds the volume that should hold a data directory, and is not mounted. The probe and the steps share this. */

/**
 * `find_unmounted FOLDER` prints the first mount point above the data in FOLDER that /etc/fstab or a mount unit names,
 * and that is not mounted (fstab(5), systemd.mount(5)). A volume that is not mounted at boot counts only if FOLDER has
 * no write-ahead log, because it is otherwise probably no longer in use.
 */
export const defineFindUnmounted = `find_unmounted() { { awk '$1 !~ /^#/ { print $2, $4 }' /etc/fstab
  find -L /etc/systemd/system -maxdepth 2 -name '*.mount' -exec awk -F= '$1 == "Where" { print $2, (FILENAME ~ /[.](wants|requires)/ ? "auto" : "noauto") }' {} +
  } 2>/dev/null | while read -r point mode; do for folder in "$1" "$(readlink -f "$1" || readlink "$1")"; do
    case "$folder/member/wal/" in "\${point%/}"/*) ;; *) continue ;; esac
    case "$point,$mode," in /,* | ,*) continue ;; *,noauto,*) [ ! -e "$1/member/wal" ] || continue ;; esac
    grep -qF " $(readlink -f "$point" || echo "\${point%/}") " /proc/mounts; [ $? != 1 ] || echo "\${point%/}"
  done; done | head -n 1; }`;
