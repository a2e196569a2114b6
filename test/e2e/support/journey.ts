/**
 * Gives each journey a window. The journeys of one folder below `e2e` share theirs, because opening it takes longer
 * than most of them.
 */
import assert from 'node:assert/strict';
import { basename, dirname } from 'node:path';
import type { Page } from 'playwright-core';
import { skip } from '#test/support/skip';
import { UnavailableError } from '#test/support/unavailableError';
import { dialog, notificationTexts } from './messages';
import { isRenewingPictures } from './pictures';
import { quickInput } from './quickInput';
import { treeRows } from './tree';
import { openWorkbench, screenshot, type Workbench, type WorkbenchOptions } from './workbench';

/** Opening a window may install a server and a browser first. */
const openTimeoutMilliseconds = 5 * 60_000;
/** How long the notifications of a failed test are waited for. */
const failedTimeoutMilliseconds = 5000;

/** Pixels. */
const minSideBarWidth = 240;

/** The window that the last journey has left for the next one of its folder. */
let shared: { readonly folder: string; readonly workbench: Workbench } | undefined;
let isClosedAtEnd = false;

/**
 * Provides a window for the journey that a suite describes. Each test continues where the one before it ended, as a
 * person does, so the first failure ends the journey. A picture of that moment stays in test-results, and the failure
 * says what the window showed. Returns a function that gives the window to a test.
 */
export function useWorkbench(options: WorkbenchOptions | (() => WorkbenchOptions) = {}): () => Workbench {
  let workbench: Workbench | undefined;
  let failed: string | undefined;
  let folder = '';
  before(async function () {
    this.timeout(openTimeoutMilliseconds);
    const suite = this.runnable().parent ?? assert.fail();
    folder = dirname(suite.file ?? '');
    closeAtEnd(suite);
    try {
      workbench = await windowFor(folder, typeof options === 'function' ? options() : options);
    } catch (error) {
      if (error instanceof UnavailableError) {
        skip(this, error.message);
      }
      throw error;
    }
  });
  beforeEach(function () {
    if (failed !== undefined) {
      skip(this, `the journey ended with '${failed}'`);
    }
  });
  afterEach(async function () {
    if (workbench && this.currentTest?.state === 'failed') {
      failed = this.currentTest.title;
      await describeWindow(workbench.page, this.currentTest.fullTitle(), this.currentTest.err ?? {});
    }
  });
  after(async () => {
    const flaws = workbench?.flaws.splice(0) ?? [];
    const canShare = failed === undefined && basename(folder) !== 'e2e' && !isRenewingPictures;
    if (workbench && canShare && !(await hasNarrowSideBar(workbench.page))) {
      shared = { folder, workbench };
    } else {
      await workbench?.close();
    }
    assert.ok(flaws.length === 0, flaws.join('\n'));
  });
  return () => workbench ?? assert.fail('The window is open only while a test runs.');
}

/** The sidebar stays narrow after a journey has made the window small. The buttons of a row then cover its name. */
async function hasNarrowSideBar(page: Page): Promise<boolean> {
  const box = await page.locator('.part.sidebar').boundingBox();
  return box !== null && box.width < minSideBarWidth;
}

async function windowFor(folder: string, options: WorkbenchOptions): Promise<Workbench> {
  if (shared?.folder !== folder) {
    await closeShared();
    return await openWorkbench(options);
  }
  const { workbench } = shared;
  shared = undefined;
  try {
    await workbench.reset(options);
    return workbench;
  } catch (error) {
    await describeWindow(workbench.page, `reset in ${basename(folder)}`, error as Error).finally(workbench.close);
    throw error;
  }
}

async function closeShared(): Promise<void> {
  const workbench = shared?.workbench;
  shared = undefined;
  await workbench?.close();
}

function closeAtEnd(suite: Mocha.Suite): void {
  if (suite.parent) {
    closeAtEnd(suite.parent);
  } else if (!isClosedAtEnd) {
    isClosedAtEnd = true;
    suite.afterAll(closeShared);
  }
}

/**
 * Keeps a picture of the window, and adds what it shows to an error: a log is often all that remains of a run on
 * another machine.
 */
async function describeWindow(page: Page, title: string, error: object): Promise<void> {
  // A dialog that is open blocks the button of the notifications.
  page.setDefaultTimeout(failedTimeoutMilliseconds);
  await screenshot(page, `failed ${title}`);
  const parts = {
    dialog: dialog(page),
    input: quickInput(page),
    menu: page.locator('.monaco-menu'),
    tabs: page.locator('.tabs-container .tab'),
    sidebar: treeRows(page),
  };
  const lines: string[] = [];
  for (const [name, part] of Object.entries(parts)) {
    const texts = await part.allInnerTexts().catch(reason => [String(reason)]);
    if (texts.length > 0) {
      lines.push(`${name}: ${texts.join(' | ').replaceAll(/\s+/g, ' ').slice(0, 300)}`);
    }
  }
  lines.push(`notifications: ${await notificationTexts(page).catch(String)}`);
  Object.assign(error, { seen: lines.join('\n') });
}
