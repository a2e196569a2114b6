import { randomUUID } from 'node:crypto';
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Page } from 'playwright-core';
import { launchChromium, openStillPage } from '#test/support/browser/chromium';
import { assertIncludes, eventually } from '#test/support/eventually';
import { testResultsDirectory } from '#test/support/testResults';
import { linkExtension } from '#test/support/vscode/linkedExtension';
import { machineSettingsFile, startVscodeServer } from '#test/support/vscode/vscodeServer';
import { assertAccessible, colorRules, findProblems } from './accessibility';
import { closeEditors, closeFiles, connect } from './clearWindow';
import { installedPackage } from './installedPackage';
import { inSizes, stickingOut } from './pageSizes';
import { activeFrame, visibleWebview } from './panel';
import { hideTemporaryFolders, isRenewingPictures, writePicture } from './pictures';
import { runCommand } from './quickInput';
import { viewContainerTab } from './tree';

const restoreTimeoutMilliseconds = 60_000;

/** Below the time limit of a test, so that its failure names what did not appear. */
const waitTimeoutMilliseconds = 100_000;

const usualSize = { width: 1280, height: 800 };

const themeSetting = 'workbench.colorTheme';

/**
 * The themes by their names in settings, and the classes that they give to the workbench and to the body of a webview.
 */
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
  /** The display language, such as `zh-cn`. VS Code itself stays English, because it has no language pack. */
  readonly language?: string;
  /** Shows VS Code's chat, as a new user has it. */
  readonly hasChat?: boolean;
  /** Opens the folder in Restricted Mode. */
  readonly isRestricted?: boolean;
  /** The folder of the extension. By default, the installed package. */
  readonly extension?: string;
  /** The folder of a second extension, which runs in the same extension host. */
  readonly otherExtension?: string;
  readonly size?: { readonly width: number; readonly height: number };
}

export interface Workbench {
  readonly page: Page;
  /** The folder that the window has open. */
  readonly folder: string;
  /** Keeps a picture in test-results, if pictures are asked for (`npm test -- e2e --pictures`). */
  screenshot(name: string): Promise<void>;
  /** Takes the pictures of a view for docs/views.md, if pictures are asked for. */
  pictures(name: string): Promise<void>;
  /**
   * Checks that the page on screen is accessible in each theme. If pictures are asked for, takes them, and also
   * examines the page in the fourth theme and in four sizes.
   */
  checkPage(name: string): Promise<void>;
  /**
   * What `checkPage` has found in other sizes and the fourth theme. It fails a journey only at its end, so that all
   * pictures are taken.
   */
  readonly flaws: string[];
  /**
   * Prepares the window for another journey: without editors, connections and messages, and with these settings and
   * files.
   */
  reset(options: Pick<WorkbenchOptions, 'settings' | 'workspaceFiles' | 'theme' | 'size'>): Promise<void>;
  close(): Promise<void>;
}

