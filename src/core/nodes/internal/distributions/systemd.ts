/**
 * etcd as a unit of systemd. Its settings can be flags, variables or a configuration file, so they are looked up on the
 * node.
 */

import { presentItems } from '../../../base/collections';
import { shellWord } from '../../../base/shellQuoting';
import { createWorkFolder, usualDataDirectory } from '../../nodePaths';
import { type NodeSetup, setupPlaceholders } from '../../nodeSetup';
import { rejoinWithEtcdctl } from '../../planRejoin';
import { restoreEachMember } from '../../planRestore';
import { isSimpleFlag, requireCondition } from '../../scriptGuards';
import { hostOfUrl } from '../../urlParts';
import {
  checkRelease,
  commonDriver,
  etcdctl,
  hasTools,
  linkTools,
  requireStopped,
  waitingSteps,
} from '../drivers/commonDriver';
import { checkKeyNames, controlPlaneSteps, requirePkill } from '../drivers/controlPlaneSteps';
import type { Commands, Driver } from '../drivers/driver';
import type { Distribution } from './distribution';

const show = ({ unit }: NodeSetup, properties: string) => `systemctl show ${shellWord(unit)} -p ${properties} --value`;
const dropIns = ({ unit }: NodeSetup) => shellWord(`/etc/systemd/system/${unit}.service.d`);
const findProgram = (node: NodeSetup) =>
  `program=$(${show(node, 'ExecStart')} | sed -n 's/^{ path=\\([^ ]*\\).*/\\1/p')`;

/**
 * Sets the arguments of the shell to the files of the unit, and `$config` to its `--config-file`, which is among them.
 */
export function findSettings(node: NodeSetup): Commands {
  return [
    `set -- $(${show(node, 'FragmentPath,DropInPaths,EnvironmentFiles')} | grep -o '/[^ ]*' | xargs -r ls -d 2>/dev/null)`,
    requireCondition('[ $# -gt 0 ]', `This machine has no unit ${node.unit}.`),
    String.raw`config=$(sed -nE 's,^[^#]*([- ]-config-file[= ]+|ETCD_CONFIG_FILE=)"?(/[^ "\\]+).*,\2,p' "$@" | tail -n 1)`,
    'set -- "$@" $config',
  ];
}

const variableName = (flag: string) => `ETCD_${flag.replaceAll('-', '_').toUpperCase()}`;

/**
 * Returns an expression for what comes before the value of a setting, in each of its forms. A flag can have one dash.
 */
function settingPattern(flag: string): string {
  return String.raw`^([^#]*([- ]-${flag}[= ]+|\b${variableName(flag)}=)|${flag}: *)[\x22\x27]?`;
}
const valuePattern = String.raw`[^\x22\x27 \\]*`;

/** Returns a command that prints the value of a setting. */
function readSetting(flag: string): string {
  return `sed -nE 's%${settingPattern(flag)}(${valuePattern}).*%\\3%p' "$@"`;
}

/** Changes a setting wherever it is. etcd refuses one that is both a flag and a variable. */
function setFlag(node: NodeSetup, [flag, value]: readonly [string, string | null]): Commands {
  if (value === null) {
    // This also ends the conflict of a flag with its variable, which then remains.
    return [
      `if grep -qE -e '[- ]-${flag}([= ]|$)' "$@"
  then sed -i --follow-symlinks -E 's%(--| -)${flag}(=[^ ]*| [^ \\\\-][^ ]*|$| )% %' "$@"
  else sed -i --follow-symlinks -E '/^${flag}:/d; /^(Environment="?)?${variableName(flag)}=[^ ]*$/d' "$@"; fi`,
    ];
  }
  return [
    `if ${readSetting(flag)} | grep -q ''
  then sed -i --follow-symlinks -E 's%(${settingPattern(flag)})${valuePattern}%\\1${value}%' "$@"
  elif [ -n "$config" ]; then printf '\\n%s\\n' '${flag}: ${value}' >>"$config"
  else mkdir -p ${dropIns(node)} &&
  printf '%s\\n' '[Service]' 'Environment=${variableName(flag)}=${value}' >${dropIns(node)}/etcdscope-${flag}.conf; fi`,
  ];
}

/** For root, the name is empty, and `chown :` changes nothing. */
const unitOwner = (node: NodeSetup) => `"$(${show(node, 'User')})":`;

