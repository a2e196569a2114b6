import assert from 'node:assert/strict';
import { copyCommand } from '#capabilities/logCopy';
import { bytesFromText } from '#core/base/bytes';
import { finalizeCommand } from '#core/kubernetes/kubectlCommands';
import { etcdctlCommand } from '#report/etcdctlCommand';
import { rewriteCommands } from '#report/rewriteCommands';
import { runInPowerShell } from '#test/support/powerShell';
import { printedOnWindows } from '#test/support/windows';

describe('a command that is printed on Windows', () => {
  /** Fails if PowerShell itself would redirect anything. */
  function passedToCmd(print: () => string | undefined): string | undefined {
    const [program, option, command, ...rest] = runInPowerShell(printedOnWindows(print) ?? '').arguments;
    assert.deepEqual([program, option, rest], ['cmd', '/c', []]);
    return command;
  }

  it('copies the log of a member without converting it, and replaces no file', () => {
    assert.equal(
      passedToCmd(() => copyCommand('kubeadm', 'cp1', 'me@[::1]:22')),
      "if exist member.tgz (echo member.tgz already exists.& exit 1) else ssh ssh://me@[::1]:22 sudo tar -C /var/lib/etcd -cz --exclude='*.tmp' member/snap member/wal > member.tgz",
    );
    assert.equal(
      passedToCmd(() => copyCommand('openshift', 'cp1', undefined)),
      'if exist member.tgz (echo member.tgz already exists.& exit 1) else oc debug node/cp1 -- chroot /host tar -C /var/lib/etcd -cz --exclude=*.tmp member/snap member/wal > member.tgz',
    );
  });

  it('passes objects from one kubectl to the next without converting them', () => {
    assert.equal(
      passedToCmd(() => rewriteCommands('secrets')[0]),
      'kubectl get secrets --all-namespaces -o json | kubectl replace -f -',
    );
    assert.match(
      printedOnWindows(() => finalizeCommand(bytesFromText('/registry/namespaces/shop'), 'kubernetes')) ?? '',
      /^cmd \/c "kubectl .* \| jq --arg finalizer kubernetes \.spec\.finalizers=\[`\$finalizer\] \| kubectl .*"$/,
    );
  });

  it('is on one line, however long it is', () => {
    const endpoints = [`https://${'a'.repeat(100)}:2379`];
    assert.deepEqual(runInPowerShell(printedOnWindows(() => etcdctlCommand(['defrag'], { endpoints }))).arguments, [
      'etcdctl',
      `--endpoints=${endpoints}`,
      'defrag',
    ]);
  });
});
