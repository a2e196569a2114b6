import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Page } from 'playwright-core';
import { launchChromium, openStillPage } from '../../support/browser/chromium';
import { skip } from '../../support/skip';
import { testResultsDirectory } from '../../support/testResults';
import { UnavailableError } from '../../support/unavailableError';
import { linkExtension } from '../../support/vscode/linkedExtension';
import { machineSettingsFile, startVscodeServer } from '../../support/vscode/vscodeServer';
import { findProblems } from './accessibility';
import { installedPackage } from './installedPackage';
import { dialog, notificationTexts } from './messages';
import { inSizes, stickingOut } from './pageSizes';
import { activeFrame, panelPage, visibleWebview } from './panel';
import { isRenewingPictures, writePicture } from './pictures';
import { quickInput } from './quickInput';
import { treeRows, viewContainerTab } from './tree';

/** Opening a window may install a server and a browser first. */
const openTimeoutMilliseconds = 5 * 60_000;
const restoreTimeoutMilliseconds = 60_000;

/** Below the time limit of a test, so that its failure names what did not appear. */
const waitTimeoutMilliseconds = 100_000;

/** How long the notifications of a failed test are waited for. */
const failedTimeoutMilliseconds = 5000;

const themeSetting = 'workbench.colorTheme';

/** The themes by their names in settings, and the classes that they give to the workbench and to the body of a webview. */
const themes = {
  dark: { name: 'Dark Modern', workbench: 'vs-dark', webview: 'vscode-dark' },
  light: { name: 'Light Modern', workbench: 'vs', webview: 'vscode-light' },
  highContrast: { name: 'Default High Contrast', workbench: 'hc-black', webview: 'vscode-high-contrast' },
  highContrastLight: {
    name: 'Default High Contrast Light',
    workbench: 'hc-light',
    webview: 'vscode-high-contrast-light',
  },
} as const;

export type Theme = keyof typeof themes;

/** The themes in which views are checked. Only the pictures of the dark one are committed. */
const picturedThemes: readonly Theme[] = ['dark', 'light', 'highContrast'];

export interface WorkbenchOptions {
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Files of the opened folder, by their path in it. */
  readonly workspaceFiles?: Readonly<Record<string, string>>;
  /** A `.code-workspace` among these files, to open instead of the folder. */
  readonly workspace?: string;
  readonly theme?: Theme;
  /** The display language, such as `de`. VS Code itself stays English, because it has no language pack. */
  readonly language?: string;
  readonly size?: { readonly width: number; readonly height: number };
}

export interface Workbench {
  readonly page: Page;
  /** The folder that the window has open. */
  readonly folder: string;
  /** Keeps a picture in test-results, if pictures are asked for (`npm test -- e2e --pictures`). */
  screenshot(name: string): Promise<void>;
  /**
   * Checks a view in each theme. If pictures are asked for, takes those for docs/views.md, and also examines a page that has a check in
   * the fourth theme and in four sizes.
   */
  pictures(name: string, check?: () => Promise<void>): Promise<void>;
  /**
   * Switches to each theme in turn, then back to the window's own. A journey runs once: this is for pictures and contrast.
   */
  inThemes(themes: readonly Theme[], show: (theme: Theme) => Promise<void>): Promise<void>;
  /** What `pictures` has found in other sizes and the fourth theme. It fails a journey only at its end, so that all pictures are taken. */
  readonly flaws: readonly string[];
  close(): Promise<void>;
}

