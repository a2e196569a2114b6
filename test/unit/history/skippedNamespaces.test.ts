/** A question about one object skips other namespaces. Its judge is the same question with all of them. */

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { isStoppedController } from '#core/why/alarmingChanges';
import type { ChangeTimeline } from '#core/why/changeTimeline';
import { isCauseRole } from '#core/why/internal/causes/assignRoles';
import { findUnpulledImage } from '#core/why/internal/focus';
import { whatChanged } from '#core/why/whatChanged';
import { openFileSource } from '#sources/openFileSource';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';

const folder = join(repositoryRoot, 'test/fixtures/incidents');
const maxQuestions = 2;
const registries = ['/registry'];

function conclusionsOf({ problems, lines }: ChangeTimeline) {
  const causes = lines.filter(({ role }) => isCauseRole(role));
  return {
    problems: problems.map(({ key, symptom, isOver }) => `${keyText(key)} ${symptom} ${isOver}`).sort(),
    causes: causes.map(({ role, cause }) => `${role} ${keyText(cause.key)} ${cause.action}`),
    hasStoppedController: lines.some(({ cause }) => isStoppedController(cause)),
    lacksObject: lines.some(({ cause }) => cause.neededBy),
  };
}

describe('the headline about one object', function () {
  this.timeout(60_000);
  const recording = ['--wal', join(folder, 'bad-rollout.tar.gz')];

  it('begins with that object, names the image that cannot be pulled, and says what was skipped @slow', async () => {
    const { stdout: table } = await runCommandLine(['get', 'pods', '-n', 'shop', ...recording]);
    const [, pod] = /^(\S+) .*(ImagePull|ErrImage)/m.exec(table) ?? assert.fail(table);
    for (const [name, subject] of [
      ['deploy/web', 'Deployment shop/web'],
      [`pod/${pod}`, `Pod shop/${pod} belongs to Deployment shop/web`],
      ['ns/shop', 'Namespace shop contains Deployment shop/web'],
    ] as const) {
      const { code, stdout } = await runCommandLine(['why', name, '-n', 'shop', ...recording]);
      assert.equal(code, 1);
      assert.match(stdout, new RegExp(`^. ${subject}: \\d Pods? cannot pull the image \\S+:\\S+ `, 'm'));
      assert.match(stdout, /Namespaces that were read: shop, kube-system\./);
    }
  });

  it('says that a Pod is ready if others of its workload are not', async () => {
    const { stdout: table } = await runCommandLine(['get', 'pods', '-n', 'shop', ...recording]);
    const [, pod] = /^(web-\S+) +1\/1 +Running/m.exec(table) ?? assert.fail(table);
    const { stdout } = await runCommandLine(['why', `pod/${pod}`, '-n', 'shop', ...recording]);
    assert.match(stdout, new RegExp(`Pod shop/${pod} is ready now, but belongs to Deployment shop/web`));
  });

  it('has no password that is in the name of an image', () => {
    const digest = `sha256:${'ab'.repeat(32)}`;
    const shown = (image: string) =>
      findUnpulledImage({
        status: { containerStatuses: [{ image, state: { waiting: { reason: 'InvalidImageName' } } }] },
      });
    assert.equal(shown(`example.com/web:1@${digest}`), `example.com/web:1@${digest}`);
    assert.equal(shown(`https://bob:a/b@c@example.com/web@${digest}`), `…@example.com/web@${digest}`);
    assert.equal(shown('bob:secret@example.com'), '…@example.com');
  });
});

describe('a question about one object @slow', function () {
  this.timeout(120_000);

  for (const name of readdirSync(folder).filter(each => /\.(db|tar)\.gz$/.test(each))) {
    it(`has the same causes as with all namespaces: ${name}`, async () => {
      const source = await openFileSource(join(folder, name));
      try {
        const { problems, lines } = await whatChanged(source.file, { registries });
        // The object of a cause is often healthy itself.
        const causes = lines.filter(({ role, cause }) => role === 'likely' && cause.action !== 'deleted');
        const asked = [...problems.slice(0, maxQuestions), ...causes.slice(0, 1).map(({ cause }) => cause)];
        const keys = new Set(asked.map(({ key }) => keyText(key)));
        const scoped: Record<string, unknown> = {};
        const whole: Record<string, ReturnType<typeof conclusionsOf>> = {};
        for (const key of keys) {
          const question = { registries, focus: bytesFromText(key) };
          const nearby = await whatChanged(source.file, question);
          whole[key] = conclusionsOf(await whatChanged(source.file, { ...question, readsAllNamespaces: true }));
          // A healthy object need not name its effects on other namespaces, but then it must offer to search for them.
          const effects = nearby.mayHaveAffectedOthers && { causes: whole[key].causes };
          scoped[key] = { ...conclusionsOf(nearby), ...effects };
        }
        assert.deepEqual(scoped, whole);
      } finally {
        await source.close();
      }
    });
  }
});