/** A window with the extension as users install it, its own server and browser, and nothing kept from earlier ones. */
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
    await linkExtension(extensionsDirectory, options.extension ?? (await installedPackage()));
    if (options.otherExtension) {
      await cp(options.otherExtension, join(extensionsDirectory, 'other'), { recursive: true });
    }
    const serverDataDirectory = join(directory, 'server');
    let ownTheme = options.theme ?? 'dark';
    const server = await startVscodeServer({
      serverDataDirectory,
      extensionsDirectory,
      settings: settingsOf(options),
      automation: true,
      hasChat: options.hasChat,
      isRestricted: options.isRestricted,
    });
    undo.push(() => server.stop());
    const browser = await launchChromium();
    undo.push(() => browser.close());
    const page = await openStillPage(browser, options.size ?? usualSize);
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
    /** Switches to each theme in turn, then back to the window's own. */
    const inThemes = async (names: readonly Theme[], show: (theme: Theme) => Promise<void>) => {
      for (const theme of names) {
        await switchTheme(page, settingsFile, theme);
        await show(theme);
      }
      await switchTheme(page, settingsFile, ownTheme);
    };
    const pictures = async (name: string) => {
      if (isRenewingPictures) {
        await inThemes(picturedThemes, async theme => {
          if ((await page.locator(visibleWebview).count()) === 1) {
            await hideTemporaryFolders(await activeFrame(page));
          }
          const file = await screenshot(page, `${name} ${theme}`);
          if (theme === 'dark') {
            await writePicture(file, `docs/pictures/${name.replaceAll(' ', '-')}.png`, 256);
          }
        });
      }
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
    const reset: Workbench['reset'] = async next => {
      ownTheme = next.theme ?? 'dark';
      page.setDefaultTimeout(waitTimeoutMilliseconds);
      await page.setViewportSize(next.size ?? usualSize);
      await closeEditors(page);
      await replaceSettings(page, settingsFile, settingsOf({ theme: ownTheme }));
      await closeFiles(page);
      await Promise.all((await readdir(folder)).map(name => rm(join(folder, name), { recursive: true })));
      await writeFiles(folder, next.workspaceFiles ?? {});
      await runCommand(page, 'Notifications: Clear All Notifications');
      await replaceSettings(page, settingsFile, settingsOf(next));
      const connections = (next.settings?.['etcdscope.connections'] ?? []) as { name: string; connectOnStart?: true }[];
      await connect(
        page,
        connections.filter(each => each.connectOnStart).map(({ name }) => name),
      );
    };
    return {
      page,
      reset,
      flaws,
      folder,
      close,
      screenshot: async name => {
        if (isRenewingPictures) {
          await screenshot(page, name);
        }
      },
      pictures,
      checkPage: async name => {
        await inThemes(picturedThemes, theme => assertAccessible(page, theme === 'dark' ? undefined : colorRules));
        await pictures(name);
        if (isRenewingPictures && (await page.locator(visibleWebview).count()) === 1) {
          await examine(name);
        }
      },
    };
  } catch (error) {
    await close();
    throw error;
  }
}

function settingsOf({ theme = 'dark', settings }: WorkbenchOptions): Readonly<Record<string, unknown>> {
  return {
    [themeSetting]: themes[theme].name,
    // In pictures for the documentation, the view needs the space.
    ...(isRenewingPictures && { 'workbench.secondarySideBar.defaultVisibility': 'hidden' }),
    ...settings,
  };
}

/** Returns when the window has the settings. Its title shows that. */
async function replaceSettings(page: Page, file: string, settings: Readonly<Record<string, unknown>>): Promise<void> {
  const title = randomUUID();
  await writeSettings(file, { ...settings, 'window.title': title });
  await eventually('the new settings', async () => assertIncludes(await page.title(), title));
  await writeSettings(file, settings);
  await eventually('the usual title', async () => !(await page.title()).includes(title));
}

/** Replaces the file in one step, so that the window never reads half of it. */
async function writeSettings(file: string, settings: Readonly<Record<string, unknown>>): Promise<void> {
  await writeFile(`${file}.new`, JSON.stringify(settings, null, 2));
  await rename(`${file}.new`, file);
}

async function writeFiles(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    const file = join(folder, name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
  }
}

/** Returns when the workbench and all webviews on screen have the theme's colors. */
async function switchTheme(page: Page, settingsFile: string, theme: Theme): Promise<void> {
  const { name, workbench, webview } = themes[theme];
  // The window may have saved settings of its own in this file.
  await writeSettings(settingsFile, { ...JSON.parse(await readFile(settingsFile, 'utf8')), [themeSetting]: name });
  await page.locator(`.monaco-workbench.${workbench}`).waitFor();
  for (const frame of await page.locator(visibleWebview).all()) {
    await frame.contentFrame().frameLocator('#active-frame').locator(`body.${webview}`).waitFor();
  }
}

/** Returns the file of the picture. */
export async function screenshot(page: Page, name: string): Promise<string> {
  const fileName = `${name.replace(/[^\w.-]+/g, '-')}.png`;
  const file = join(testResultsDirectory, 'screenshots', fileName);
  await leaveHover(page);
  await page.screenshot({ path: file, animations: 'disabled', caret: 'hide' });
  return file;
}

/**
 * Moves the pointer away, and waits until its hover is gone. One that appears only after the pointer has left, on a
 * busy machine, stays until the pointer leaves the hover itself.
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
