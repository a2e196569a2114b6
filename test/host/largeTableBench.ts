/** The part of `npm run bench -- large` that runs in VS Code: the time to the first rows of a table of all Pods. */

import { setTimeout as sleep } from 'node:timers/promises';
import Mocha from 'mocha';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import type { TableFrame } from '#protocol/tableMessages';
import { measureNode } from '#test/bench/large/measureProgram';
import { commandLinePath } from '#test/support/commandLine';
import { median, timed } from '#test/support/sideBySide';
import { visiblePage } from './shownParts';
import { setConnections, untilConnected } from './testConnections';

describe('a large table in a window', function () {
  this.timeout(600_000);
  const { endpoint, rounds } = JSON.parse(process.env.ETCDSCOPE_LARGE ?? '{}');

  async function showFirstRows(): Promise<void> {
    const pods = { connectionId: 'large', prefix: bytesFromText('/registry/pods/') };
    await vscode.commands.executeCommand(commands.openAsTable, pods);
    while (!(visiblePage().lastEvent('frame') as TableFrame | undefined)?.list.rows.length) {
      await sleep(5);
    }
  }

  it('shows its first rows', async () => {
    await setConnections([{ id: 'large', name: 'large', endpoints: [endpoint] }]);
    await untilConnected('large');
    // The window is still starting, on the same processors.
    await sleep(10_000);
    const times: number[] = [];
    const ratios: number[] = [];
    while (times.length < Number(rounds)) {
      const whole = await measureNode(commandLinePath, 'get', 'pods', '-A', `--endpoints=${endpoint}`);
      const { milliseconds } = await timed(showFirstRows);
      times.push(Math.round(milliseconds));
      ratios.push(Number((milliseconds / whole.milliseconds).toPrecision(2)));
      await vscode.commands.executeCommand('workbench.action.closeAllEditors');
      await sleep(2000);
    }
    const figures = { milliseconds: times, ratio: `${median(ratios)} (${ratios.join(', ')})`, aim: { ratio: 0.2 } };
    Mocha.reporters.Base.consoleLog(JSON.stringify({ bench: 'large', work: 'table, first rows', ...figures }));
  });
});
