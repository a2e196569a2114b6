import { join } from 'node:path';
import { capabilities } from '#capabilities/index';
import { isRecord } from '#core/base/collections';
import { openFileSource } from '#sources/openFileSource';
import { assertGolden } from '#test/support/goldenFile';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { runToAnswer } from '#test/support/runInTest';

const key = '/registry/deployments/shop/web';
const inputs = {
  changes: {},
  history: { key },
  blame: { key },
  deleted: {},
  wal: {},
  diff: { since: '500' },
  list: {},
  search: { text: '1.9.0', in: 'values' },
  space: {},
  leftovers: {},
  audit: {},
  'upgrade-check kubernetes': { release: '1.37' },
};

/** Returns the path and the type of each field. The parts of a part have no further fields. */
function fieldsOf(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) {
    return value.length === 0 ? [`${path}[]`] : value.flatMap(each => fieldsOf(each, `${path}[]`));
  }
  if (isRecord(value)) {
    return Object.entries(value).flatMap(([name, each]) => fieldsOf(each, `${path.replace('.parts[]', '')}.${name}`));
  }
  return [`${path}: ${/^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(String(value)) ? 'time' : typeof value}`];
}

describe('the JSON of the commands', () => {
  it('keeps the fields that scripts rely on', async function () {
    this.timeout(60_000);
    const source = await openFileSource(join(repositoryRoot, 'test/fixtures/incidents/bad-rollout.tar.gz'));
    const parts: string[] = [];
    try {
      for (const [name, input] of Object.entries(inputs)) {
        const answer = await runToAnswer(await capabilities[name as keyof typeof inputs](), source, input);
        const text = answer.write('json');
        parts.push(`# ${name}\n${[...new Set(fieldsOf(JSON.parse(text), ''))].sort().join('\n')}\n`);
      }
    } finally {
      await source.close();
    }
    assertGolden('test/unit/cli/jsonFields.txt', parts.join('\n'));
  });
});
