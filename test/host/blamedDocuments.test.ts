import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { TimelineApi } from '../../src/features/documents/blame/keyTimeline';
import { registerTimeline } from '../../src/features/documents/blame/keyTimeline';
import { commands, settings } from '../../src/host/ids';
import type { Services } from '../../src/host/services';
import { eventually } from '../support/eventually';
import { openEditor, startTestCluster, type TestCluster, untilLens, uriOf, valueText } from './testCluster';

const hostile = '[x](command:workbench.action.quit) <b>https://example.com';
const config = (level: string, manager: string, minute: number) =>
  JSON.stringify({
    apiVersion: 'example.com/v1',
    kind: 'Config',
    metadata: {
      name: 'a',
      managedFields: [{ manager, time: `2020-01-01T00:0${minute}:00Z`, fieldsV1: { 'f:spec': { 'f:level': {} } } }],
    },
    spec: { level },
  });

describe('blame in documents', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  const setBlame = (value: unknown) =>
    vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.blame, value, vscode.ConfigurationTarget.Global);
  const write = async (key: string) => {
    await cluster.put(key, config(hostile, hostile, 0));
    await cluster.put(key, config('debug', 'kubectl-edit', 1));
    return uriOf(key);
  };

  before(async () => {
    cluster = await startTestCluster();
    await setBlame(true);
  });
  after(async () => {
    await setBlame(false);
    await cluster?.stop();
  });

  it('names the last writer, has no links but its own, and restores a field only in the text', async () => {
    const key = '/blame/a)%20b';
    const document = await openEditor(await write(key));
    const lens = await untilLens(document.uri, /^Changed \d+ years ago by kubectl-edit · History$/);
    assert.equal(lens.command, commands.showHistory);

    const { end } = document.lineAt(document.positionAt(document.getText().indexOf('level: debug'))).range;
    let text = '';
    await eventually('the hover of the field', async () => {
      const hovers = await vscode.commands.executeCommand<vscode.Hover[]>(
        'vscode.executeHoverProvider',
        document.uri,
        end,
      );
      const texts = hovers.flatMap(({ contents }) => contents).map(each => (each as vscode.MarkdownString).value);
      text = texts.find(each => each.includes('Restore This Field')) ?? '';
      return text !== '';
    });
    const links = [...text.matchAll(/(?<!\\)\]\(command:([\w.]+)\??([^)]*)\)/g)];
    assert.deepEqual(
      links.map(([, command]) => command),
      [commands.compareField, commands.restoreField],
    );
    assert.doesNotMatch(text, /https:|(?<!\\)<b>/);

    const given = JSON.parse(decodeURIComponent(decodeURIComponent(links[1]?.[2] ?? '')));
    await vscode.commands.executeCommand(commands.restoreField, ...given);
    await eventually('an unsaved change', () => document.isDirty);
    assert.match(document.getText(), /^ {2}level: .\[x\]\(command/m);
    assert.match(valueText(await cluster.get(key)) ?? '', /"debug"/);
  });

  it('provides revisions that can be compared to the Timeline view, since VS Code 1.145', async () => {
    const uri = await write('/blame/timeline');
    const state = { kind: 'connected', reader: cluster.store };
    const services = { connections: { all: [{ configuration: { id: 'writable' }, state }] } } as unknown as Services;
    const registered: Parameters<Required<TimelineApi['workspace']>['registerTimelineProvider']>[3][] = [];
    for (const version of ['1.100.0', '1.144.2', '1.145.0-insider']) {
      registerTimeline(services, new vscode.EventEmitter<undefined>().event, {
        version,
        workspace: {
          registerTimelineProvider: (_id, _label, _scheme, provider) => {
            registered.push(provider);
            return { dispose: () => undefined };
          },
        },
      });
    }
    assert.equal(registered.length, 1);
    const { items = [] } =
      (await registered[0]?.provideTimeline(uri, {}, new vscode.CancellationTokenSource().token)) ?? {};
    assert.deepEqual(
      items.map(({ timestamp, command }) => [new Date(timestamp).toISOString(), command.command]),
      [
        ['2020-01-01T00:01:00.000Z', 'vscode.diff'],
        ['2020-01-01T00:00:00.000Z', 'vscode.open'],
      ],
    );
    assert.match(`${items[0]?.label} ${items[0]?.description}`, /^spec\.level .* → debug kubectl-edit$/);
    const texts = await Promise.all(items.map(({ resourceUri }) => vscode.workspace.fs.readFile(resourceUri)));
    assert.deepEqual(
      texts.map(each => Buffer.from(each).includes('level: debug')),
      [true, false],
    );
  });
});
