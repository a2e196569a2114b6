/**
 * The part of `npm run bench -- large --window` that runs in VS Code. Prints each time, and the longest block of the
 * extension host.
 */

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import Mocha from 'mocha';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { timed } from '#test/support/sideBySide';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { scriptDialogs } from './scriptedDialogs';
import { searchValues } from './search/replaceInValues';
import { setConnections, untilConnected } from './testConnections';

describe('a large cluster in a window', function () {
  this.timeout(600_000);
  const { endpoint, file, saved } = JSON.parse(process.env.ETCDSCOPE_LARGE ?? '{}');
  const run = vscode.commands.executeCommand;
  const cluster = { connectionId: 'large' };

  before(async () => {
    const declined = async () => undefined;
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items[0],
      save: saved,
      information: declined,
      warning: declined,
    });
    await setConnections([{ id: 'large', name: 'large', endpoints: [endpoint] }]);
    await untilConnected('large');
    // The window is still starting, on the same processors.
    await sleep(10_000);
  });

  const measure = (work: string, action: () => Thenable<unknown>) =>
    it(work, async () => {
      const delay = monitorEventLoopDelay({ resolution: 1 });
      await sleep(2000);
      delay.enable();
      await sleep(5);
      const { milliseconds } = await timed(async () => action());
      await sleep(5);
      delay.disable();
      Mocha.reporters.Base.consoleLog(
        JSON.stringify({ work, milliseconds: Math.round(milliseconds), blocked: Math.round(delay.max / 1e6) }),
      );
    });

  const reports = (name: string, target: object) => {
    measure(`values, ${name}`, () => searchValues(target, 'postgres'));
    measure(`space, ${name}`, () => run(commands.analyzeSpace, target));
    measure(`leftovers, ${name}`, () => run(commands.findLeftovers, target));
    measure(`export, ${name}`, () => run(commands.exportKeys, target));
  };
  reports('cluster', cluster);
  measure('fields', () => searchValues(cluster, 'spec.replicas > 50'));
  measure('upgrade', () => run(commands.checkKubernetesUpgrade, cluster));
  measure('changes', () => run(commands.whatChanged, cluster));
  measure('save', () => run(commands.saveSnapshot, cluster));
  measure('open', () => run(commands.openSnapshot, vscode.Uri.file(file)));
  reports('snapshot', { connectionId: snapshotEntry(file, []).id });
});
