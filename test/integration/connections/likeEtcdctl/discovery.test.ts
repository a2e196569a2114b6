/** The setups follow etcd-io/etcd, client/pkg/srv/srv.go and `endpointsFromCmd` in etcdctl/ctlv3/command/global.go. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { freePorts } from '#test/support/etcd/freePorts';
import { type NameServer, startNameServer } from '#test/support/nameServer';
import { orSkip } from '#test/support/reach/debianPrograms';
import { type ComparedCluster, fillIn, parseSetup, startCompared } from './clusters';
import { compareWithEtcdctl, connects, type Expectation, fails, refused } from './comparison';

/** The only name in the certificate of the cluster with TLS. */
const member = 'elsewhere.example';

const rows: readonly (readonly [line: string, expected: Expectation])[] = [
  ['--discovery-srv=plain.test', connects],
  ['-d plain.test.', connects],
  ['ETCDCTL_DISCOVERY_SRV=plain.test', connects],
  ['ETCDCTL_DISCOVERY_SRV=plain.test ETCDCTL_DISCOVERY_SRV_NAME=blue', connects],
  ['-d plain.test --discovery-srv-name=green', fails(/_etcd-client-green\._tcp\.plain\.test/)],
  ['-d missing.test', fails(/no SRV record/)],
  ['-d silent.test', fails(/DNS did not answer/)],
  ['-d none.test', fails(/no SRV record/)],
  ['-d example --cacert=ca.crt', connects],
  ['-d example --cacert=ca.crt --user=root:secret', connects],
  ['-d example SSL_CERT_FILE=ca.crt --user=root:secret', connects],
  ['-d example', fails(/--cacert/)],
  ['-d both.test --cacert=ca.crt', connects],
  // The guide of etcd says that the domain is then verified. gRPC replaces that name with the target.
  [`-d ${member} --insecure-discovery=false --cacert=ca.crt`, fails(/outside elsewhere\.example/)],
  ['-d example ETCDCTL_INSECURE_DISCOVERY=false --cacert=ca.crt', connects],
  ['-d plain.test --insecure-discovery=false', fails(/without TLS.*--insecure-discovery/)],
  ['-d plain.test --endpoints={dead}', refused(/only one of --endpoints and --discovery-srv/)],
  ['-d plain.test ETCDCTL_ENDPOINTS={dead}', { result: 'connects', warning: /ETCDCTL_ENDPOINTS has no effect/ }],
  // Whoever forges the answers of DNS chooses these targets.
  ['-d plain.test --user=root:secret', refused(/without TLS.*password/)],
  ['-d plain.test --cacert=ca.crt', refused(/without TLS.*--cacert/)],
  ['-d both.test SSL_CERT_FILE=ca.crt', refused(/elsewhere\.example.* outside both\.test/)],
  ['-d both.test --cacert=ca.crt --user=root:secret', refused(/elsewhere\.example.* outside both\.test/)],
  ['-d where.example --cacert=ca.crt --user=root:secret', refused(/outside where\.example/)],
  ['--endpoints=behind.test:2379 HTTPS_PROXY=http://{proxy}', refused(/does not use HTTPS_PROXY/)],
  ['--endpoints=behind.test:2379', fails(/has no address/)],
];

describe('names in DNS, compared with etcdctl @slow', function () {
  this.timeout(60_000);
  let plain: ComparedCluster;
  let secure: ComparedCluster;
  let names: NameServer;
  let proxy: Server;
  let dead = '';

  before(async function () {
    [plain, secure] = await Promise.all([startCompared(), startCompared({ tls: 'server' })]);
    await secure.etcd.useServerCertificate(secure.etcd.certificates?.wrongHostServer ?? { certificate: '', key: '' });
    const [deadPort] = await freePorts(1);
    dead = `127.0.0.1:${deadPort}`;
    const plainTarget = `a.plain.test:${plain.port}`;
    const secureTarget = `${member}:${secure.port}`;
    const services = {
      '_etcd-client._tcp.plain.test': [plainTarget],
      '_etcd-client-blue._tcp.plain.test': [`a.plain.test:${deadPort}`, plainTarget],
      '_etcd-client-ssl._tcp.example': [secureTarget],
      [`_etcd-client-ssl._tcp.${member}`]: [`a.plain.test:${secure.port}`],
      '_etcd-client-ssl._tcp.where.example': [secureTarget],
      '_etcd-client-ssl._tcp.both.test': [secureTarget],
      '_etcd-client._tcp.both.test': [`a.plain.test:${deadPort}`],
      '_etcd-client._tcp.none.test': ['.:0'],
      '_etcd-client-ssl._tcp.silent.test': 'silent',
    } as const;
    names = await orSkip(this, startNameServer({ hosts: ['a.plain.test', member], services }));
    proxy = createServer().on('connect', (_, caller) => {
      const target = connect(plain.port, '127.0.0.1').on('error', () => caller.destroy());
      caller.on('error', () => target.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      caller.pipe(target).pipe(caller);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
  });

  after(async () => {
    proxy?.close();
    await Promise.all([plain?.stop(), secure?.stop(), names?.stop()]);
  });

  for (const [line, expected] of rows) {
    it(`${expected.result}: ${line}`, () => {
      const setup = parseSetup(fillIn(line, { dead, proxy: `127.0.0.1:${(proxy.address() as AddressInfo).port}` }));
      return compareWithEtcdctl(
        plain.etcd.binaries,
        { ...setup, cwd: secure.folder, launcher: names.launcher },
        expected,
      );
    });
  }
});
