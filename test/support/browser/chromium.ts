import { access } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type Page, type ViewportSize } from 'playwright-core';
import { exclusively } from '../cache';
import { run } from '../processes';
import { UnavailableError } from '../unavailableError';

/** The first has no user interface to start and to draw. */
const names = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'microsoft-edge',
];

const applications = [
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge',
  'C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe',
  'C:\\Program Files (x86)\\Microsoft\\Edge\\Application\\msedge.exe',
];

const flags = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // Collecting the garbage of a page early takes more processor time than it saves.
  '--js-flags=--min-semi-space-size=64 --max-semi-space-size=128 --initial-old-space-size=1024',
];

/** A Chromium without a window. Throws UnavailableError, with the reason, where none can be had. */
export async function launchChromium(): Promise<Browser> {
  return await chromium.launch({ executablePath: await findChromium(), args: flags });
}

/** VS Code's progress bars and spinners, which move whatever its settings say. */
const spinners = '.progress-bit, .codicon-loading, .codicon-modifier-spin, .codicon-tree-item-loading';

/**
 * Opens a page in which they do not move. Without a graphics card, drawing them takes processor time from what a test
 * waits for.
 */
export async function openStillPage(browser: Browser, viewport?: ViewportSize): Promise<Page> {
  const page = await browser.newPage(viewport && { viewport });
  await page.addInitScript(`if (window === top) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(':is(${spinners}), :is(${spinners})::before { animation: none !important }');
    document.adoptedStyleSheets.push(sheet);
  }`);
  return page;
}

/** `CHROMIUM_BIN`, else one that is installed, else Debian's, which root can install. */
export async function findChromium(): Promise<string> {
  const chosen = process.env.CHROMIUM_BIN;
  if (chosen) {
    return chosen;
  }
  const installed = await findInstalled();
  if (installed) {
    return installed;
  }
  if (process.getuid?.() !== 0 || !(await onPath('apt-get'))) {
    throw new UnavailableError('no Chromium on this machine (install one, or set CHROMIUM_BIN)');
  }
  try {
    // Suites run side by side, and apt-get refuses to run twice.
    await exclusively('chromium', async () => {
      if (!(await findInstalled())) {
        await installFromDebian();
      }
    });
  } catch (error) {
    throw new UnavailableError('no Chromium on this machine, and apt-get could not install one', { cause: error });
  }
  const found = await findInstalled();
  if (!found) {
    throw new UnavailableError('apt-get installed chromium, but it is not on PATH');
  }
  return found;
}

async function findInstalled(): Promise<string | undefined> {
  for (const name of names) {
    const found = await onPath(name);
    if (found) {
      return found;
    }
  }
  for (const application of applications) {
    if (await exists(application)) {
      return application;
    }
  }
  return undefined;
}

async function onPath(name: string): Promise<string | undefined> {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    const file = join(folder, name);
    if (await exists(file)) {
      return file;
    }
  }
  return undefined;
}

async function exists(file: string): Promise<boolean> {
  return await access(file).then(
    () => true,
    () => false,
  );
}

async function installFromDebian(): Promise<void> {
  const environment = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  await run('apt-get', ['update', '-qq'], { environment });
  const packages = ['chromium-headless-shell', 'fonts-dejavu-core'];
  await run('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...packages], { environment });
}
