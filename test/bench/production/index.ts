/**
 * Works by mouse, with the pauses of a person, on a cluster that is busy and 80 ms away, and counts what goes wrong. It
 * takes half an hour.
 *
 *   npm run bench -- production [edits] [menu commands]
 */

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { numberAt } from '#core/formats/json';
import { readKey } from '#core/keyspace/readKey';
import { decodeValue } from '#core/values/decodeValue';
import { replaceLine, save, waitForDirty, waitForEditorText } from '#test/e2e/support/editor';
import { dialog, dialogText, pressDialogButton } from '#test/e2e/support/messages';
import { clickRow } from '#test/e2e/support/pointer';
import {
  chooseFromMenu,
  goToDirectory,
  lostRowAlert,
  openRow,
  openViewContainer,
  treeRow,
} from '#test/e2e/support/tree';
import { openWorkbench, screenshot } from '#test/e2e/support/workbench';
import { type Production, startProduction } from '#test/support/production/startProduction';
import { busyDeployment, readField, updateField } from '#test/support/production/workload';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** With the connection and `/registry`, nine levels. */
const openDirectories = ['configmaps/shop/', 'deployments/shop/', 'namespaces/', 'pods/shop/'];
/** Rows that stay. The Pods are below a directory that gains a row every five seconds. */
const rows = [
  'deployments/shop/web',
  'configmaps/shop/app-config',
  'pods/shop/web-df8796845-585nt',
  'pods/shop/web-df8796845-kp68b',
];

const think = () => sleep(2000 + Math.random() * 6000);
const print = (figures: object) => console.log(JSON.stringify(figures));

export async function run([edits = '20', menuCommands = '200']: readonly string[]): Promise<void> {
  const production = await startProduction();
  const connection = {
    id: 'far',
    name: 'far',
    endpoints: [production.endpoint],
    tls: { caFile: production.caFile },
    connectOnStart: true,
  };
  const { page, close } = await openWorkbench({
    extension: repositoryRoot,
    size: { width: 1100, height: 3000 },
    settings: { 'etcdscope.connections': [connection], 'http.proxy': production.proxyUrl },
  });
  try {
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'configmaps').waitFor();
    for (const directory of openDirectories) {
      await goToDirectory(page, `/registry/${directory}`);
      await think();
    }
    await measureFreshness(page, production);
    await edit(page, production, Number(edits));
    await useMenus(page, Number(menuCommands));
  } finally {
    await screenshot(page, 'production');
    await close();
    await production.stop();
  }
}

async function measureFreshness(page: Page, { store, link }: Production): Promise<void> {
  for (const roundTrip of [250, 80]) {
    link.delay(roundTrip / 2);
    const times: number[] = [];
    const time = async (write: Promise<unknown>, shown: Promise<unknown>) => {
      const started = Date.now();
      await Promise.all([write, shown]);
      times.push(Date.now() - started);
    };
    for (const [index, directory] of ['', 'configmaps/', ...openDirectories].entries()) {
      const name = `probe-${roundTrip}-${index}`;
      const key = bytesFromText(`/registry/${directory}${name}`);
      await time(store.put(key, emptyBytes), treeRow(page, name).waitFor());
      await time(store.delete(key), treeRow(page, name).getByText('deleted').waitFor());
    }
    print({ roundTrip, changes: times.length, slowestMilliseconds: Math.max(...times) });
  }
}

async function edit(page: Page, { store }: Production, count: number): Promise<void> {
  const spec = (name: string) => readField(store, busyDeployment, 'spec', name);
  const typeAndSave = async (value: number, foreignField: string) => {
    await replaceLine(page, 'progressDeadlineSeconds: ', `progressDeadlineSeconds: ${value}`);
    await waitForDirty(page, true);
    await updateField(store, busyDeployment, ['spec', foreignField], () => value + 1);
    await think();
    await save(page);
  };
  await openRow(treeRow(page, 'web'));
  await waitForEditorText(page, 'kind: Deployment');
  const { modRevision: startRevision } = (await store.get(bytesFromText(busyDeployment))) ?? assert.fail();
  let saved = 0;
  let lost = 0;
  for (let value = 1000; value < 1000 + count; value++) {
    await typeAndSave(value, 'revisionHistoryLimit');
    if (value === 1000) {
      await think();
      await pressDialogButton(page, 'Save and Allow in This Window');
    }
    await waitForDirty(page, false);
    saved += Number((await spec('progressDeadlineSeconds')) === value);
    lost += Number((await spec('revisionHistoryLimit')) !== value + 1);
    await think();
  }
  await typeAndSave(2000, 'progressDeadlineSeconds');
  const question = await dialogText(page);
  await think();
  await pressDialogButton(page, 'Apply My Changes');
  await waitForDirty(page, false);
  print({ edits: count, saved, lost, revertedStatuses: await countReverts(store, startRevision), question });
}

/** The workload only increases its counter, so a lower one is a status that a save has overwritten. */
async function countReverts(store: EtcdStore, startRevision: bigint): Promise<number> {
  const key = bytesFromText(busyDeployment);
  let reverts = 0;
  let later = Number.POSITIVE_INFINITY;
  for (let state = await store.get(key); state && state.modRevision > startRevision; ) {
    const counter = numberAt(decodeValue(key, state.value).object, 'status', 'collisionCount') ?? 0;
    reverts += Number(counter > later);
    later = counter;
    state = await readKey(store, key, { revision: state.modRevision - 1n });
  }
  return reverts;
}

async function useMenus(page: Page, count: number): Promise<void> {
  const refused: string[] = [];
  const wrong: string[] = [];
  const withoutMenu: string[] = [];
  let missed = 0;
  const alert = lostRowAlert(page);
  for (let done = 0; done < count && missed + withoutMenu.length < count; ) {
    const path = rows[done % rows.length] ?? '';
    await alert.evaluateAll(elements => elements.map(element => element.replaceChildren()));
    const isHit = await clickRow(treeRow(page, path.split('/').at(-1) ?? ''), { button: 'right' }).then(
      () => true,
      () => false,
    );
    if (!isHit) {
      // A new row has moved a different one under the pointer. No command was chosen.
      missed++;
      await page.keyboard.press('Escape');
      continue;
    }
    await think();
    if (!(await page.locator('.monaco-menu').first().isVisible())) {
      withoutMenu.push(path);
      continue;
    }
    await chooseFromMenu(page, 'Delete Key…');
    await alert.or(dialog(page)).first().waitFor();
    if (await dialog(page).isVisible()) {
      if (!(await dialogText(page)).includes(`'/registry/${path}'`)) {
        wrong.push(path);
      }
      await pressDialogButton(page, 'Cancel');
    } else {
      refused.push(path);
    }
    done++;
  }
  print({ menuCommands: count, wrong, refused, missed, withoutMenu });
}
