/**
 * Messages that contain credentials, and ordinary ones that must stay readable. Every place that shows the text of an
 * Event, a condition or a log is tested with both lists.
 */

/** Each part of each credential below contains one of these words, also where it is base64 or a list of bytes. */
export const leak = /summer|leak|winter|bGVha|108 101|0x6c|4711/i;

const base64 = (text: string) => Buffer.from(text).toString('base64');

const assignments = [
  'DB_PASSWORD="Summer leak1"',
  'DB_PASSWORD=Summer;leak3',
  'DB_PASSWORD=Summer leak',
  'password=a&leak',
  'password=no&leak',
  'password="no leak"',
  'password=&leak',
  "password='Summer''s leak' was refused",
  `password='Summer'"'"' leak' was refused`,
  'password="Summer" leak "winter" was refused',
  'password="Summer\\" leak',
  'password=`Summer leak`',
  'password := "Summer leak"',
  'Map(user -> app, password -> leak)',
  "{'password' => 'Summer leak'}",
  'env[DB_PASSWORD]=leak',
  'data[password]: Invalid value: "leak": too short',
  'login with Summer&leak failed: password=Summer&leak',
  'login with password: leak was refused',
  'the password for admin is leak',
  'cannot set password to "leak"',
  'invalid token "leak"',
  'wrong API key: leak',
  'the token is leak1',
  'the password is: leak',
  'refused the credentials app:leak',
  'Secret "db" is invalid: data[a]: Invalid value: "leak"',
  'Server=db;User Id=sa;Pwd={Summer;leak};Database=shop',
  "host=db user=app password='Summer \\' leak' dbname=shop",
  '<password>Summer leak</password>',
  '<property name="password" value="Summer leak"/>',
  "ALTER USER app IDENTIFIED BY 'Summer''leak'",
];

const jsonAndYaml = [
  '{"password":"Summer&leak2"}',
  '{"password":"Summer\\"leak\\\\","user":"app"}',
  '{"password":["Summer","leak"]}',
  '{"password":4711}',
  '{"password"\n:\n"leak"}',
  '{"pass\\u0077ord":"leak"}',
  JSON.stringify(JSON.stringify(JSON.stringify({ password: 'Summer " leak' }))),
  '{"env":[{"value":"Summer leak","name":"DB_PASSWORD"}]}',
  'refused {"apiVersion":"v1","data":{"a":"bGVhaw=="},"kind":"Secret"}',
  'refused {"metadata":{"annotations":{"a":"leak"}},"kind":"Secret"}',
  'error when applying patch: {"stringData":{"a":"rpc error: x","b":"leak"}}',
  '{"data":{"a":"bGVhaw=="}}',
  '{"d":"leak","kty":"EC"}',
  'cannot read:\npassword: |\n  Summer\n  leak',
  'cannot read:\n- name: DB_PASSWORD\n  value: Summer leak',
  'cannot read:\napiVersion: v1\ndata:\n  a: bGVhaw==\nkind: Secret',
  'cannot read apiVersion: v1 stringData: a: leak kind: Secret',
];

const valuesOfGo = [
  'refused map[apiVersion:v1 data:map[a:bGVhaw==] kind:Secret]',
  'refused &{map["data":map["a":"bGVhaw=="]]}',
  'refused map[db.password:Summer leak user:app]',
  'refused map[credentials:leak]',
  'refused map[name:DB_PASSWORD value:leak]',
  'refused {User:app Password:4711}',
  'refused main.Config{User:"app", Password:"Summer leak"}',
  'refused &Secret{ObjectMeta:{db shop},Data:map[string][]byte{a: [108 101 97 107],},}',
  'refused Data:map[string][]uint8{"a":[]uint8{0x6c, 0x65}}',
  'refused EnvVar{Name:DB,Value:Summer leak,ValueFrom:nil,}',
  'refused [{DB_PASSWORD leak nil}]',
  'request authenticate:<name:"root" simple_token:"leak.12" >',
];

/** What Go 1.26 says about a PostgreSQL URL with such a password. kine and k3s end with these errors. */
export const datastoreErrors: readonly string[] = [
  'parse "postgres://k3s:Summer2026": invalid port ":Summer2026" after host',
  'parse "postgres://k3s:Summer/leak@db:5432/k3s": invalid port ":Summer" after host',
  'parse "postgres://k3s:Summer?leak@db:5432/k3s": invalid port ":Summer" after host',
  'parse "postgres://k3s:Summer%leak@db:5432/k3s": invalid URL escape "%le"',
  'parse "postgres://k3s:Summer leak@db:5432/k3s": net/url: invalid userinfo',
  'parse "postgres://k3s:Summer\\"leak@db:5432/k3s": net/url: invalid userinfo',
  'parse "postgres://k3s:Summer@leak winter": invalid character " " in host name',
];

const addresses = [
  ...datastoreErrors,
  'failed to parse as URL (invalid port ":Summer" after host)',
  'parse "http://proxy:Summer": invalid port ":Summer" after host',
  'cannot reach postgres://app:Summer@leak/winter@db/shop',
  'cannot reach postgres://app:Summer@leak winter@db/shop',
  'cannot reach postgres://app:4711/leak@db/shop',
  'cannot reach amqp://app:Summer"leak@mq',
  'cannot reach postgres://app:Summer://leak@db',
  'cannot reach https://leak12345678@git.example/shop',
  'cannot reach redis://:leak@cache:6379',
  'cannot reach https://app:Summer#leak@git.example/shop',
  'cannot reach mongodb+srv://app:Summer',
  'cannot reach https://app:Summer',
  'cannot reach app:Summer leak:winter@tcp(db:3306)/shop',
  'cannot reach app:leak@db/shop',
  'cannot reach jdbc:oracle:thin:app/leak@db:1521',
  'cannot reach jdbc:mysql://db/shop?user=app&password=Summer&leak',
  'Get "https://api.example/?access_token=leak": EOF',
];