const driver: Driver = {
  ...commonDriver,
  ...controlPlaneSteps,
  ...waitingSteps(node => ({
    identifyStart: show(node, 'InvocationID'),
    printLog: `journalctl -u ${shellWord(node.unit)} -n 200 -o cat`,
    hasGivenUp: `systemctl is-failed -q ${shellWord(node.unit)}`,
  })),
  prepare: ({ node }) =>
    presentItems([
      // Without a setting, the peer URL is at localhost.
      node.peerUrl === setupPlaceholders.peerUrl || hostOfUrl(node.peerUrl) === 'localhost'
        ? undefined
        : requireCondition(
            `${readSetting('initial-advertise-peer-urls')} |\n  grep -qF -e ${shellWord(node.peerUrl)} -e '$' -e %`,
            `The unit ${node.unit} of this machine does not have the peer URL ${node.peerUrl}.`,
          ),
      createWorkFolder,
      `journalctl -u ${shellWord(node.unit)} -n 10000 -o short-iso >>"$work/etcd.log"`,
      '[ -e "$work/settings.tar" ] || { tar -chPf "$work/partial" "$@" && mv "$work/partial" "$work/settings.tar"; }',
    ]),
  provideTools: ({ node }) => [
    findProgram(node),
    ...linkTools(`"\${program%/*}"`),
    requireCondition(
      hasTools,
      'Install etcdctl and etcdutl beside etcd. Only root may be able to change them and their folder.',
    ),
  ],
  checkTools: () => [
    ...commonDriver.checkTools(),
    requirePkill,
    requireCondition(
      'sed --follow-symlinks -n p /dev/null && tar -cPf /dev/null /dev/null',
      'Changing the settings of a unit requires the sed and the tar of GNU.',
    ),
  ],
  checkNode: () => [
    requireCondition(
      `grep -qE "$data/?([^[:alnum:]/._-]|$)" "$@" &&\n  [ -z "$(${readSetting('wal-dir')})" ]`,
      'The unit has a different data directory, or a separate one for the log.',
    ),
    ...commonDriver.checkNode(),
  ],
  checkLauncher: ({ node }) => [
    `[ -d "$data" ] || { as_owner mkdir -p -m 700 "$data" && { [ -n "$owner" ] || chown -h ${unitOwner(node)} "$data"; }; }`,
  ],
  checkSnapshot: step => [
    ...commonDriver.checkSnapshot(step),
    findProgram(step.node),
    // A script, such as that of Kubespray, would start a container.
    `if [ "\${program##*/}" = etcd ] && is_trusted "$program" && head -c 4 "$program" | grep -q ELF\n  then version=$("$program" --version); else version=$(${etcdctl} version); fi`,
    ...checkRelease(step.release, 'echo "$version"'),
    ...checkKeyNames(step.keyNames),
  ],
  stop: ({ node }) => [
    `mkdir -p ${dropIns(node)}`,
    `printf '%s\\n' '[Unit]' AssertPathExists=/stopped/by/etcdscope >${dropIns(node)}/etcdscope-stopped.conf`,
    'sync -f /etc',
    'systemctl daemon-reload',
    `systemctl stop ${shellWord(node.unit)}`,
    requireStopped,
  ],
  start: ({ node }) => [`rm -f ${dropIns(node)}/etcdscope-stopped.conf`, 'sync -f /etc', ...launch(node, 'start')],
  restart: ({ node }) => launch(node, 'restart'),
  // The instances of a template share its files.
  setFlags: ({ node, flags }) =>
    Object.entries(flags).every(isSimpleFlag) && !node.unit.includes('@')
      ? [...Object.entries(flags).flatMap(entry => setFlag(node, entry)), 'sync "$@"']
      : undefined,
  restoreSettings: ({ node }) => [
    `rm -f ${['initial-cluster', 'initial-cluster-state'].map(flag => `${dropIns(node)}/etcdscope-${flag}.conf`).join(' ')}`,
    'tar -xPf "$work/settings.tar" --overwrite --dereference',
  ],
  grantData: ({ node }) => [
    // Nobody can replace the current folder of a process, and this chown follows no link in it.
    'cd -P "$data"',
    requireCondition('[ "$(pwd -P)" = "$data" ]', 'The path of the data directory has a link. Use its real path.'),
    // A log can name any folder.
    requireCondition('[ -d member/snap ] || [ -z "$(ls -A)" ]', 'This is not a data directory.'),
    `chown -hRP ${unitOwner(node)} .`,
    'as_owner chmod -R u+rwX "$data"',
  ],
  showState: ({ node: { unit } }) => [
    `systemctl status ${shellWord(unit)}`,
    `journalctl --unit ${shellWord(unit)} --since=-15min --no-pager | tail -n 50`,
  ],
};

/** A unit of the type notify would wait for a quorum, and one that has failed too often refuses to start. */
function launch({ unit }: NodeSetup, verb: 'start' | 'restart'): Commands {
  return [
    'systemctl daemon-reload',
    `systemctl reset-failed ${shellWord(unit)} 2>/dev/null || true`,
    `systemctl ${verb} --no-block ${shellWord(unit)}`,
  ];
}

export const systemd: Distribution = {
  label: 'systemd',
  dataDirectory: usualDataDirectory,
  service: 'etcd',
  settingsFiles: ['/etc/default/etcd', '/etc/etcd/etcd*.conf', '/etc/etcd/etcd*.env', '/etc/etcd/etcd*.y*ml'],
  isRecognized: ({ hasUnit }) => hasUnit,
  words: /etcd[\w@-]{0,60}\.service\b|^Failed to start [Ee]tcd/m,
  writeLogCommand: ({ unit }) => `journalctl -u ${shellWord(unit)} -n 10000 -o short-iso`,
  driver,
  planRestore: restoreEachMember,
  planRejoin: rejoinWithEtcdctl,
  execution: {
    isInUsualPlace: () => true,
    findStopMark: ({ unit }) => {
      const path = `/etc/systemd/system/${unit}.service.d/etcdscope-stopped.conf`;
      return {
        path,
        startCommand: `rm ${shellWord(path)} && systemctl daemon-reload && systemctl start --no-block ${shellWord(unit)}`,
      };
    },
    writeJoinCommand: ({ name, peerUrl }) =>
      `etcdscope member add ${shellWord(name || 'NAME')} --peer-urls ${shellWord(peerUrl)}`,
  },
  trial: 'inTests',
  hasShell: true,
  startedBy: 'unit',
  isPlainEtcd: true,
  managesMembers: false,
  certificates: 'byHand',
  raisesRevision: true,
  storesEncryptionKeys: false,
};
