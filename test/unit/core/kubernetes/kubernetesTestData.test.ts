import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { emptyBytes } from '#core/base/bytes';
import { sortedKeys } from '#core/formats/fieldOrder';
import { writeYaml } from '#core/formats/writeYaml';
import { newestRelease } from '#core/inspection/removedVersions.generated';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { kubernetesTestData, newestTestData, type TestObject } from '#test/support/kubernetesTestData';

/** A message of the watch protocol, which is never stored. Its envelope names no kind. */
const neverStored = 'core.v1.WatchEvent';

describe("kubernetes: Kubernetes' own test data", function () {
  this.timeout(15 * 60_000);
  let releases: ReadonlyMap<string, readonly TestObject[]>;

  before(async function () {
    releases = await kubernetesTestData(this);
  });

  it('is that of the newest release in the tables, and of those since 1.33', () => {
    assert.ok(newestTestData.startsWith(`v1.${newestRelease}.`));
    for (let minor = 33; minor <= newestRelease; minor++) {
      const [, objects = []] = [...releases].find(([release]) => release.startsWith(`v1.${minor}.`)) ?? [];
      assert.ok(objects.length >= 150, `1.${minor}`);
    }
  });

  it("decodes to the object that is in the .json, for every release's objects", () => {
    const wrong: string[] = [];
    for (const [release, name, { protobuf, json, jsonOfItsRelease }] of everyObject(releases)) {
      const { object, problem, unknownFields } = decodeValue(emptyBytes, protobuf);
      // A field that a later release has added may print null, as it does in that release.
      const isSame = isDeepStrictEqual(object, jsonOfItsRelease) || isDeepStrictEqual(object, json);
      if (!isSame || problem || unknownFields) {
        wrong.push(`${release} ${name}`);
      }
    }
    assert.deepEqual(wrong, []);
  });

  it('writes the newest objects exactly as kubectl does, but for the order of what comes first', () => {
    for (const [release, name, { protobuf, yaml }] of everyObject(releases)) {
      if (release === newestTestData) {
        const { object } = decodeValue(emptyBytes, protobuf);
        assert.ok(object !== undefined, name);
        assert.equal(writeYaml(object, sortedKeys), yaml, name);
      }
    }
  });

  it('renders YAML and JSON that read back as the object @slow', () => {
    for (const [release, name, { protobuf }] of everyObject(releases)) {
      const decoded = decodeValue(emptyBytes, protobuf);
      if (decoded.object !== undefined) {
        assert.deepEqual(parse(renderYaml(decoded)), decoded.object, `${release} ${name}`);
        assert.deepEqual(JSON.parse(renderJson(decoded)), decoded.object, `${release} ${name}`);
      }
    }
  });
});

function* everyObject(releases: ReadonlyMap<string, readonly TestObject[]>): Generator<[string, string, TestObject]> {
  for (const [release, objects] of releases) {
    for (const object of objects.filter(({ name }) => name !== neverStored)) {
      yield [release, object.name, object];
    }
  }
}
