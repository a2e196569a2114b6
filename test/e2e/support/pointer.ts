/**
 * Clicks the rows of trees as a person does: once, and at a place instead of on an element. Measured with VS Code
 * 1.139:
 *
 * - When a level gains a row at its end, the rows stay in place, but each element is reused for the next row.
 *   Playwright's `click` follows the element to that row. If it happens between press and release, a person's click is
 *   lost, too, but it opens no other key.
 * - A reveal with focus scrolls up to three times before it ends.
 * - The first view that opens below Keyspace gives that a header, which moves all rows down by 28 px.
 *
 * So a test waits for the result of a command before it clicks.
 */
import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { eventually } from '#test/support/eventually';

export interface ClickOptions {
  readonly button?: 'left' | 'right';
  readonly clickCount?: number;
  readonly modifier?: 'ControlOrMeta';
  /** The triangle that expands the row, instead of its label. */
  readonly isOnTwistie?: boolean;
}

interface Place {
  readonly label: string;
  readonly x: number;
  readonly y: number;
}

/** Pixels by which a list is scrolled to uncover a row. */
const wheelStep = 60;

/**
 * Clicks once, when the row is at rest. Fails if a different row is under the pointer by then, because a user would
 * miss it too.
 */
export async function clickRow(
  row: Locator,
  { modifier, isOnTwistie = false, ...options }: ClickOptions = {},
): Promise<void> {
  const page = row.page();
  await row.waitFor();
  const { label, x, y } = await restingPlace(row, isOnTwistie ? '.monaco-tl-twistie' : '.label-name');
  if (modifier) {
    await page.keyboard.down(modifier);
  }
  await page.mouse.click(x, y, options);
  if (modifier) {
    await page.keyboard.up(modifier);
  }
  assert.equal(await page.evaluate('globalThis.pressedRow'), label, 'A different row moved under the pointer.');
}

function restingPlace(row: Locator, part: string): Promise<Place> {
  const { mouse } = row.page();
  let previous: Place | undefined;
  return eventually(`${row} to be at rest`, async () => {
    const { cover, middle, ...place } = (await locate(row, part)) ?? assert.fail('It was drawn again.');
    if (cover !== undefined) {
      // A hover disappears when the pointer leaves. The edge of the list and sticky rows require scrolling.
      if (cover === 'edge') {
        await mouse.move(place.x, middle);
      } else {
        await mouse.move(0, 0);
      }
      await mouse.wheel(0, cover === 'edge' ? Math.sign(place.y - middle) * wheelStep : 0);
      assert.fail(`It is covered by: ${cover}`);
    }
    const last = previous;
    previous = place;
    assert.deepEqual([place.label, place.y], [last?.label, last?.y]);
    return place;
  });
}

/** Returns where a part of a row is after the next frame, and has the page note the row of the next press. */
function locate(
  row: Locator,
  part: string,
): Promise<(Place & { readonly middle: number; readonly cover?: string }) | undefined> {
  return row.evaluate(async (element, selector) => {
    const { ownerDocument: document } = element;
    const window = document.defaultView;
    await new Promise(resolve => window.requestAnimationFrame(resolve));
    if (!element.isConnected) {
      return undefined;
    }
    const rowOf = (target: typeof element | null) => target?.closest('.monaco-list-row');
    const labelOf = (target: typeof element | null) => rowOf(target)?.querySelector('.label-name')?.textContent ?? '';
    if (!('pressedRow' in window)) {
      window.addEventListener(
        'pointerdown',
        (event: { target: typeof element }) => Object.assign(window, { pressedRow: labelOf(event.target) }),
        true,
      );
    }
    window.pressedRow = undefined;
    const { left, right, top, height } = element.querySelector(selector).getBoundingClientRect();
    // A twistie includes the indentation before it. A label can end below the buttons of its row.
    const x = selector.includes('twistie') ? right - 10 : left + 4;
    const y = top + height / 2;
    const list = element.closest('.monaco-list').getBoundingClientRect();
    const hit = document.elementFromPoint(x, y);
    const isAtEdge = y < list.top || y > list.bottom - 4 || hit?.closest('.monaco-tree-sticky-container, .monaco-sash');
    let cover: string | undefined;
    if (isAtEdge) {
      cover = 'edge';
    } else if (rowOf(hit) !== element) {
      cover = String(hit?.className);
    }
    return { label: labelOf(element), x, y, middle: list.top + list.height / 2, cover };
  }, part);
}
