import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { singleQuoted } from '#core/base/shellQuoting';
import { assumeSetup, distributionOf } from '#core/nodes/distributions';
import { writeScript, writeStepCommands } from '#core/nodes/nodeScript';
import { type NodeSetup, setupPlaceholders, systems } from '#core/nodes/nodeSetup';
import { type NodeStep, stepsOn } from '#core/nodes/nodeStep';
import { chooseRevision } from '#core/nodes/planRestore';
import { requireCondition, waitUntil } from '#core/nodes/scriptGuards';
import { printSteps } from '#report/printSteps';
import { skip } from '#test/support/skip';

/** As when a person pastes: interactive, and without `-e`. */
const shells = { sh: [], bash: ['--norc', '--noediting', '-i'], zsh: ['-f', '-i', '+Z'] };

function allSteps(system: NodeSetup['system'], text = 'a'): readonly NodeStep[] {
  const setup = (name: string) =>
    assumeSetup(system, { name, peerUrl: `https://${name}:2380`, dataDirectory: `/${text}`, unit: text });
  const nodes = [setup(text), setup('b')] as const;
  const [node] = nodes;
  const needs = { bytes: 1, release: '3.6', keyNames: [text] };
  const through = [text, 'b'];
  return [
    ...Object.values(
      distributionOf(node).planRestore({ nodes, apiServers: nodes, file: text, needs, bump: 1n, minRevision: 1n }),
    ).flat(),
    ...distributionOf(node).planRejoin({ node, membership: 'listed', isServing: false, through, others: nodes }),
    ...stepsOn(node, 'restart', 'keepCertificates', 'grantData', 'alignFlags', 'renewCertificates', 'saveSnapshot'),
    { kind: 'issueCertificate', node, role: 'peer' },
    { kind: 'changeAddress', node, from: '10.0.0.1' },
    { kind: 'updateMember', node, through },
    { kind: 'freeSpace', node, through, id: 'a1' },
    { kind: 'parkCopy', node, fileName: text },
    { kind: 'requireAddress', node },
    { kind: 'mountVolume', node, mountPoint: `/${text}` },
    { kind: 'copyData', node, file: text, isOnNode: false },
  ];
}

for (const [shell, args] of Object.entries(shells)) {
  describe(`a block that is pasted into ${shell}`, () => {
    const node = assumeSetup('kubeadm', { name: 'a' });
    before(function () {
      if (process.platform !== 'linux' || !existsSync(`/bin/${shell}`)) {
        skip(this, `this machine has no ${shell} for Linux`);
      }
    });

    /** Returns the output and the errors. Without a PATH, each program that it tries to run is an error. */
    function paste(blocks: readonly string[], path = '/nowhere'): string {
      const input = `PS1= PS2= PATH=${singleQuoted(path)}; ${shell === 'zsh' ? 'unsetopt prompt_cr prompt_sp;' : ''} exec 2>&1\n${blocks.join('\n')}\nexec 2>&-\n`;
      return spawnSync('setsid', ['-w', shell, ...args], {
        input,
        encoding: 'utf8',
        env: { PATH: process.env.PATH, HISTFILE: '/dev/null' },
      }).stdout;
    }

    it('runs nothing after a command that fails, whichever it is', () => {
      for (const system of [...systems, 'other'] as const) {
        const commands = new Set(allSteps(system).flatMap(step => writeStepCommands(step, 'run') ?? []));
        assert.equal(
          paste(
            [...commands].map(command =>
              writeScript(node, 'run', ['false', command.replaceAll('"$@"', 'unit'), 'echo later']),
            ),
          ),
          '',
          system,
        );
      }
    }).timeout(60_000);

    it('ends at a check or a wait that fails, and leaves the shell as it was', () => {
      const block = (command: string) => writeScript(node, 'run', ['echo "$run"', command, 'echo later']);
      const blocks = [
        requireCondition('false', 'wrong'),
        waitUntil(0, 'false', 'late'),
        waitUntil(9, 'true', 'late'),
      ].map(block);
      assert.equal(paste([...blocks, 'echo "[$run]"'], process.env.PATH), 'run\nwrong\nrun\nlate\nrun\nlater\n[]\n');
    });

    it('runs only after its blanks are filled in', () => {
      const block = writeScript(node, 'run', [`echo ${setupPlaceholders.address}`]);
      assert.equal(
        paste([block, block.replaceAll(setupPlaceholders.address, '10.0.0.2')]),
        'Replace NEW_ADDRESS everywhere first.\n10.0.0.2\n',
      );
    });

    it('takes names and paths as text', () => {
      for (const quote of ['', '"', "'"]) {
        const own = assumeSetup('other', { name: `m${quote}1`, dataDirectory: `/${quote}$(marker)` });
        assert.doesNotMatch(paste(printSteps(stepsOn(own, 'stop', 'setAside'), 'run')), /marker|quote|unmatched/);
      }
    });
  });
}

describe('the steps of a restore', () => {
  it('quote what comes from a cluster', () => {
    for (const system of systems) {
      for (const command of allSteps(system, 'a$(marker)').flatMap(step => writeStepCommands(step, 'run') ?? [])) {
        assert.doesNotMatch(command.replaceAll(/'[^']*'/g, ''), /\$\(marker/);
      }
    }
  });

  it('have commands for all that a distribution plans for a restore', () => {
    for (const system of systems) {
      const nodes = [assumeSetup(system, { name: 'a' }), assumeSetup(system, { name: 'b' })] as const;
      const needs = { bytes: 1, release: '3.6', keyNames: [] };
      const restore = { nodes, apiServers: nodes, file: 'a', needs, bump: 1n, minRevision: 1n };
      const steps = Object.values(distributionOf({ system }).planRestore(restore)).flat();
      const withoutCommands = steps.filter(step => !writeStepCommands(step)).map(({ kind }) => kind);
      assert.deepEqual(withoutCommands, [], system);
    }
  });

  it('start at a revision above that of any earlier restore, also from an older snapshot', () => {
    const now = Date.UTC(2027, 0, 1);
    const first = chooseRevision(5_000_000n, now);
    const tenMinutes = 600_000;
    const writes = 1_000_000n;
    assert.ok(first > 1_005_000_000n);
    for (const known of [1n, 5_000_000n, first + writes, first * 2n]) {
      const second = chooseRevision(known, now + tenMinutes);
      assert.ok(second > first + writes && second > known);
    }
    assert.equal(chooseRevision(7n, 0), 1_000_000_007n);
  });
});