const headersAndFlags = [
  'sent Authorization: Token leak',
  'sent map[Authorization:[Basic bGVhazp4] Accept:[*/*]]',
  'sent X-Api-Key:leak',
  'sent Cookie: a=1; session=leak',
  'ran app --password Summer leak',
  'ran app --password="Summer leak"',
  'ran [--token leak]',
  'ran ["app","--token","leak"]',
  "ran mysql -u app -p'Summer leak'",
  'ran curl -u "app:Summer leak" https://api.example',
  'ran etcdctl user add root:leak',
  'ran etcdctl put /a leak',
  'ran kubectl create secret generic db --from-literal=a=leak',
  'ran setenv DB_PASS leak',
  'invalid value "leak" for flag -password: parse error',
  "called putenv('DB_PASSWORD', 'leak')",
];

const disguises = [
  'sent password%3DSummer%20leak',
  'sent postgres%3A%2F%2Fapp%3Aleak%40db',
  'sent &quot;password&quot;:&quot;leak&quot;',
  'sent \\x22password\\x22:\\x22leak\\x22',
  'sent \u001b[36mpassword\u001b[0m=leak',
  'sent pass\u200bword=leak',
  'sent password：leak',
  `sent ${base64('leak pwd=abc')}`,
  'read leak\n-----END PRIVATE KEY-----',
  `${'token=leak '.repeat(150)}pwd=leak`,
];

export const hostileMessages: readonly string[] = [
  ...assignments,
  ...jsonAndYaml,
  ...valuesOfGo,
  ...addresses,
  ...headersAndFlags,
  ...disguises,
];

/** Events and log lines of the fixtures that come close to the forms above, and similar errors of common programs. */
export const ordinaryMessages: readonly string[] = [
  'Error creating: Internal error occurred: failed calling webhook "validate.image-policy.acme.io": failed to call webhook: Post "https://image-policy-webhook.platform.svc:443/validate?timeout=5s": service "image-policy-webhook" not found',
  'Failed to pull image "reg/app:1": pull access denied: no basic auth credentials',
  'Scaled up replica set external-secrets-5cc9bb8898 from 0 to 1',
  "Error: couldn't find key api-key in Secret shop/payments-credentials",
  "Error: couldn't find key password in Secret pay/db",
  'Successfully assigned shop/auth-7c876d5d67-bbl8j to worker-1',
  'Readiness probe failed: Get "http://10.244.0.219:8080/ready": context deadline exceeded (Client.Timeout exceeded while awaiting headers)',
  'Container image "registry.acme.io/card-vault/tokenizer:1.8.2" already present on machine',
  'Created container: tokenizer',
  "0/5 nodes are available: 1 node(s) had untolerated taint {example.com/gpu: present}, 4 node(s) didn't match Pod's node affinity/selector.",
  'auth: simple token is not cryptographically signed',
  'failed to reach the peer URL error=Get "http://127.0.23.32:25380/version": dial tcp 127.0.23.32:25380: connect: connection refused',
  'etcdserver: published {Name:etcd-1 ClientURLs:[http://127.0.7.101:25379]} to cluster 71c7c9322b58c04e',
  'embed: peerTLS: cert = /etc/etcd/pki/peer.crt, key = /etc/etcd/pki/peer.key, trusted-ca = /etc/etcd/pki/ca.crt, client-cert-auth = true, crl-file =',
  'tls: failed to verify certificate: x509: certificate signed by unknown authority (possibly because of "crypto/rsa: verification error" while trying to verify candidate authority certificate "etcd-ca")',
  // These are not in the fixtures.
  'MountVolume.SetUp failed for volume "tls" : secret "web-tls" not found',
  'MountVolume.SetUp failed for volume "kube-api-access-x7k2p" : failed to fetch token: Post "https://10.0.0.1:6443/api/v1/namespaces/shop/serviceaccounts/web/token": EOF',
  'failed to authorize: failed to fetch anonymous token: unexpected status: 403 Forbidden',
  'secrets "db" is forbidden: User "system:serviceaccount:external-secrets:default" cannot get resource "secrets"',
  'User "oidc:alice@example.com" cannot list resource "pods"',
  'Back-off pulling image "registry.example:5000/auth:v2@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"',
  'Back-off pulling image "external-secrets:main"',
  'spec.replicas: Invalid value: -1: must be greater than or equal to 0',
  'FATAL: password authentication failed for user "app" (SQLSTATE 28P01)',
  "Access denied for user 'app'@'10.0.0.7' (using password: YES)",
  'auth: authentication failed, invalid user ID or password',
  'dial postgres://db:5432/shop: connection refused',
  'parse "https://10.0.0.1:2379x": invalid port ":2379x" after host',
  'Get "https://etcd-1:2379/health": EOF in etcd@1.service',
  'dial tcp: lookup auth:8080: no such host',
];
