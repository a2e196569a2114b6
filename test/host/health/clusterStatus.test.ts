import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { EtcdscopeError } from '#core/base/errors';
import { editorStorage } from '#test/support/memoryStorage';
import type { Connection, Connections } from '#vscode/shared/connections/connection';
import { ClusterStatus } from '#vscode/shared/facts/clusterStatus';
import { FactStore } from '#vscode/shared/facts/factStore';
import { Selection } from '#vscode/shared/selection';
import { replaceInWindow } from '../scriptedDialogs';

describe('the status bar', () => {
  it('names the selected cluster, and a different one only if that is in danger', () => {
    const items: vscode.StatusBarItem[] = [];
    const { createStatusBarItem } = vscode.window;
    replaceInWindow({
      createStatusBarItem: (...args: Parameters<typeof createStatusBarItem>) => {
        const item = createStatusBarItem(...args);
        items.push(item);
        return item;
      },
    });
    const connect = (id: string, name: string) => ({
      configuration: { id, name, endpoints: [`http://${name}:2379`] },
      state: { kind: 'connected' } as Connection['state'],
      condition: undefined as Connection['condition'],
    });
    const production = connect('a)b', 'production');
    const app = connect('app', 'app');
    const changes = new vscode.EventEmitter<Connection>();
    const never = () => ({ dispose: () => undefined });
    const connections = {
      all: [production, app],
      find: (id: string) => [production, app].find(({ configuration }) => configuration.id === id),
      onDidChangeList: never,
      onDidReadMembers: never,
      onDidChangeState: never,
      onDidChangeCondition: changes.event,
    } as unknown as Connections;
    const selection = new Selection();
    const facts = new FactStore(connections, editorStorage());
    const status = new ClusterStatus({ connections, selection }, facts);
    const shown = () => [items[0]?.text, (items[0]?.backgroundColor as vscode.ThemeColor | undefined)?.id];
    try {
      selection.isViewVisible = true;
      selection.update('a)b');
      const secrets = {
        source: 'watch',
        revision: 9n,
        registries: ['/registry'],
        count: 25,
        sampled: 25,
        plaintext: 9,
      } as const;
      facts.addSecrets('a)b', { ...secrets, at: Date.now() - 600_000, isLive: false });
      assert.match(shown()[0] ?? '', /plaintext \(10.min.+ago\)$/);
      facts.addSecrets('a)b', { ...secrets, at: Date.now() - 600_000, isLive: true });
      assert.deepEqual(shown(), ['$(error) production: 9 Secrets in plaintext', 'statusBarItem.errorBackground']);

      const check = { ...secrets, source: 'health', at: Date.now(), isLive: false, plaintext: 12 } as const;
      facts.addSecrets('a)b', { ...check, registries: ['/registry', '/east'] });
      facts.addSecrets('a)b', { ...secrets, at: Date.now(), isLive: true, plaintext: 0 });
      assert.match(shown()[0] ?? '', /12 Secrets/, 'A watch that lacks an API server is no all-clear.');

      const sentence = 'Found [a link](command:workbench.action.quit).';
      facts.keep(production.configuration, 'leftovers', { level: 'warning', sentence });
      const tooltip = String((items[0]?.tooltip as vscode.MarkdownString | undefined)?.value);
      assert.match(tooltip, /a.link/);
      assert.deepEqual(
        [...tooltip.matchAll(/(?<!\\)\]\((?<address>[^)]*)\)/g)].map(({ groups }) => groups?.address),
        ['%7B%22connectionId%22%3A%22a%29b%22%7D', '%22all%22'].map(
          args => `command:etcdscope.showOverview?%5B${args}%5D`,
        ),
      );

      selection.update('app');
      assert.deepEqual(shown(), ['$(database) app: not checked', undefined]);
      production.condition = {
        unreachable: [],
        outage: new EtcdscopeError('cluster.noLeader', { isQuorumLost: true }),
      };
      changes.fire(production);
      assert.deepEqual(shown(), ['$(error) app: not checked · production: no quorum', 'statusBarItem.errorBackground']);
      production.state = { kind: 'disconnected' };
      changes.fire(production);
      assert.deepEqual(shown(), ['$(database) app: not checked', undefined]);
      selection.isViewVisible = false;
      selection.update();
      assert.equal(shown()[0], '$(database) app: not checked (not live)');
      assert.equal(items.length, 1);
    } finally {
      status.dispose();
      facts.dispose();
    }
  });
});
