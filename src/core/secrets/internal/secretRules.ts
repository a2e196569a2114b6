/**
 * All patterns that find a secret. The tokens of vendors are left to a library. Add a rule only for a form that a
 * common program really writes, and in which no secret name marks the value: the rules for names find all others.
 * Each pattern must take time in proportion to the text.
 */

import { groupBy } from '../../base/collections';

/** A test checks that the example is secret, and that the counterexample is not. */
type SecretRule = readonly [pattern: RegExp, example: string, counterexample: string];

export const secretRules = {
  /** Words that mean a secret wherever they are in a name. */
  nameWords: [
    [
      /pass(?:wor[dt]|wd|phrase|code)|secret|token(?!iz)|credential|mnemonic|密码|密钥|私钥|口令|令牌|(?:private|api|access).?key|requirepass|masterauth|basic.?auth|htpasswd|hmac|sshpass|pgpass|secureJson/i,
      'clientSecret',
      'tokenizer',
    ],
  ],
  /** Words that mean a secret only at the end of a name, unlike in `passCount`. */
  lastWords: [
    [
      /^(?:(?!(?:by|com|over|under|proxy|multi|low|high)pass)[a-z]*(?:pass|pwd)|(?:db|root|bind|admin|user)?pw|auth|authorization|cookie|dsn|creds?|psk|salt|jwt|bearer|totp|keytab|keystore|pin|sk)$/,
      'dbpass',
      'bypass',
    ],
  ],
  /** The word that makes a key a secret. Alone, Kubernetes uses `key` for labels, taints and entries. */
  beforeKey: [
    [
      /^(?:en(?:c|crypt(?:ion|ed)?)|decrypt(?:ion)?|crypto|cipher|sign(?:ing)?|master|client|session|licen[cs]e|account|auth|app|ssh|tls|ssl|unseal|root|(?:pre)?shared|aes|rsa|jwt|storage|deploy|admin|service|server|consumer|subscription|webhook|recovery|gossip|write|secure|security|static|priv|routing|integration|activation|certificate)$/,
      'signing key',
      'topology key',
    ],
  ],
  /** The same for a header. */
  beforeHeader: [[/^(?:auth|authorization)$/, 'auth header', 'host header']],
  /** The same for a code. */
  beforeCode: [[/^(?:auth|authorization|device|recovery|backup|access|verification)$/, 'recovery code', 'exit code']],
  /**
   * The kind of a Secret, or of the keys that encrypt them. Also within a text in JSON, where quotes and line breaks
   * are escaped: the manifests of a Helm release, and objects that `kubectl apply` copied.
   */
  secretKinds: [
    [
      /(?:\b|\\[nrt])kind(?:\\*["'])?\s*:\s*(?:\\*["'])?(?:Secret(?:List)?|EncryptionConfig(?:uration)?|OAuth(?:Client|(?:Access|Authorize)Token)(?:List)?)\b/,
      'kind: Secret',
      'kind: SecretStore',
    ],
  ],
  /** These make a whole text secret. */
  privateKeys: [
    [
      /PRIVATE KEY(?: BLOCK)?-----|PuTTY-User-Key-File|AGE-SECRET-KEY-/,
      '-----BEGIN RSA PRIVATE KEY-----',
      '-----BEGIN PUBLIC KEY-----',
    ],
  ],
  /** Credentials whose format says where they end. The first group of each is the credential. */
  tokens: [
    // Password hashes of crypt(5) and htpasswd, of OpenLDAP, and of PostgreSQL and Django.
    [
      /(\$(?:[1567y]|2[abxy]?|gy|apr1|argon2(?:id|i|d)|scrypt|pbkdf2[\w-]{0,8})\$[^\s"']{8,})/dg,
      'bob $2y$05$abcdefghijk',
      'costs $2 or $5',
    ],
    [
      /((?:\{S?(?:SHA\d{0,3}|MD5)\}|\bSCRAM-SHA-\d{1,3}\$|\bpbkdf2_sha\d{1,3}\$)[^\s"']{8,})/dg,
      '{SSHA}abcdefgh12',
      '{SHA} is a prefix',
    ],
    // A JSON Web Token (RFC 7519), and the header Authorization.
    [/(?<![\w-])(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)/dg, 'eyJhbGciOiJub25l.eyJzdWIiOiJh.c2ln', 'eyJhbGciOiJub25l'],
    [
      /\b(?:Bearer|(?:Basic|bearer)(?! [a-z]+\b(?![+/=.-]\w))) ([\w+/=.-]{8,})/dg,
      'Bearer abc123def',
      'Basic authentication failed',
    ],
    // A bootstrap token of Kubernetes, which differs from the name of an Event by not being hexadecimal.
    [
      /(?<![\w./-])([a-z\d]{6}\.(?=[a-z]*\d)(?![\da-f]{16})[a-z\d]{16})(?![\w./-])/dg,
      'abcdef.0123456789ghijkl',
      'nginx1.17a2b3c4d5e6f708',
    ],
    // The token of k3s and RKE2.
    [/\bK10[\da-f]{0,64}::(\S{1,300})/dg, 'K10abc::server:hunter2', 'K10 nodes'],
    // The signature of a shared access URL.
    [
      /[?&](?:sig|signature|X-Amz-Signature)=([^\s&"']{8,300})/dgi,
      'https://a/b?sig=abcdefgh',
      'https://a/b?signed=true',
    ],
  ],
  /**
   * Commands and statements that take a password without a word that says so. The first group of each is the beginning
   * of the password, which can contain any character.
   */
  commandPasswords: [
    // A line of .netrc.
    [/\blogin \S{1,200} password (\S+)/dg, 'login bob password hunter2', 'login bob failed'],
    [/\b(?:mysql|mariadb)[\w-]{0,10} (?:[^\n]{0,200}? )?-p["']?([^\s"']{3,300})/dg, 'mysql -phunter2', 'mysql -p'],
    [
      /\b(?:(?:redis|valkey)-cli (?:[^\n]{0,200}? )?-a|sshpass {1,20}-p|sqlcmd (?:[^\n]{0,200}? )?-P) {0,20}["']?([^\s"']{3,300})/dg,
      'redis-cli -a hunter2',
      'redis-cli -h cache',
    ],
    [
      /\b(?:mongo[a-z]{0,8}|login) (?:[^\n]{0,200}? )?-p {1,20}["']?([^\s"']{3,300})/dg,
      'mongosh -p hunter2',
      'mongosh --port 27017',
    ],
    [
      /(?<!\S)(?:-[A-Za-z]{0,5}u|--(?:proxy-|discovery-)?user)[ =]{1,20}["']?[A-Za-z][\w.@-]{0,80}:([^\s"']{4,300})/dg,
      'curl -u bob:hunter2',
      'docker run -u 1000:1000',
    ],
    [
      /\b(?:ldap[a-z]{3,8} (?:[^\n]{0,200}? )?-w|rabbitmqctl {1,20}(?:add_user|change_password) {1,20}\S{1,80}) {1,20}["']?([^\s"']{3,300})/dg,
      'ldapsearch -w hunter2',
      'ldapsearch -W',
    ],
    [
      /\b(?:smbclient (?:[^\n]{0,200}? )?-U {0,20}[\w.\\-]{1,80}%|sqlplus (?:[^\n]{0,200}? )?\w{1,80}\/)([^\s"']{3,300})/dg,
      'smbclient -U bob%hunter2',
      'smbclient -U bob',
    ],
    [
      /\becho {1,20}(?:-n {1,20})?["']?([^\s"'$|]{3,300})[^|\n]{0,300}\|[^|\n]{0,300}--password-stdin/dg,
      'echo hunter2 | login --password-stdin',
      'echo $A | login --password-stdin',
    ],
    [
      /\.password {1,20}(?:-v|--value)[ =]{1,20}["']?([^\s"']{1,300})/dg,
      'set db.password -v hunter2',
      'get db.password',
    ],
    [
      /\bSET PASSWORD (?:FOR [^=\n]{1,200})?= ?(?:PASSWORD\()?["']([^"']{1,300})/dgi,
      "SET PASSWORD = 'hunter2'",
      'SET PASSWORD failed',
    ],
    [/\buser (?:add|passwd) {1,20}["']?[\w.@-]{1,80}:([^\s"']{1,300})/dg, 'user add bob:hunter2', 'user add bob'],
    [/["']--user["'], ?["'][A-Za-z][\w.@-]{0,80}:([^"'\n]{1,300})/dg, '["--user", "bob:hunter2"]', '["--user", "bob"]'],
    [
      /--password(?:["'], ?|[ =])["']([^"'\n$][^"'\n]{0,300})["']/dg,
      '--password "open sesame"',
      '--password-file /etc/db',
    ],
    [/\bETCDCTL_USER=["']?[\w.@-]{1,80}:([^\s"']{1,300})/dg, 'ETCDCTL_USER=bob:hunter2', 'ETCDCTL_USER=bob'],
    // The address of a proxy, without a scheme.
    [
      /(?<![\w:/.-])[\w.-]{1,80}:([^\s"':/@]{4,300})@[\w.-]{1,253}:\d{2,5}\b/dg,
      'bob:hunter2@proxy:3128',
      'bob@proxy:3128',
    ],
    [/:([^\s"':]{3,300})["']? ?\| ?chpasswd/dg, 'echo bob:hunter2 | chpasswd', 'cat users | chpasswd'],
    [/\bIDENTIFIED (?:WITH \w{1,40} )?BY ["']([^"']{1,300})/dgi, "IDENTIFIED BY 'hunter2'", 'IDENTIFIED BY its name'],
    [
      /\bmc (?:alias set|config host add) \S{1,80} \S{1,300} \S{1,80} ["']?([^\s"']{3,300})/dg,
      'mc alias set a b c hunter2',
      'mc alias list',
    ],
    // A line of PgBouncer's userlist.txt.
    [/^"[\w.@-]{1,80}" "([^"\n]{3,300})"$/dgm, '"bob" "hunter2"', '"bob" "alice" "eve"'],
    // The access control list of Redis, and the users of JAAS.
    [/\buser \S{1,80} (?:[^\n]{0,200}? )?>(\S{3,300})/dg, 'user bob on >hunter2', 'user bob on ~*'],
    [/\buser_\w{1,80}="([^"]{1,300})"/dg, 'user_bob="hunter2"', 'user_id=7'],
  ],
  /**
   * `NAME=`, `NAME: `, `NAME:"`, `<NAME>` and `"NAME":`, also with the escapes of JSON in JSON. The groups are the
   * name, the opening quote and the value.
   */
  assignments: [
    [
      /(?<![\w.-])([\w.-]+)(?:(?:\\{0,8}["'`]\]?|\])[ \t]{0,8}(?::|=>?)|[ \t]{0,40}(?:=>?|:=|->|:(?!\S)|:(?=\\{0,8}["'`]))|>)[ \t]{0,40}(\\{0,8}["'`])?(?=([^\s"'`<&;,\\]{0,300}))/g,
      'DB_PASSWORD=hunter2',
      'secret-operator:v1',
    ],
  ],
  /** The groups are a name and its value, which begins where the match ends. */
  separatedValues: [
    // `--NAME VALUE` in a command, also as a list, and a line `NAME VALUE` as in redis.conf.
    [
      /(?<![^\s"'[(])--?([\w-]+)(?:[ \t]+|\\{0,8}["'],? ?\\{0,8}["'])(?=([^\s-]\S{0,300}))/g,
      '--token hunter2',
      '--client-cert-auth is enabled',
    ],
    [/^[ \t]{0,40}([\w.-]+)[ \t]+(?=(\S+)[ \t]{0,40}$)/gm, 'requirepass hunter2', 'proxy_pass http://web'],
    // `NAME:VALUE`, as in a header. An image has a version there, and a host a port.
    [
      /(?<![\w./:-])([\w-]{0,60}(?:pass|word|pwd|secret|token|key|auth|authorization)):(?!v?\d{1,5}(?![\w-])|latest)(?=([^\s"',;]{4,300}))/gi,
      'X-Api-Key:hunter2',
      'auth:8080',
    ],
  ],
  /** A word that announces a secret. The groups are that word if it means a password, and the next two. */
  leadingWords: [
    [
      /(?<![\w.-])[\w-]{0,40}?(?:(pass(?:word|wd)?|psk)|auth|authorization|secret|token)(?=[ \t]{1,40}(\S{1,300})(?:[ \t]{1,8}(\S{1,300}))?)/gi,
      'auth-pass mymaster hunter2',
      'the token has expired',
    ],
  ],
  /**
   * How programs repeat credentials in errors and logs. In a stored value, the rules for messages would find too much
   * that is harmless. The first group of each is the credential.
   */
  enclosedInMessages: [
    // Go's net/url repeats a URL that it cannot parse, up to its first `#`, and then the part that it did not understand.
    // The usual reason is a password without percent-encoding. A URL that begins with an IP address has no user.
    [
      /\bparse \\{0,8}"?[a-z][a-z\d+]{1,30}:\/\/(?![\d.]{7,15}[:/]|\[)(.{1,600}?)(?:\\{0,8}"?: (?:net\/url: )?invalid (?:port|URL|user|char|host|control|IP)|$)/dg,
      'parse "postgres://bob:hun": invalid port',
      'parse "http://10.0.0.1:x": invalid host',
    ],
    [
      /\binvalid (?:port|URL escape|character(?= \S{1,20} in host))(?<!:\/\/[\d.]{7,15}:[^\s@]{1,200} invalid port) \\{0,8}"(.{1,300}?)(?:\\{0,8}"(?: after host| in host name|(?=\\?[")]|$))|$)/dg,
      'invalid port ":hunter2" after host',
      'invalid port 70000',
    ],
    // GitHub and others take a token in the place of the user.
    [
      /:\/\/((?=[a-z_-]{0,100}\d)[\w-]{12,300})@(?!sha\d)/dgi,
      'https://abc123456789@example.com',
      'ssh://git@example.com',
    ],
    // Data source names without a scheme: those of Go's MySQL driver, and others with a port or a database.
    [
      /(?<![\w./-])[\w.-]{1,80}:(?!\/\/|\s)(.{1,200})@(?:tcp[46]?|unix)\(/dg,
      'bob:hunter2@tcp(db)/shop',
      'bob@tcp(db)/shop',
    ],
    [
      /(?<![\w./:-])[\w.-]{1,80}:(?!\/\/)((?:(?!:\/\/)\S){1,200})@(?!sha\d)[\w.-]{0,253}(?::\d|\/)/dg,
      'bob:hunter2@db/shop',
      'web:v1@sha256:ab/c',
    ],
  ],
  /** A credential, or data that can contain one, begins where each of these ends. */
  introducedInMessages: [
    // The data of a Secret without its kind, as JSON, YAML, or a map or a struct of Go.
    [
      /\b(?:string|binary)?data\\{0,8}["']?[ \t]{0,8}(?::|=>?)[ \t]{0,8}(?=[{[\r\n]|map\[|\\{0,8}["'])/gi,
      'data: {"a": "b"}',
      'data: none',
    ],
    [/\bSecret(?:List)?\{/g, 'Secret{hunter2}', 'Secret "db" not found'],
    [
      /\b(?:stringD|d)ata[.[][^\s:]{1,260}: Invalid value: |--from-literal[= ]["']?[\w.-]{1,253}=/g,
      'data[a]: Invalid value: "hunter2"',
      'spec.replicas: Invalid value: -1',
    ],
    // The value in a patch, in a request to etcd, and in a variable of a container.
    [/["']val(?:ue)?\\{0,8}["'] ?: ?|\bvalue:(?=\\{0,8}")/g, '{"value": "hunter2"}', 'value: 5'],
    [/\bname: ?\\{0,8}"?[\w.-]{1,100}\\{0,8}"?,? ?value:/gi, 'name:"A", value: hunter2', 'name: web'],
    [/\betcdctl\b.{0,600}?\bput\b["',]{0,2} ?/g, 'etcdctl put /a hunter2', 'etcdctl get /a'],
    // A URL that was cut before its `@`, so that its password is in the place of a port. An image has a tag there.
    [
      /:\/\/(?<!(?:parse \\{0,8}"?[a-z\d+]{1,31}|docker|oci|unixs?):\/\/)(?![\d.]{7,15}:)[\w.%-]{0,80}:(?!\d{1,5}(?![\w#%!$*^&])|\s|(?:(?!:\/\/).){0,300}@)/g,
      'postgres://bob:hunt',
      'postgres://db:5432',
    ],
    // Many clients take a user and a password with these two options. A number after -p is a port.
    [
      /(?<!\S)-[uU] ?[A-Za-z][\w.@-]{0,80} (?:\S{1,80} ){0,6}?-[pP] (?![\d:-])/g,
      'client -u bob -p hunter2',
      'client -u bob -p 8080',
    ],
    [/:\/\/[^\s?"]{1,300}\?(?:[^\s"]{0,300}?&)?key=/g, 'https://a/b?key=hunter2', 'https://a/b?monkey=1'],
    // Spring Boot names a property that it cannot bind, and clients of Redis repeat a command that has failed.
    [
      /\bProperty: \S{0,200}(?:password|secret|token|key)\S{0,40}?(?:\s|\\{1,8}n){1,40}Value: /gi,
      'Property: db.password Value: hunter2',
      'Property: server.port Value: 80',
    ],
    [
      /(?:unknown command \W{1,9}AUTH\W{1,10} with args beginning with: |name\W{1,20}auth\W{1,20}args\W{1,12}\[)/gi,
      "unknown command 'AUTH', with args beginning with: 'hunter2'",
      "unknown command 'HELLO'",
    ],
    // Names of two words, and a quoted value without a separator.
    [
      /\b(?<!non-existent )(?:api|access|secret|private|license|encryption) key(?: is| provided| given| used)?(?: ?[:=] ?(?! ?[a-z]+:? [a-z/])| (?=\\{0,8}["']))/gi,
      'api key: hunter2',
      'non-existent secret key: user',
    ],
    [
      /(?:token|pass(?:word|wd|phrase))(?: is| was| to)?:? (?=\\{0,8}["'`][^\s"'`]{2})/gi,
      'changed password to "hunter2"',
      'password is wrong',
    ],
    [
      /\b(?:pass(?:word|phrase)|token) (?:is|was)(?:: | (?=[a-z]{0,100}\d))|\bcredentials [\w.@-]{1,80}:(?=\S)/gi,
      'token is hunter2',
      'token is expired',
    ],
    [
      /\bpass(?:word|phrase) (?:for|of) [^\n:]{1,80}(?::| is) (?![a-z]+:? [a-z])/gi,
      'password for bob: hunter2',
      'password for bob: not found',
    ],
  ],
  /** The first group of each is a name. If it is secret, its value begins where the match ends. */
  namedInMessages: [
    // Maps and structs of Go, and headers. An image has a version there, and a host a port.
    [
      /(?<![\w./-])(?<!system:[\w.:-]{0,200}|image \\?")([\w.-]{1,100}):(?=[^\s/]|\/[^/])(?!v?\d{1,5}\b|latest|nil\b|true\b|false\b)/g,
      'map[apiKey:hunter2]',
      'map[replicas:three]',
    ],
    [/(?<![\w./-])([\w.-]{0,100}(?:pass(?:word|wd)?|pwd)):(?=\S)/gi, 'password:12345', 'bypass:always'],
    // A variable in a script or as Go prints it with `%v`, a pair of Python, and a call such as `Setenv("NAME", "x")`.
    [/(?:\{|\b(?:export|setenv|ENV) )([A-Z\d_]{1,100}) /g, 'export DB_PASS hunter', 'export DB_HOST db'],
    [/\(\\{0,8}["']([\w.-]{1,100})\\{0,8}["'], ?/g, 'Setenv("TOKEN", "hunter2")', 'Setenv("HOME", "/root")'],
    [/["']([\w.-]{1,100})\\{0,8}["'][ \t]{0,40}[\r\n]\s{0,80}:/g, '"token"\n: "hunter2"', '"name"\n: "web"'],
  ],
  /** Go's flag package, pflag and envconfig name the value before its option. */
  refusedInMessages: [
    [
      /\b(?:invalid (?:value|argument)|converting) (?=\\{0,8}["'])/g,
      'invalid value "hunter2" for flag -password',
      'invalid value "x" for flag -port',
    ],
  ],
  /**
   * A password can contain `@`, `/`, spaces and quotes. So it extends to the last `@` before the next URL, or before
   * the end of a string in JSON. A colon that is followed by a port and a path, or by the end of the URL, begins no
   * password.
   */
  urlUsersInMessages: [
    [
      /:\/\/((?:[^\s/:"[]{0,100}:(?!\d{1,5}(?:[\s,;"'\\)\]}>]|: |\/\S{0,300}@sha\d|(?<=https?:\/\/[^/]{1,110})\/))(?:(?!:\/\/|(?<!\\)"(?:,"|[}\]])).){0,300})|[^\s/"]{1,300})@(?!sha\d)/dg,
      'redis://bob:hunter2@cache',
      'https://example.com:443/@bob',
    ],
  ],
  /** In the objects of Kubernetes, these forms are too often harmless, as in `secret "db" not found`. */
  formsOfApplications: [
    [
      /(?:pass(?:word|wd|phrase)|secret|token|api.?key)\b[^.\n]{0,60}?\s(?:is|was)\s+\S/i,
      'the token for the dashboard is swordfish',
      'the token bucket refills',
    ],
    [
      /pass(?:word|wd|phrase)\s[^.\n]{0,60}?(?::\s*\S|[a-z]\d|\d[a-z])/i,
      'password for Grafana: swordfish',
      'password rules',
    ],
    // HAProxy and Apache.
    [/\bauth [\w.@-]{1,80}:\S|\bhtpasswd -[a-zA-Z]{0,5}b/, 'stats auth admin:hunter2', 'auth enabled'],
    // The address of a webhook is its credential.
    [
      /:\/\/\S{1,300}?(?:[?&]key=[\w-]{8}|hooks?\/(?:[\w-]{1,60}\/){0,4}(?=[a-z-]{0,40}\d)[\w-]{20})/i,
      'https://a/hooks/abcdefghij0123456789',
      'https://a/hooks/deploy',
    ],
  ],
  /** The first group of each is a name, which a value follows. */
  namesOfApplications: [
    // Also `$token != "x"`, `auth("x")` and `('DB_PASS', 'x')`.
    [
      /(?<![\w-])([\w-]{2,80})(?:["'`] ?,| ?\(| ?[!=]?[=~]| ) {0,8}(?=["'`][^\s"'`])/g,
      'X-Api-Key "hunter2"',
      'Host "example.com"',
    ],
    [/(?:\[ ?["']?|[\s,]["']?--)([\w-]{2,80})["']?(?=, ?[^\s\]])/g, '[Authorization, hunter2]', '[Accept, json]'],
  ],
} satisfies Record<string, readonly SecretRule[]>;

export const patterns = Object.fromEntries(
  Object.entries(secretRules).map(([group, rules]) => [group, rules.map(([pattern]) => pattern)]),
) as Readonly<Record<keyof typeof secretRules, RegExp[]>>;

/** @param group Patterns without the flag `g`, with which `test` would continue after the previous match. */
export function matchesAny(text: string, group: readonly RegExp[]): boolean {
  return group.some(pattern => pattern.test(text));
}

export function namesSecretKind(text: string): boolean {
  return text.includes('kind') && matchesAny(text, patterns.secretKinds);
}

/**
 * Returns few patterns that together match wherever one of the given ones does. Most texts have no match, and one
 * search finds that out much faster than many.
 */
export function joinPatterns(group: readonly RegExp[]): readonly RegExp[] {
  const byFlags = groupBy(group, ({ flags }) => flags.replace(/[dg]/g, ''));
  return Array.from(byFlags, ([flags, same]) => new RegExp(same.map(({ source }) => source).join('|'), flags));
}

/** Yields the matches of one pattern after the other. The patterns must have the flag `g`. */
export function* findMatches(text: string, group: readonly RegExp[]): Generator<RegExpExecArray, void, undefined> {
  for (const pattern of group) {
    // `matchAll` copies its pattern, which takes much longer than searching a short text. Most texts have no match.
    if (text.search(pattern) >= 0) {
      yield* text.matchAll(pattern);
    }
  }
}
