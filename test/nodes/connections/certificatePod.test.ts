import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { importBusybox } from '#test/support/nodes/importBusybox';
import { pki } from '#test/support/nodes/stagedFaults';
import { type Nodes, startNodes } from '#test/support/nodes/startNodes';
import { orSkip } from '#test/support/reach/debianPrograms';

const context = 'kubernetes-admin@kubernetes';
const source = `--kube-context ${context}`;
const read = `etcdscope get ns/default ${source}`;
const worked = /name: default.*exit 0$/s;
const ourPods = 'pods -n kube-system -l app.kubernetes.io/name=etcdscope-certificates';
const keyFile = `${pki}/etcd/healthcheck-client.key`;

/** Records each verb, and then runs the real kubectl. The variable FAULT makes one call hang, or lose its answer. */
const recordingKubectl = `#!/bin/sh
echo "$1" >>/tmp/verbs
case "$FAULT $1" in
  'hang exec') touch /tmp/hanging; exec sleep 600 ;;
  'lose create') /usr/bin/kubectl "$@" >/dev/null; exit 1 ;;
  'late create') pod=$(cat); (sleep 2; echo "$pod" | /usr/bin/kubectl "$@") >/dev/null 2>&1 & exit 1 ;;
esac
exec /usr/bin/kubectl "$@"`;

