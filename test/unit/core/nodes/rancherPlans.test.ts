import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { presentItems } from '#core/base/collections';
import { printSteps } from '#report/printSteps';
import { seededRandom } from '#test/support/seededRandom';
import { skip } from '#test/support/skip';
import { memberNameOf, printRejoin, printRestore, setupOf } from '#test/support/standIns/printedPlans';
import {
  clusterPassword,
  fullToken,
  RancherCluster,
  type RancherOptions,
  type RancherServer,
  snapshotFor,
} from '#test/support/standIns/rancherStandIn';
import { type Call, shells } from '#test/support/standIns/standInShell';

type Place = (cluster: RancherCluster, server: RancherServer, name: 'token' | 'server', value: string) => unknown;

const variableOf = ({ program }: RancherCluster, name: string) =>
  `${program.toUpperCase()}_${name === 'server' ? 'URL' : 'TOKEN'}`;

function append({ shell }: RancherCluster, { address }: RancherServer, path: string, text: string): void {
  shell.write(address, path, `${shell.read(address, path)}${text}`);
}

/** Where people put a setting. Each place outranks those before it. */
const places: Readonly<Record<string, Place>> = {
  Environment: (cluster, { variables }, name, value) =>
    Object.assign(variables, { [variableOf(cluster, name)]: value }),
  EnvironmentFile: (cluster, server, name, value) =>
    append(cluster, server, cluster.environmentFile(), `${variableOf(cluster, name)}='${value}'\n`),
  'config.yaml': (cluster, server, name, value) =>
    append(cluster, server, `/etc/rancher/${cluster.program}/config.yaml`, `# ${name}: old\n${name}: ${value} # why\n`),
  'a file from Windows': (cluster, server, name, value) =>
    cluster.configure(server, `config.yaml.d/10-${name}.YML`, `\uFEFF${name}: "${value}"\r\nagent-token: 'other'`),
  'the JSON of Rancher': (cluster, server, name, value) =>
    cluster.configure(
      server,
      `config.yaml.d/50-${name}.yaml`,
      JSON.stringify({ [name]: value, cni: 'calico' }, null, 2),
    ),
  'one line of JSON': (cluster, server, name, value) =>
    cluster.configure(server, `config.yaml.d/60-${name}.yaml`, JSON.stringify({ cni: 'calico', [name]: value })),
  'a short option': (_, { flags }, name, value) => flags.push(`-${name[0]}`, value),
  'an option': (_, { flags }, name, value) => flags.push(`--${name}=${value}`),
};
const inConfig = places['config.yaml'] as Place;
const inTokenFile: Place = (cluster, server, _, value) =>
  append(
    cluster,
    server,
    `/etc/rancher/${cluster.program}/config.yaml`,
    `token-file: ${cluster.configure(server, 'secret', `${value}\n`)}\n`,
  );

