import assert from 'node:assert/strict';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';

/** The part of the password that no quoting would change. */
const word = 'Tr0ub4dor';
const password = ` ${word} 'ä密" $(touch /tmp/ran) \\`;
const question = 'Password for sudo on cp1';
const readKey = 'get /registry/namespaces/default --ssh cp1';

/** Returns a command that prints a text, and does not contain it. */
const print = (text: string) => `echo ${Buffer.from(text).toString('base64')} | base64 -d`;

const withFaillock = `cat >/etc/pam.d/common-auth <<END
auth requisite pam_faillock.so preauth
auth [success=1 default=ignore] pam_unix.so
auth [default=die] pam_faillock.so authfail
auth sufficient pam_faillock.so authsucc
END`;

describe('sudo with a password on a real node', function () {
  this.timeout(600_000);
  let nodes: Nodes;
  before(async function () {
    nodes = await orSkip(this, startNodes());
    await nodes.reset(1);
    await nodes.on('cp1', `${print(`admin:${password}`)} | chpasswd`);
  });
  beforeEach(() =>
    nodes.on(
      'cp1',
      `echo 'admin ALL=(ALL) ALL' >/etc/sudoers.d/admin; ${withFaillock}
      rm -f /home/admin/.bashrc; faillock --user admin --reset; journalctl --cursor-file /root/cursor`,
    ),
  );
  after(() => nodes?.stop());

  /**
   * Runs etcdscope in a pseudo-terminal, and types an answer to each question. Returns the screen, which ends with the
   * exit code.
   */
  async function inTerminal(args: string, ...answers: readonly string[]): Promise<string> {
    const typing = answers.map(
      (answer, index) =>
        `until [ $(grep -c '${question}' /tmp/screen) -gt ${index} ]; do ! grep -q ^exit /tmp/screen || exit 0; sleep 0.1; done
        ${print(`${answer}\r`)}`,
    );
    const screen = await nodes.on(
      'desk',
      `: >/tmp/screen
      { ${[...typing, 'until grep -q ^exit /tmp/screen; do sleep 0.1; done'].join('\n')}; } |
        script -qfc 'NO_COLOR=1 COLUMNS=1000 timeout --foreground 400 etcdscope ${args}; printf "\\nexit $?"' /dev/null >/tmp/screen
      cat /tmp/screen`,
    );
    assert.equal(screen.split(question).length - 1, answers.length, screen);
    return screen.trim();
  }

  /** Checks the wrong passwords in the log of PAM, and the failures that count towards a lock. */
  async function expectFailures(count: number): Promise<void> {
    const log = await nodes.on('cp1', 'journalctl --cursor-file /root/cursor; faillock --user admin');
    assert.equal(log.match(/pam_unix\(sudo:auth\): authentication failure/g)?.length ?? 0, count, log);
    assert.equal(log.match(/ V$/gm)?.length ?? 0, count, log);
  }

  it('connects, diagnoses and repairs with one question each, and leaves the password nowhere', async () => {
    const machines = ['desk', 'cp1'] as const;
    const watch =
      'while :; do cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ | tr "\\0" "\\n" | sort -u; sleep 0.2; done';
    await Promise.all(
      machines.map(node => nodes.on(node, `systemd-run -u watch sh -c '${watch} >/root/processes 2>&1'`)),
    );
    await nodes.on('cp1', "echo 'Defaults log_input, log_output, !compress_io, lecture=always' >>/etc/sudoers.d/admin");

    const screens = [
      await inTerminal('snapshot save /root/backup.db --ssh cp1', password),
      await inTerminal('diagnose --ssh cp1', password),
    ];
    await nodes.on('desk', 'kubectl create namespace later');
    screens.push(await inTerminal('repair --ssh cp1 --from /root/backup.db --yes --confirm cp1', password));
    assert.match(screens.join('\n'), /exit 0.*No fault found.*exit 0.*✓ Repaired.*exit 0$/s);
    assert.doesNotMatch(await nodes.on('desk', 'kubectl get namespaces'), /later/);

    await expectFailures(0);
    assert.ok(!screens.join().includes(word));
    await Promise.all(machines.map(node => nodes.on(node, 'systemctl stop watch')));
    await nodes.on('cp1', 'grep -q "sudo" /root/processes; grep -rq distributions /var/log/sudo-io; [ ! -e /tmp/ran ]');
    for (const node of machines) {
      const places = '/etc /home /root /run /tmp /var/log /var/tmp /var/lib/etcdscope /var/lib/sudo';
      const search = `{ grep -rlF -D skip ${word} ${places}; journalctl -a | grep -F ${word}; } 2>/dev/null || true`;
      assert.equal(await nodes.on(node, search), '');
    }
  });

  it('reads a backup of root, and asks nothing for one of the user', async () => {
    await nodes.on(
      'cp1',
      `mkdir -m 700 /root/backups; etcdscope snapshot save /root/backups/a.db
      install -d -o admin /home/admin/backups; install -o admin /root/backups/a.db /home/admin/backups`,
    );
    assert.match(await inTerminal('snapshot check cp1:/root/backups', password), /a\.db/);
    assert.match(await inTerminal('snapshot check cp1:/root/backups', ''), /no permission.*was not entered/s);
    assert.match(await inTerminal('snapshot check cp1:~/backups'), /a\.db/);
    assert.match(await inTerminal('snapshot check cp1:/tmp/typo'), /does not exist/);
  });

  it('asks in the terminal if the error output is redirected', async () => {
    assert.match(await inTerminal(`${readKey} 2>/tmp/errors`, password), /kind: Namespace.*exit 0$/s);
  });

  it('tries a wrong password once, asks once more, and then continues without root', async () => {
    assert.match(await inTerminal('diagnose --ssh cp1', 'wrong', ''), /Only root can read most.*was not entered/s);
    await expectFailures(1);
    assert.match(await inTerminal(readKey, 'wrong', password), /did not accept.*kind: Namespace.*exit 0$/s);
    await nodes.on('cp1', 'journalctl --cursor-file /root/cursor');
    assert.match(await inTerminal('repair --ssh cp1', 'wrong', 'worse'), /requires root.*can lock your.*exit 2$/s);
    await expectFailures(2);
  });

  it('tries nothing without an answer, or without a terminal', async () => {
    assert.match(await inTerminal(readKey, '\x03'), /exit 130$/);
    assert.match(await inTerminal(readKey, 'x'.repeat(2000)), /too long.*exit 2$/s);
    assert.match(await inTerminal(`${readKey} </dev/null`), /Run etcdscope in a terminal.*exit 2$/s);
    await expectFailures(0);
  });

  it('asks nothing if sudo requires no password, whatever a login script prints', async () => {
    await nodes.on(
      'cp1',
      `echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
      echo 'printf "a password is required\\n[sudo] password for admin: " | tee /dev/fd/2' >/home/admin/.bashrc`,
    );
    assert.match(await inTerminal('diagnose --ssh cp1'), /No fault found.*exit 0$/s);
    await nodes.on('cp1', `echo 'admin ALL=(ALL) NOPASSWD: /usr/bin/head' >/etc/sudoers.d/admin`);
    assert.match(await inTerminal(readKey), /exit 0$/);
  });

  it('names what else keeps sudo from working', async () => {
    await nodes.on('cp1', "echo 'Defaults requiretty' >>/etc/sudoers.d/admin");
    assert.match(await inTerminal(readKey), /Turn off requiretty/);
    await nodes.on('cp1', ': >/etc/sudoers.d/admin');
    assert.match(await inTerminal(readKey), /does not let your user/);
    await nodes.on('cp1', "echo 'admin ALL=(ALL) /usr/bin/ls' >/etc/sudoers.d/admin");
    assert.match(await inTerminal(readKey, password), /does not let your user/);
    await nodes.on('cp1', 'mv /usr/bin/sudo /root');
    assert.match(await inTerminal(readKey).finally(() => nodes.on('cp1', 'mv /root/sudo /usr/bin')), /not installed/);
  });

  it('does not answer the questions that renew an expired password', async () => {
    // sshd would refuse an expired password before sudo does.
    await nodes.on('cp1', "sed -i '/common-account/d' /etc/pam.d/sshd");
    await nodes.on('cp1', "sed -i '1a account required pam_permit.so' /etc/pam.d/sshd; chage -d 0 admin");
    assert.match(await inTerminal(readKey, password), /has expired.*exit 2$/s);
  });
});
