/** Finds the volume that should hold a data directory, and is not mounted. The probe and the steps share this. */

/**
 * `list_mount_points` prints a line with the mount point and the options for each volume of /etc/fstab and of the mount
 * units (fstab(5), systemd.mount(5)). A unit is mounted at boot if a different unit wants or requires it.
 */
const defineListMountPoints = `list_mount_points() {
  awk '$1 !~ /^#/ { print $2, $4 }' /etc/fstab
  find -L /etc/systemd/system -maxdepth 2 -name '*.mount' -exec awk -F= '
    $1 == "Where" {
      mode = "noauto"
      if (FILENAME ~ /[.](wants|requires)/) mode = "auto"
      print $2, mode
    }' {} +
}`;

/** `is_unmounted POINT` fails also if /proc/mounts cannot be read, for which grep exits with 2. */
const defineIsUnmounted = `is_unmounted() {
  resolved=$(readlink -f "$1" || echo "\${1%/}")
  grep -qF " $resolved " /proc/mounts
  [ $? = 1 ]
}`;

/** `holds_data POINT FOLDER` succeeds if the write-ahead log of FOLDER is below POINT. */
const defineHoldsData = `holds_data() {
  case "$2/member/wal/" in
    "\${1%/}"/*) return 0 ;;
    *) return 1 ;;
  esac
}`;

/**
 * `find_unmounted FOLDER` prints the first mount point above the data in FOLDER, or above the target of that link, that
 * is not mounted. It skips the root and empty lines. A volume that is not mounted at boot counts only if FOLDER has no
 * write-ahead log, because it is otherwise probably no longer in use.
 */
export const defineFindUnmounted = `${defineListMountPoints}
${defineIsUnmounted}
${defineHoldsData}
find_unmounted() {
  list_mount_points 2>/dev/null | while read -r point mode; do
    case "$point,$mode," in
      /,* | ,*) continue ;;
      *,noauto,*) if [ -e "$1/member/wal" ]; then continue; fi ;;
    esac
    target=$(readlink -f "$1" || readlink "$1")
    if holds_data "$point" "$1" || holds_data "$point" "$target"; then
      if is_unmounted "$point"; then
        echo "\${point%/}"
      fi
    fi
  done | head -n 1
}`;