for (const program of ['k3s', 'rke2'] as const) {
  describe(`the printed steps for ${program}, with stand-ins for its programs`, function () {
    this.timeout(60_000);
    let count = 0;
    let current: RancherCluster | undefined;
    before(function () {
      if (shells.length === 0) {
        skip(this, 'the stand-ins require Linux');
      }
    });
    const three = ['all', 'all', 'all'] as const;
    const split = ['etcd', 'etcd', 'etcd', 'api'] as const;

    /** @param isConfigured False to leave the token and the server to the test. */
    function create(options: Partial<RancherOptions> = {}, isConfigured = true): RancherCluster {
      const cluster = new RancherCluster(shells[count++ % shells.length] ?? '', { program, roles: three, ...options });
      for (const server of cluster.servers.slice(isConfigured ? 1 : Infinity)) {
        inConfig(cluster, server, 'token', fullToken(clusterPassword));
        inConfig(cluster, server, 'server', `https://10.0.0.1:${cluster.port}`);
      }
      for (const server of options.dataFolder ? cluster.servers : []) {
        cluster.configure(server, 'config.yaml.d/data.yaml', `data-dir: ${cluster.stored(server)}\n`);
      }
      current = cluster;
      return cluster;
    }

    const membersOf = ({ servers }: RancherCluster) => servers.filter(({ role }) => role !== 'api');

    function planRestore(
      cluster: RancherCluster,
      more: { password?: string; dataFolder?: string; gone?: string[] } = {},
    ) {
      return printRestore(cluster.shell, {
        system: program,
        members: membersOf(cluster).length,
        content: snapshotFor(more.password ?? clusterPassword),
        dataDirectory: more.dataFolder && `${more.dataFolder}/server/db/etcd`,
        gone: more.gone,
      }).blocks;
    }

    function assertHidesTokens(): void {
      assert.doesNotMatch(current?.shell.visibleText ?? '', /password-of|c2VydmVyOnRoZ/);
    }

    async function assertSucceeds({ shell }: RancherCluster, blocks: readonly string[]): Promise<void> {
      const { isSuccess, output } = await shell.pasteAll(blocks);
      assert.ok(isSuccess, output);
      assertHidesTokens();
    }

    async function assertRefuses(cluster: RancherCluster, blocks: readonly string[], message: RegExp): Promise<void> {
      const { isSuccess, output } = await cluster.shell.pasteAll(blocks);
      assert.deepEqual([isSuccess, cluster.changes], [false, []], output);
      assert.match(output.trim().split('\n').at(-1) ?? '', message);
      assertHidesTokens();
    }

    function assertRestored(cluster: RancherCluster): void {
      const members = membersOf(cluster);
      assert.deepEqual(
        members.map(server => cluster.servedBy(server)),
        members.map(() => 'restored'),
      );
      assert.deepEqual(
        [...new Set(cluster.changes.filter(change => change.startsWith('stop')))],
        members.map(({ address }) => `stop ${address}`),
      );
      assert.deepEqual(
        cluster.changes.filter(change => !change.startsWith('stop')),
        ['reset 10.0.0.1'],
      );
    }

    /** Lets the calls with a word fail in one block, with or without their effect, and runs that block again. */
    async function interrupt(cluster: RancherCluster, blocks: readonly string[], word: RegExp, skipped = 0) {
      let failures = 0;
      let affected = 0;
      const fail = (call: Call) => {
        if (!word.test(call.args.join(' ')) || cluster.changes.length === 0 || affected !== skipped) {
          return undefined;
        }
        if (!call.args.includes('server')) {
          cluster.answer(call);
        }
        failures++;
        return { error: 'interrupted' };
      };
      for (const block of blocks) {
        cluster.shell.intercept = failures > 0 ? undefined : fail;
        if (!(await cluster.shell.paste(block)).isSuccess) {
          cluster.shell.intercept = undefined;
          await assertSucceeds(cluster, [block]);
        }
        affected += block.includes('systemctl start') ? 1 : 0;
      }
      assert.ok(failures > 0);
    }

    const layouts: readonly (readonly [string, Partial<RancherOptions>])[] = [
      ['three servers', {}],
      ['servers that run only etcd', { roles: split }],
      ['programs in /opt', { binFolder: program === 'k3s' ? '/opt/bin' : '/opt/rke2/bin' }],
      ['a different data directory', { dataFolder: '/opt/data' }],
    ];

    for (const [name, options] of [['one server', { roles: ['all'] }] as const, ...layouts]) {
      const isQuick = name === 'one server' && program === 'k3s';
      it(`restore ${name}, and change nothing when they are run again${isQuick ? '' : ' @slow'}`, async () => {
        const cluster = create(options);
        for (const server of cluster.servers.filter(({ role }) => role === 'api')) {
          server.isRunning = false;
        }
        const blocks = planRestore(cluster, options as Partial<RancherOptions>);
        await assertSucceeds(cluster, blocks);
        for (const block of blocks) {
          await cluster.shell.paste(block);
        }
        assertRestored(cluster);
      });
    }

    it('restore a snapshot from before a rotation of the token, after the user has set that token @slow', async () => {
      const cluster = create();
      const blocks = planRestore(cluster, { password: 'password-of-last-year' });
      await assertRefuses(cluster, blocks, /token that the cluster had/);
      for (const server of cluster.servers) {
        inTokenFile(cluster, server, 'token', 'password-of-last-year');
      }
      await assertSucceeds(cluster, blocks);
      assertRestored(cluster);
    });

    it('restore on new machines @slow', async () => {
      const cluster = create();
      inTokenFile(cluster, cluster.server(1), 'token', clusterPassword);
      for (const server of cluster.servers) {
        Object.assign(server, { isRunning: false, isEtcdRunning: false });
        rmSync(cluster.stored(server, 'server'), { recursive: true });
      }
      await assertSucceeds(cluster, planRestore(cluster));
      assertRestored(cluster);
    });

    it('ignore the variables in the shell of the user @slow', async () => {
      const cluster = create({ roles: ['all'] });
      const prefix = program.toUpperCase();
      cluster.shell.environment = { [`${prefix}_URL`]: 'https://other', [`${prefix}_NODE_NAME`]: 'other' };
      await assertSucceeds(cluster, planRestore(cluster));
      assertRestored(cluster);
    });

    it('restore with the configuration file that the unit names @slow', async () => {
      const cluster = create({ roles: ['all'] });
      inConfig(cluster, cluster.server(1), 'token', 'password-of-nobody');
      cluster.server(1).flags.push('--config', cluster.configure(cluster.server(1), 'own.conf', 'node-name: cp1\n'));
      await assertSucceeds(cluster, planRestore(cluster));
      assertRestored(cluster);
    });

    const random = seededRandom(program === 'k3s' ? 1 : 2);
    const tokenPlaces = Object.entries({ ...places, 'token-file': inTokenFile });
    for (let index = 0; index < 2 * tokenPlaces.length; index++) {
      // The place that counts has the right token in every second case, and the others have the opposite.
      const isRight = index % 2 === 0;
      const chosen = tokenPlaces.slice(0, index >> 1).filter(() => random.below(3) === 0);
      chosen.push(tokenPlaces[index >> 1] as [string, Place]);
      const number = 1 + random.below(2);
      const right = random.pick([clusterPassword, fullToken(clusterPassword)]);
      const [urlPlace, setUrl] = random.pick(Object.entries(places));
      const title = `${isRight ? 'the right' : 'a wrong'} token on server ${number} in ${chosen.map(([name]) => name).join(' below ')}`;
      it(`${isRight ? 'restore' : 'stop nothing'} with ${title}, and the URL in ${urlPlace} @slow`, async () => {
        const cluster = create({ roles: ['all', 'all'] }, false);
        setUrl(cluster, cluster.server(2), 'server', `https://cp1.example:${cluster.port}`);
        inConfig(cluster, cluster.server(3 - number), 'token', clusterPassword);
        for (const [at, [, place]] of chosen.entries()) {
          const isLast = at === chosen.length - 1;
          place(cluster, cluster.server(number), 'token', isLast === isRight ? right : 'password-of-nobody');
        }
        if (isRight) {
          await assertSucceeds(cluster, planRestore(cluster));
          assertRestored(cluster);
        } else {
          await assertRefuses(cluster, planRestore(cluster), /token that the cluster had/);
        }
      });
    }

    const remove = ({ shell }: RancherCluster, path: string) => rmSync(shell.path('10.0.0.3', path));
    const addFile = (cluster: RancherCluster, text: string) =>
      cluster.configure(cluster.server(3), 'config.yaml.d/99.yaml', text);
    type Obstacle = readonly [name: string, message: RegExp, cause: (cluster: RancherCluster) => unknown];
    const commonObstacles = presentItems<Obstacle>([
      ['the program is missing', /does not start the program/, each => remove(each, `/usr/local/bin/${program}`)],
      ['flock is missing', /flock is not installed/, each => remove(each, '/bin/flock')],
      ['curl is missing', /curl is not installed/, each => remove(each, '/bin/curl')],
      ['a server has no URL to join', /Set server/, each => addFile(each, 'server: ""\n')],
      ['a server has its token only in server/token', /Set token/, each => addFile(each, 'token:\n')],
      ['a token-file is missing', /token-file/, each => addFile(each, 'token-file: /nowhere\n')],
      ['a server would join itself', /Set server/, each => addFile(each, `server: https://10.0.0.3:${each.port}\n`)],
      ['the unit has a different data directory', /data directory/, each => each.server(3).flags.push('-d', '/other')],
      [
        'the data directory is a mount point',
        /mount point/,
        ({ shell }) => {
          shell.intercept = call => (call.program === 'mountpoint' ? '' : undefined);
        },
      ],
      program === 'rke2' && [
        'the script that ends Pods is missing',
        /killall/,
        each => remove(each, '/usr/local/bin/rke2-killall.sh'),
      ],
    ]);
    const restoreObstacles: readonly Obstacle[] = [
      ['the first server has a URL', /Remove server/, each => inConfig(each, each.server(1), 'server', 'https://a')],
      ['only the unit has node-ip', /Copy node-ip/, each => each.server(1).flags.push('--node-ip', '10.0.0.1')],
      [
        'only a variable of the unit has node-name',
        /Copy node-name/,
        each => Object.assign(each.server(1).variables, { [`${program.toUpperCase()}_NODE_NAME`]: 'cp1' }),
      ],
      [
        'only the unit has secrets-encryption',
        /Copy secrets-encryption/,
        each => each.server(1).flags.push('--secrets-encryption'),
      ],
      [
        'a server would join one that starts after it',
        /Set server to https:..10\.0\.0\.1:/,
        each => each.configure(each.server(2), 'config.yaml.d/99.yaml', `server: https://cp3.example:${each.port}\n`),
      ],
    ];
    for (const [name, message, cause] of [...commonObstacles, ...restoreObstacles]) {
      it(`stop nothing for a restore if ${name} @slow`, async () => {
        const cluster = create();
        cause(cluster);
        await assertRefuses(cluster, planRestore(cluster), message);
      });
    }

    it('stop nothing for a restore if a server would join a machine that is gone @slow', async () => {
      const cluster = create();
      addFile(cluster, `server: https://10.0.0.2:${cluster.port}\n`);
      await assertRefuses(cluster, planRestore(cluster, { gone: [memberNameOf(2)] }), /Set server to/);
    });

    for (const [name, word, skipped] of [
      ['the reset', /--cluster-reset/, 0],
      ['the first start', /^start/, 0],
      ['the start of the second server', /^start/, 1],
    ] as const) {
      it(`continue a restore after a failure of ${name} @slow`, async () => {
        const cluster = create({ roles: ['all', 'all'] });
        await interrupt(cluster, planRestore(cluster), word, skipped);
        assertRestored(cluster);
      });
    }

    function createWithBrokenMember(options: Partial<RancherOptions> = {}): RancherCluster {
      const cluster = create(options);
      Object.assign(cluster.server(3), { isRunning: false, isEtcdRunning: false });
      return cluster;
    }

    function assertReplaced(cluster: RancherCluster): void {
      assert.equal(cluster.servedBy(cluster.server(3)), 'old');
      assert.equal(cluster.nodes.get('cp3'), 'cp3-11111113');
      assert.deepEqual(
        cluster.changes.filter(change => change !== 'stop 10.0.0.3'),
        ['delete cp3'],
      );
    }

    for (const [name, options] of layouts) {
      for (const isServing of [false, true]) {
        it(`replace a member that ${isServing ? 'serves' : 'is down'} once, with ${name} @slow`, async () => {
          const cluster = isServing ? create(options) : createWithBrokenMember(options);
          cluster.shell.environment = { KUBECONFIG: '/of/a/different/cluster' };
          const dataDirectory = options.dataFolder && `${options.dataFolder}/server/db/etcd`;
          const blocks = printRejoin(program, { isServing, node: setupOf(program, 3, { dataDirectory }) });
          await assertSucceeds(cluster, blocks);
          await cluster.shell.pasteAll(blocks);
          assertReplaced(cluster);
        });
      }
    }

    const rejoinObstacles: readonly Obstacle[] = [
      ['its token is wrong', /refuses the token/, each => addFile(each, 'token: password-of-nobody\n')],
      ['the server to join is gone', /does not answer/, each => addFile(each, 'server: https://10.0.0.9:6443\n')],
      ['its Node is gone', /etcdscope member remove/, ({ nodes }) => nodes.delete('cp3')],
      [
        'a second member is down',
        /Not all other members/,
        each => Object.assign(each.server(2), { isRunning: false, isEtcdRunning: false }),
      ],
      [
        'the machine has a different member',
        /not the node/,
        each => each.store(each.server(3), 'server/db/etcd/config', 'listen-peer-urls: https://10.0.0.2:2380\n'),
      ],
    ];
    for (const [name, message, cause] of [...commonObstacles, ...rejoinObstacles]) {
      it(`stop no member for a replacement if ${name} @slow`, async () => {
        const cluster = create();
        cause(cluster);
        await assertRefuses(cluster, printRejoin(program, { isServing: true }), message);
      });
    }

    it('stop no member for a replacement if no other server has an API server @slow', async () => {
      const cluster = create({ roles: ['etcd', 'etcd', 'all'] });
      await assertRefuses(cluster, printRejoin(program, { isServing: true }), /API server/);
    });

    it('stop no member that is healthy again, on a server that runs only etcd @slow', async () => {
      await assertRefuses(create({ roles: split }), printRejoin(program), /healthy\. Diagnose/);
    });

    for (const word of [/ delete node/, /^start/]) {
      it(`continue a replacement after a failure of ${word.source.replace(/^./, '')} @slow`, async () => {
        const cluster = create();
        await interrupt(cluster, printRejoin(program, { isServing: true }), word);
        assertReplaced(cluster);
      });
    }

    it('renew certificates with the program of the unit, and stop nothing if it is missing @slow', async () => {
      const cluster = create({ binFolder: '/opt/bin' });
      const blocks = printSteps([{ kind: 'renewCertificates', node: setupOf(program, 3) }], '');
      await assertSucceeds(cluster, blocks);
      cluster.changes.length = 0;
      remove(cluster, `/opt/bin/${program}`);
      await assertRefuses(cluster, blocks, /does not start the program/);
    });
  });
}