/** A window with the extension as users install it, a server and a browser of its own, and nothing kept from earlier ones. */
export async function openWorkbench(options: WorkbenchOptions = {}): Promise<Workbench> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-e2e-'));
  const undo: (() => Promise<unknown>)[] = [
    () => rm(directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }),
  ];
  const close = async () => {
    for (let step = undo.pop(); step; step = undo.pop()) {
      await step();
    }
  };
  try {
    const folder = join(directory, 'workspace');
    await writeFiles(folder, options.workspaceFiles ?? {});
    const extensionsDirectory = join(directory, 'extensions');
    await linkExtension(extensionsDirectory, await installedPackage());
    const serverDataDirectory = join(directory, 'server');
    const ownTheme = options.theme ?? 'dark';
    const server = await startVscodeServer({
      serverDataDirectory,
      extensionsDirectory,
      settings: {
        [themeSetting]: themes[ownTheme].name,
        // In pictures for the documentation, the view needs the space.
        ...(isRenewingPictures && { 'workbench.secondarySideBar.defaultVisibility': 'hidden' }),
        ...options.settings,
      },
      automation: true,
    });
    undo.push(() => server.stop());
    const browser = await launchChromium();
    undo.push(() => browser.close());
    const page = await openStillPage(browser, options.size ?? { width: 1280, height: 800 });
    page.setDefaultTimeout(waitTimeoutMilliseconds);
    if (options.language) {
      await page.addInitScript(
        `Object.defineProperty(globalThis, '_VSCODE_NLS_LANGUAGE', { get: () => ${JSON.stringify(options.language)}, set() {} })`,
      );
    }
    await page.goto(
      server.windowUrl({ folder, ...(options.workspace && { workspace: join(folder, options.workspace) }) }),
    );
    await page.locator('.monaco-workbench .part.statusbar').waitFor({ timeout: restoreTimeoutMilliseconds });
    await page.waitForFunction(() => 'driver' in globalThis);
    await page.evaluate('driver.whenWorkbenchRestored()');
    // A workbench counts as restored before it has read what extensions contribute, and a palette that was opened until
    // then never lists their commands.
    await viewContainerTab(page, 'etcd').waitFor({ timeout: restoreTimeoutMilliseconds });
    const settingsFile = machineSettingsFile(serverDataDirectory);
    const inThemes: Workbench['inThemes'] = async (names, show) => {
      for (const theme of names) {
        await switchTheme(page, settingsFile, theme);
        await show(theme);
      }
      await switchTheme(page, settingsFile, ownTheme);
    };
    const flaws: string[] = [];
    const note = (place: string, found: readonly string[]) =>
      void flaws.push(...found.map(text => `${place}: ${text}`));
    const examine = async (name: string) => {
      await inThemes(['highContrastLight'], async theme => {
        await screenshot(page, `${name} ${theme}`);
        note(`${name}, ${theme}`, await findProblems(page));
      });
      await inSizes(page, async width => {
        await screenshot(page, `${name} ${width}`);
        note(`${name}, ${width} px`, [...(await stickingOut(await activeFrame(page))), ...(await findProblems(page))]);
      });
    };
    return {
      page,
      flaws,
      folder,
      close,
      inThemes,
      screenshot: async name => void (isRenewingPictures && (await screenshot(page, name))),
      pictures: async (name, check) => {
        await inThemes(check || isRenewingPictures ? picturedThemes : [], async theme => {
          if (isRenewingPictures) {
            const file = await screenshot(page, `${name} ${theme}`);
            if (theme === 'dark') {
              await writePicture(file, `docs/${name.replaceAll(' ', '-')}.png`, 256);
            }
          }
          await check?.();
        });
        if (check && isRenewingPictures && (await page.locator(visibleWebview).count()) === 1) {
          await examine(name);
        }
      },
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Opens a window for the journey that a suite describes, and closes it after its last test. Each test continues where the one
 * before it ended, as a person does, so the first failure ends the journey. A picture of that moment stays in test-results, and the
 * failure says what the window showed. Returns a function that gives the window to a test.
 */
export function useWorkbench(options: WorkbenchOptions | (() => WorkbenchOptions) = {}): () => Workbench {
  let workbench: Workbench | undefined;
  let failed: string | undefined;
  before(async function () {
    this.timeout(openTimeoutMilliseconds);
    try {
      workbench = await openWorkbench(typeof options === 'function' ? options() : options);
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
      // A dialog that is open blocks the button of the notifications.
      workbench.page.setDefaultTimeout(failedTimeoutMilliseconds);
      await screenshot(workbench.page, `failed ${this.currentTest.fullTitle()}`);
      // The summary of the run repeats it, because a log is often all that remains of a run on another machine.
      Object.assign(this.currentTest.err ?? {}, { seen: await windowText(workbench.page) });
    }
  });
  after(async () => {
    await workbench?.close();
    const flaws = workbench?.flaws ?? [];
    assert.ok(flaws.length === 0, flaws.join('\n'));
  });
  return () => {
    if (!workbench) {
      throw new Error('The window is open only while a test runs.');
    }
    return workbench;
  };
}

/** What a window shows, in a few lines. */
async function windowText(page: Page): Promise<string> {
  const parts = {
    dialog: dialog(page),
    input: quickInput(page),
    menu: page.locator('.monaco-menu'),
    tabs: page.locator('.tabs-container .tab'),
    sidebar: treeRows(page),
  };
  const lines: string[] = [];
  for (const [name, part] of Object.entries(parts)) {
    const texts = await part.allInnerTexts().catch(error => [String(error)]);
    lines.push(...(texts.length > 0 ? [`${name}: ${texts.join(' | ').replaceAll(/\s+/g, ' ').slice(0, 300)}`] : []));
  }
  return [...lines, `notifications: ${await notificationTexts(page).catch(String)}`].join('\n');
}

async function writeFiles(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    const file = join(folder, name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
  }
}

/** Returns when the workbench and the webview on screen, if there is one, have the theme's colors. */
async function switchTheme(page: Page, settingsFile: string, theme: Theme): Promise<void> {
  const { name, workbench, webview } = themes[theme];
  // The window may have saved settings of its own in this file.
  const settings = { ...JSON.parse(await readFile(settingsFile, 'utf8')), [themeSetting]: name };
  // Replaced in one step, so that the window never reads half a file.
  await writeFile(`${settingsFile}.new`, JSON.stringify(settings, null, 2));
  await rename(`${settingsFile}.new`, settingsFile);
  await page.locator(`.monaco-workbench.${workbench}`).waitFor();
  if (await page.locator(visibleWebview).count()) {
    await panelPage(page).locator(`body.${webview}`).waitFor();
  }
}

/** Returns the file of the picture. */
async function screenshot(page: Page, name: string): Promise<string> {
  const fileName = `${name.replace(/[^\w.-]+/g, '-')}.png`;
  const file = join(testResultsDirectory, 'screenshots', fileName);
  await leaveHover(page);
  await page.screenshot({ path: file, animations: 'disabled', caret: 'hide' });
  return file;
}

/**
 * Moves the pointer away, and waits until its hover is gone. One that appears only after the pointer has left, on a busy machine,
 * stays until the pointer leaves the hover itself.
 */
async function leaveHover(page: Page): Promise<void> {
  const hover = page.locator('.monaco-hover:visible').first();
  for (let attempts = 0; attempts < 5; attempts++) {
    await page.mouse.move(0, 0);
    const hidden = hover.waitFor({ state: 'hidden', timeout: 1000 });
    if (await hidden.then(() => true).catch(() => false)) {
      return;
    }
    await hover.hover({ timeout: 1000 }).catch(() => undefined);
  }
}