describe('the certificates of a real node, with kubectl alone', function () {
  this.timeout(600_000);
  let nodes: Nodes;
  before(async function () {
    nodes = await orSkip(this, startNodes());
    await nodes.reset(1);
    await orSkip(this, importBusybox(nodes, 'cp1', 'busybox:1.37.0', ['sleep', 'cat']));
    await writeFile(join(nodes.share, 'kubectl'), recordingKubectl, { mode: 0o755 });
    await nodes.on(
      'desk',
      `rm /usr/bin/ssh; cp /share/kubectl /usr/local/bin/
      timeout 120 sh -c 'until kubectl get -n kube-system pod/etcd-cp1 serviceaccount/default; do sleep 1; done'`,
    );
  });
  beforeEach(() => nodes.on('desk', 'rm -f /tmp/hanging; : >/tmp/verbs'));
  afterEach('no Pod is left, and the kubelet has not crashed', async () => {
    assert.equal(await nodes.on('desk', `kubectl get ${ourPods} -o name`), '');
    assert.equal(await nodes.on('cp1', 'systemctl show --value -p NRestarts kubelet'), '0\n');
  });
  after(() => nodes?.stop());

  async function expectOutput(commands: string, expected: RegExp): Promise<void> {
    assert.match((await nodes.on('desk', `set +e; { ${commands}; } 2>&1; echo exit $?`)).trim(), expected);
  }
  const countCreated = async () => Number(await nodes.on('desk', 'grep -c create /tmp/verbs || true'));
  const inTerminal = (answer: string) => `echo ${answer} | script -qec '${read}' /dev/null`;
  /** Sends a signal once the Pod runs. */
  const interrupted = (signal: string) =>
    `FAULT=hang ${read} --create-pod & timeout 90 sh -c 'until [ -e /tmp/hanging ]; do sleep 0.2; done'; kill -${signal} $!; wait $!`;

  async function settingsWith(...entries: readonly object[]): Promise<string> {
    const connections = entries.map(entry => ({ name: 'lab', endpoints: ['https://10.77.0.11:2379'], ...entry }));
    await writeFile(join(nodes.share, 'settings.json'), JSON.stringify({ 'etcdscope.connections': connections }));
    return '--settings /share/settings.json';
  }
  const kubectl = { context, namespace: 'kube-system', selector: 'component=etcd' };
  const throughPod = { kubectl, tls: { source: 'pod' } };

  it('are read after a question, with the option, and by the plugin', async () => {
    await expectOutput(
      inTerminal('y'),
      /Namespace: kube-system\s+Node: cp1\s+Image: busybox:1.37.0.*name: default.*exit 0$/s,
    );
    await expectOutput(`${read} --create-pod`, worked);
    const plugin = '#!/bin/bash\nexec -a kubectl-etcdscope /share/node /share/dist/etcdscope.mjs "$@"';
    await writeFile(join(nodes.share, 'kubectl-etcdscope'), plugin, { mode: 0o755 });
    await expectOutput('PATH=$PATH:/share kubectl etcdscope get ns/default --create-pod', worked);
  });

  it('are read for a production cluster only with its name', async () => {
    const settings = await settingsWith({ production: true });
    const refused = /No Pod was created.*marked as production.*--create-pod --confirm=lab\s+exit 2$/s;
    await expectOutput(`${read} --create-pod ${settings}`, refused);
    await expectOutput(`${read} --create-pod --confirm other ${settings}`, refused);
    assert.equal(await countCreated(), 0);
    await expectOutput(`etcdscope put /app/a 1 --yes --confirm lab ${source} --create-pod ${settings}`, /exit 0$/);
    assert.equal(await countCreated(), 1);
    // The deletion of a prefix asks for a different text than the Pod.
    const deletion = 'etcdscope delete /app/ --prefix --yes --confirm lab --confirm /app/';
    await expectOutput(`${deletion} ${source} --create-pod ${settings}`, /Deleted.*exit 0$/s);
  });

  it('leave the key in no other file or log', async () => {
    await expectOutput(`${read} --create-pod`, worked);
    const line = (await nodes.on('cp1', `sed -n 5p ${keyFile}`)).trim();
    const search = `grep -rlsF -D skip '${line}' /etc /home /root /run /share /tmp /var || true; journalctl | grep -F '${line}' || true`;
    assert.equal(await nodes.on('desk', search), '');
    assert.equal(await nodes.on('cp1', search), `${keyFile}\n`);
  });

  it('are not read without consent', async () => {
    await expectOutput(inTerminal('n'), /No Pod was created.*exit 2$/s);
    await expectOutput(`etcdscope put /app/a 2 --yes ${source}`, /kube-system on the node cp1.*--create-pod.*exit 2$/s);
    await expectOutput(`etcdscope health -c lab ${await settingsWith(throughPod)}`, /--create-pod.*exit 2$/s);
    await expectOutput(`etcdscope complete get ${source} --create-pod /`, /exit \d+$/);
    assert.equal(await countCreated(), 0);
  });

  it('are not read for a read-only connection, or for any other way to its cluster', async () => {
    const refused = /No Pod was created.*'lab' is read-only.*--ssh.*exit 2$/s;
    const own = await settingsWith({ ...throughPod, readOnly: true });
    await expectOutput(`etcdscope health -c lab --create-pod ${own}`, refused);
    for (const way of [throughPod, {}, { ssh: 'cp1', endpoints: ['https://127.0.0.1:2379'] }]) {
      await expectOutput(`${read} --create-pod ${await settingsWith({ ...way, readOnly: true })}`, refused);
    }
    assert.equal(await countCreated(), 0);
  });

  it('are not read for an agent', async () => {
    const client = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'test', version: '1' } };
    const call = { name: 'etcd_read', arguments: { connection: 'cluster', what: 'get', key: '/app/a' } };
    const messages = [
      { id: 1, method: 'initialize', params: client },
      { method: 'notifications/initialized' },
      { id: 2, method: 'tools/call', params: call },
    ].map(message => `echo '${JSON.stringify({ jsonrpc: '2.0', ...message })}'`);
    const untilAnswered = `timeout 60 sh -c 'until grep -qs isError /tmp/answers; do sleep 0.2; done'`;
    await expectOutput(
      `{ ${messages.join('; ')}; ${untilAnswered}; } | etcdscope mcp ${source} --create-pod | tee /tmp/answers`,
      /agents never create the Pod/,
    );
    assert.equal(await countCreated(), 0);
  });

  it('leave no Pod after Ctrl+C, or if the answer to its creation is lost', async () => {
    await expectOutput(interrupted('INT'), /exit 130$/);
    await expectOutput(`FAULT=lose ${read} --create-pod`, /exit 2$/);
    await expectOutput(`FAULT=late ${read} --create-pod`, /exit 2$/);
  });

  it('come from a Pod with the least privileges, which ends if the command is killed', async () => {
    await expectOutput(interrupted('KILL'), /exit 137$/);
    const [{ metadata, spec }] = JSON.parse(await nodes.on('desk', `kubectl get ${ourPods} -o json`)).items;
    assert.deepEqual(
      spec.volumes.map(({ hostPath }: { hostPath: unknown }) => hostPath),
      ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map(name => ({
        path: `${pki}/etcd/${name}`,
        type: 'File',
      })),
    );
    assert.deepEqual(spec.containers[0].resources, {});
    const inPod = `kubectl exec -n kube-system ${metadata.name} -- busybox`;
    await expectOutput(`${inPod} cat /proc/1/status`, /CapBnd:\s+0+\n.*NoNewPrivs:\s+1\nSeccomp:\s+2\n/s);
    await expectOutput(`${inPod} touch /new /certificates/keyFile`, /(Read-only file system.*){2}/s);
    await expectOutput(`${inPod} ls /var/run/secrets`, /No such file/);
    await expectOutput(`kubectl logs -n kube-system ${metadata.name}`, /^exit 0$/);
    // A second command leaves this Pod alone.
    await expectOutput(`${read} --create-pod`, worked);
    await nodes.on(
      'cp1',
      `timeout 180 sh -c 'until kubectl get ${ourPods} -o jsonpath={..phase} | grep -E "Failed|Succeeded"; do sleep 2; done'
      test -z "$(crictl ps -q --name certificates)"; kubectl delete ${ourPods}`,
    );
  });

  it('say which permission is missing', async () => {
    await nodes.on(
      'desk',
      `kubectl create serviceaccount limited; kubectl create clusterrole limited --verb=get,list --resource=pods
      kubectl create clusterrolebinding limited --clusterrole=limited --serviceaccount=default:limited
      kubectl config set-credentials limited --token="$(kubectl create token limited)"
      kubectl config set-context limited --cluster=kubernetes --user=limited`,
    );
    const limited = 'etcdscope health --kube-context limited --create-pod';
    await expectOutput(limited, /You cannot create Pods in kube-system.*exit 2$/s);
    await nodes.on(
      'desk',
      `kubectl patch clusterrole limited --type=json -p '[{"op":"add","path":"/rules/0/verbs/-","value":"create"}]'`,
    );
    await expectOutput(
      limited,
      /could not be deleted.*kubectl delete pod -n kube-system etcdscope-.*pods\/exec.*exit 2$/s,
    );
    await nodes.on('desk', `kubectl delete ${ourPods}`);
  });

  it('say which admission refuses the Pod', async () => {
    const label = 'kubectl label namespace kube-system pod-security.kubernetes.io/enforce';
    await nodes.on('desk', `${label}=baseline`);
    await expectOutput(`${read} --create-pod`, /Pod Security admission refused.*exit 2$/s);
    await nodes.on('desk', `${label}-; kubectl create quota none -n kube-system --hard=pods=0; sleep 3`);
    await expectOutput(`${read} --create-pod`, /a quota refused.*exit 2$/s);
    await nodes.on('desk', 'kubectl delete quota none -n kube-system');
  });

  it('say what is wrong with the image', async () => {
    await expectOutput(
      `${read} --create-pod --pod-image absent:1`,
      /cannot pull the image absent:1.*--pod-image.*exit 2$/s,
    );
    const settings = await settingsWith({ ...throughPod, kubectl: { ...kubectl, podImage: 'only-cat:1' } });
    await importBusybox(nodes, 'cp1', 'only-cat:1', ['cat']);
    await expectOutput(`etcdscope health -c lab --create-pod ${settings}`, /only-cat:1 cannot run sleep and cat/);
    await importBusybox(nodes, 'cp1', 'only-sleep:1', ['sleep']);
    await expectOutput(`${read} --create-pod --pod-image only-sleep:1`, /only-sleep:1 cannot run sleep and cat/);
  });

  it('say what is wrong with the node', async () => {
    await nodes.on('cp1', `chown admin ${keyFile}`);
    await expectOutput(`${read} --create-pod`, /cannot read cp1:.*healthcheck-client.key.*exit 2$/s);
    await nodes.on('cp1', `rm ${keyFile}`);
    await expectOutput(`${read} --create-pod`, /cp1:.*healthcheck-client.key does not exist.*exit 2$/s);
    await nodes.on('cp1', 'systemctl stop kubelet');
    await expectOutput(`${read} --create-pod`, /The kubelet of cp1 does not respond.*exit 2$/s);
  });
});
