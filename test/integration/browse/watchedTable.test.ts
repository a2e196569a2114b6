import assert from 'node:assert/strict';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { recordedSnapshot } from '#test/support/kubectlTables';
import { startTcpProxy } from '#test/support/tcpProxy';

describe('get --watch', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  const stops: (() => unknown)[] = [];
  before(async () => {
    etcd = await startEtcd();
  });
  beforeEach(async () => {
    await etcd.etcdctl(['del', '--prefix', '/registry/']);
    await putPod('shop/web', 'Pending');
  });
  afterEach(() => Promise.all(stops.splice(0).map(stop => stop())));
  after(() => etcd?.stop());

  function putPod(path: string, phase: string, app = 'web'): Promise<string> {
    const spec = { nodeName: 'node1', containers: [{ name: 'app' }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { labels: { app } }, spec, status: { phase } };
    return etcd.etcdctl(['put', `/registry/pods/${path}`, JSON.stringify(pod)]);
  }

  function watch(words: string, endpoint = etcd.endpoints.join()) {
    const child = startCommandLine(['get', ...words.split(' '), `--endpoints=${endpoint}`]);
    stops.push(() => child.kill());
    const printed = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream].on('data', chunk => (printed[stream] += chunk));
    }
    const waitFor = (pattern: RegExp, stream: keyof typeof printed = 'stdout') =>
      eventually(`${pattern} in ${stream}`, () => assert.match(printed[stream], pattern), 30_000);
    return { child, end: ended(child), waitFor };
  }

  it('prints the table, then each change of a selected object, and ends with 0 after Ctrl+C', async () => {
    const { child, end, waitFor } = watch('-w pods -A -l app=web');
    await waitFor(/Pending/);
    await putPod('shop/db', 'Running', 'db');
    await putPod('shop/web', 'Running');
    await waitFor(/Running/);
    await putPod('other/long-name', 'Pending');
    await waitFor(/long-name/);
    await etcd.etcdctl(['del', '/registry/pods/other/long-name']);
    await putPod('shop/web', 'Failed', 'unselected');
    await putPod('shop/last', 'Pending');
    await waitFor(/last/);
    child.kill('SIGINT');
    const { code, stdout, stderr } = await end;
    assert.deepEqual(stdout.split('\n'), [
      'NAMESPACE   NAME   READY   STATUS    RESTARTS   AGE',
      'shop        web    0/1     Pending   0          <unknown>',
      'shop        web    0/1     Running   0          <unknown>',
      'other       long-name   0/1     Pending   0          <unknown>',
      'other       long-name   0/1     Pending   0          <unknown>',
      'shop        web         0/1     Running   0          <unknown>',
      'shop        last        0/1     Pending   0          <unknown>',
      '',
    ]);
    assert.deepEqual([code, stderr], [0, '']);
  });

  it('follows one object with its wide columns, and ends when the pipe is closed', async () => {
    const { child, end, waitFor } = watch('pod web -n shop --watch -o wide');
    await waitFor(/^NAME .* NODE .*\nweb .* node1 /);
    await putPod('shop/web-2', 'Failed');
    await putPod('shop/web', 'Running');
    await waitFor(/Running/);
    child.stdout.destroy();
    await putPod('shop/web', 'Succeeded');
    const { code, stdout, stderr } = await end;
    assert.doesNotMatch(stdout, /web-2/);
    assert.deepEqual([code, stderr], [0, '']);
  });

  it('prints the heading with the first object, and no control characters', async () => {
    const { waitFor } = watch('pods -n empty -w');
    await waitFor(/No objects were found/, 'stderr');
    await putPod('empty/first', 'Bad\u001b[2J');
    await waitFor(/^NAME .*\nfirst +0\/1 +Bad\P{Cc}+\n$/u);
  });

  it('says once that it has lost the cluster, and prints what it has missed @slow', async () => {
    const proxy = await startTcpProxy(Number(new URL(etcd.endpoints.join()).port));
    stops.push(() => proxy.close());
    await putPod('shop/gone', 'Pending');
    const { child, end, waitFor } = watch('pods -n shop -w', `http://127.0.0.1:${proxy.port}`);
    await waitFor(/Pending/);
    // Nothing listens at this port.
    proxy.redirect(1);
    proxy.cut();
    await waitFor(/ago/, 'stderr');
    await putPod('shop/web', 'Running');
    await etcd.etcdctl(['del', '/registry/pods/shop/gone']);
    proxy.redirect(proxy.targetPort);
    await waitFor(/Running/);
    await waitFor(/live again/, 'stderr');
    child.kill('SIGINT');
    const { code, stdout, stderr } = await end;
    assert.equal(code, 1);
    assert.match(
      stderr,
      /^[\d :-]+ UTC: Not current: .* ago\.\ngone was deleted\.\n[\d :-]+ UTC: The table is live again\..*\nChanges can be missing.*\n$/,
    );
    assert.equal(stdout.match(/gone/g)?.length, 1);
  });

  it('refuses what does not change or has no table', async () => {
    const refusals = {
      'pods -A --at 2': /earlier revision does not change/,
      'all -A': /Only one type/,
      'pods -A -o yaml': /only with the default output and -o wide/,
      'pods -A -o markdown': /only with the default output and -o wide/,
      '/app/config': /require a type or an object/,
      'pod/web -n shop -l app=web': /is no type/,
      'pod/missing -n shop': /does not exist/,
    };
    for (const [words, sentence] of Object.entries(refusals)) {
      const { stdout, stderr } = await runCommandLine([
        'get',
        ...words.split(' '),
        '-w',
        `--endpoints=${etcd.endpoints}`,
      ]);
      assert.match(stderr, sentence);
      assert.equal(stdout, '');
    }
    const { stderr } = await runCommandLine(['get', 'pods', '-w', '--snapshot', recordedSnapshot]);
    assert.match(stderr, /A file does not change/);
  });

  it('takes -w before a format as etcdctl does', async () => {
    for (const words of [['-w', 'name'], ['-wname']]) {
      const { stdout, stderr } = await runCommandLine(['get', 'all', '-A', ...words, `--endpoints=${etcd.endpoints}`]);
      assert.deepEqual([stdout, stderr], ['/registry/pods/shop/web\n', '']);
    }
  });
});
