import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { agentsMayUse } from '#agents/agentAccess';
import { agentFields, tools } from '#agents/toolList';
import { keyWord, optionName } from '#capabilities/commandText';
import { capabilities, capabilityNames } from '#capabilities/index';
import { agentTools } from '#manifest/ids';
import { keyFromInput } from '#report/keyInput';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { seededRandom } from '#test/support/seededRandom';

const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');

describe('the front ends of the capabilities', () => {
  it('have no input field whose option the command line already has', async function () {
    this.timeout(60_000);
    const { stdout } = await runCommandLine(['options']);
    const taken = [...stdout.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, option]) => option);
    assert.ok(taken.includes('--endpoints'));
    for (const name of capabilityNames) {
      const options = Object.entries((await capabilities[name]()).input.fields).flatMap(([id, { isArgument }]) =>
        isArgument ? [] : [optionName(id)],
      );
      const own = ['--output', '--out', '--yes', '--confirm', '--fail-on'];
      assert.deepEqual(
        options.filter(option => [...taken, ...own].includes(option)),
        [],
        name,
      );
    }
  });

  it('give each argument of a tool one type, and only the tool that prepares changes has any', async () => {
    assert.deepEqual(Object.keys(tools), agentTools);
    for (const [tool, { choices }] of Object.entries(tools)) {
      const types = new Map(Object.entries({ connection: 'own', what: 'own', page: 'own', maxBytes: 'own' }));
      for (const choice of choices) {
        const { input, effect } = await capabilities[choice]();
        assert.equal(effect, tool === 'etcd_prepare_change' ? 'changes' : 'reads');
        for (const [name, { type }] of agentFields(input.fields)) {
          assert.equal(types.get(name) ?? type, type, `${choice} ${name}`);
          types.set(name, type);
        }
      }
    }
  });

  it('have skills that name only tools, choices and commands that exist', () => {
    const { chatSkills } = JSON.parse(read('package.json')).contributes as { chatSkills: { path: string }[] };
    const titles = Object.values(JSON.parse(read('package.nls.json')));
    for (const { path } of chatSkills) {
      const text = read(path).replaceAll(/\s+/g, ' ');
      // VS Code drops a skill silently if these differ.
      assert.ok(text.startsWith(`--- name: ${basename(dirname(path))} description: `));
      for (const [, tool = '', what] of text.matchAll(/`(etcd_\w+)`(?: with `what: ([^`]+)`)?/g)) {
        assert.ok(
          tools[tool] && (what === undefined || tools[tool].choices.some(each => each === what)),
          `${tool} ${what}`,
        );
      }
      for (const [, title] of text.matchAll(/\*\*etcd: ([^*]+)\*\*/g)) {
        assert.ok(titles.includes(title), title);
      }
    }
  });

  it('write any key as an argument without characters that a shell obeys', () => {
    const random = seededRandom(1);
    for (let round = 0; round < 500; round++) {
      const key = random.bytes(1 + random.below(6));
      const word = keyWord(key);
      assert.match(word, /^(?:[\w/][\w@+=:./-]*|"(?!-)(?:[\w@+=:./-]|\\x[0-9a-f]{2})+")$/);
      assert.deepEqual(keyFromInput(word.replaceAll('"', '')), key);
    }
  });

  it('exclude production from agents until it is allowed, and everything if the setting is not understood', () => {
    const [lab, live] = [false, true].map(production => ({ id: 'a', name: 'A', endpoints: [], production }));
    const settings = [undefined, { '*': true }, { A: true }, { a: true, A: false }, { a: 'yes' }, { '*': false }, []];
    assert.deepEqual(
      settings.map(setting => [lab, live].map(each => Number(agentsMayUse(each ?? assert.fail(), setting))).join('')),
      ['10', '10', '11', '00', '00', '00', '00'],
    );
  });
});

describe('a word that begins with a dash', () => {
  const run = (...words: readonly string[]) => runCommandLine([...words, '--snapshot=missing.db']);

  it('gets the ways to give it as a value, and is not repeated', async () => {
    for (const value of ['-Xmx512m', '--hunter2', '-----BEGIN KEY-----\nhunter2', '- hunter2', '---']) {
      const { code, stderr } = await run('put', '/a', value, '--yes');
      assert.equal(code, 2);
      assert.match(stderr, /put OPTIONS -- KEY VALUE\n.* --file/);
      assert.doesNotMatch(stderr, /-X|hunter|BEGIN/);
    }
  });

  it('gets the way to give it as a key', async () => {
    assert.match((await run('get', '-zone')).stderr, /^Unknown option '-z'\n.* and then -- before it/);
  });

  it('is an unknown option if nothing else is missing', async () => {
    const { stderr } = await run('put', '/a', 'b', '--bogus');
    assert.equal(stderr, "Unknown option '--bogus'\nFor the options of a command, add --help.\n");
  });
});
