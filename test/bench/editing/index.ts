/**
 * Times what happens while the user types in a Deployment of 5,000 lines, without VS Code and without the pause before
 * a check. Prints a line of JSON for each: the first time, which loads code, the median and the slowest of the others,
 * and for how long the event loop was blocked.
 *
 *   npm run bench -- editing [lines]
 */

import assert from 'node:assert/strict';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeDocument } from '#capabilities/values/shared/encodeDocument';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText } from '#core/base/bytes';
import { ObjectText } from '#core/formats/objectText';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { shapeOfKind } from '#core/kubernetes/fieldShapes';
import { cursorAt, proposalsAt } from '#core/kubernetes/proposals';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { prepareValidation } from '#core/values/textThread';

const rounds = 15;
const linesOfContainer = 50;
const key = bytesFromText('/registry/deployments/shop/large');
const target = { connectionId: 'bench', key };

function deployment(lines: number): Uint8Array {
  const containers = Array.from({ length: Math.ceil(lines / linesOfContainer) }, (_, index) => ({
    name: `container-${index}`,
    image: `registry.example.com/shop/web:1.${index}`,
    env: Array.from({ length: 23 }, (_, at) => ({ name: `SETTING_${at}`, value: `value-${index}-${at}` })),
  }));
  const labels = { app: 'large' };
  const object = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'large', namespace: 'shop', uid: '1', labels },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  };
  return encodeNew(key, JSON.stringify(object), 'json', registryPrefixes);
}

export async function run([size = '5000']: readonly string[] = []): Promise<void> {
  const stored = deployment(Number(size));
  const text = renderYaml(decodeValue(key, stored));
  const lines = text.split('\n');
  const line = lines.findLastIndex(each => each.includes('image:'));
  const typing = lines.with(line, '        im').join('\n');
  await measure('completion', lines.length, 50, async () => {
    const cursor = cursorAt(typing, line, 10);
    assert.ok(
      cursor && proposalsAt(shapeOfKind('apps/v1', 'Deployment'), cursor).some(({ label }) => label === 'image'),
    );
  });
  const source = {
    reader: undefined,
    atRest: { open: async () => assert.fail() },
    connectionId: '',
    etcdPrefixes: registryPrefixes,
  };
  // As the editor does at the first key. With the pause of `measure`, these are its 200 ms.
  void prepareValidation();
  await sleep(180);
  await measure('problems', lines.length, 300, async round => {
    const typed = text.replace('app: large', `app: not a label ${round}`);
    const form = { language: 'yaml', hideManagedFields: true } as const;
    const edited = await encodeDocument({ target, content: bytesFromText(typed), form }, stored, registryPrefixes);
    const [remark] = (
      await reviewWrites(source, [{ key: target.key, value: edited, before: { value: stored } }], { origin: 'draft' })
    ).remarks;
    assert.ok(remark?.level === 'refused' && new ObjectText(typed).placeOf(remark.path).line > 0);
  });
}

async function measure(what: string, lines: number, limit: number, work: (round: number) => Promise<void>) {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  const times: number[] = [];
  delay.enable();
  for (let round = 0; round <= rounds; round++) {
    await sleep(20);
    const start = performance.now();
    await work(round);
    times.push(Math.round(performance.now() - start));
  }
  await sleep(20);
  delay.disable();
  const [first, ...others] = times;
  const sorted = others.toSorted((a, b) => a - b);
  const milliseconds = { first, median: sorted[Math.floor(rounds / 2)], slowest: sorted.at(-1), limit };
  const blocked = { longest: Math.round(delay.max / 1e6), limit: 50 };
  process.stdout.write(`${JSON.stringify({ what, lines, milliseconds, blocked })}\n`);
}
