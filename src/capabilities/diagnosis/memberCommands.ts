/** Shell commands for one member, as its distribution runs it. All are for root. What comes from the material is quoted, or is not used. */

import * as l10n from '@vscode/l10n';
import { shellWord } from '../../core/base/shellWord';
import type { Cluster } from '../../core/diagnosis/clusterPicture';
import { flagOf, hostOf, idOf, type Member, peerUrlOf } from '../../core/diagnosis/knownMember';
import { type DistributionId, distributions, isRancher, usualDataDirectory } from '../../core/nodes/distributions';
import { nameText } from '../../report/messageText';
import { manifests, stoppedManifests } from '../backups/restoreGuide/restoreSteps';

/** `other` is Docker, a Helm chart, or anything that the material does not show. */
export type System = Extract<DistributionId, 'kubeadm' | 'systemd' | 'k3s' | 'rke2'> | 'other';

/** What can be put into an expression of sed as it is. */
const simpleValue = /^[\w.:/=,[\]-]+$/;

function ownSystem(member: Member): System | undefined {
  const { distribution, launcher } = member.node ?? {};
  if (launcher?.kind === 'unit') {
    return 'systemd';
  }
  if (distribution === 'kubeadm' || isRancher(distribution)) {
    return distribution;
  }
  const [directory = '', certificate = ''] = [flagOf(member, 'data-dir'), flagOf(member, 'cert-file')];
  const programs = member.runs.map(({ program }) => program);
  const rancher = (['k3s', 'rke2'] as const).find(
    name => directory.includes(`/rancher/${name}/`) || programs.includes(name),
  );
  const isService = programs.includes('etcd') || member.files.some(({ settings }) => settings?.kind === 'unit');
  return (
    rancher ?? (isService ? 'systemd' : certificate.startsWith('/etc/kubernetes/pki/etcd/') ? 'kubeadm' : undefined)
  );
}

export class MemberCommands {
  readonly system: System;

  /** @param member Undefined for any member. What is unknown about it is taken from the others. */
  constructor(
    private readonly cluster: Cluster,
    readonly member: Member | undefined,
  ) {
    this.system = this.firstOf(ownSystem) ?? 'other';
  }

  get isRancher(): boolean {
    return isRancher(this.system);
  }

  /** Quoted. */
  get dataDirectory(): string {
    const usual = this.system === 'other' ? 'DATA_DIRECTORY' : distributions[this.system].dataDirectory;
    const { node } = this.member ?? {};
    const given = node?.flags.has('data-dir') ? node.dataDirectory : this.flag('data-dir')?.replace(/\/+$/, '');
    return shellWord(given?.startsWith('/') ? given : usual);
  }

  get restorePlan(): string {
    const isUnusual = this.system === 'systemd' && this.dataDirectory !== usualDataDirectory;
    const options = `--system ${this.system === 'other' ? 'SYSTEM' : this.system}${isUnusual ? ` --data-directory ${this.dataDirectory}` : ''}`;
    return `etcdscope snapshot restore-plan BACKUP.db ${options}`;
  }

  get service(): string {
    return distributions[isRancher(this.system) ? this.system : 'systemd'].service;
  }

  flag(name: string): string | undefined {
    return this.firstOf(member => flagOf(member, name));
  }

  /** Returns the comment that says where the next commands run. */
  on(): string {
    return comment(this.member ? l10n.t('On {0}:', nameText(this.member.name)) : l10n.t('On one member:'));
  }

  stop(): readonly string[] {
    return this.bySystem(
      [
        `mkdir -p ${stoppedManifests} && mv ${manifests}/etcd.yaml ${stoppedManifests}/`,
        "while crictl pods --name '^etcd-' --state ready -q | grep -q .; do sleep 2; done",
      ],
      [`systemctl stop ${this.service}`],
      l10n.t('Stop etcd.'),
    );
  }

  start(): readonly string[] {
    return this.bySystem([`mv ${stoppedManifests}/etcd.yaml ${manifests}/`], this.restart(), l10n.t('Start etcd.'));
  }

  /** @param isEdited True after its settings were changed, which makes the kubelet restart a static pod. */
  restart(isEdited = false): readonly string[] {
    const pod = isEdited ? [] : ["crictl pods --name '^etcd-' -q | xargs -r crictl stopp"];
    return this.bySystem(
      pod,
      [`systemctl daemon-reload && systemctl restart ${this.service}`],
      l10n.t('Restart etcd.'),
    );
  }

  /**
   * Returns the commands that change settings, in the file that has them.
   * @param values Undefined removes a setting.
   */
  set(values: Readonly<Record<string, string | undefined>>, isStopped = false): readonly string[] {
    const entries = Object.entries(values);
    const place = this.settingsPlace(Object.keys(values), isStopped);
    if (!place || entries.some(([name, value = 'x']) => !simpleValue.test(`${name}=${value}`))) {
      return entries.map(([name, value]) =>
        comment(
          value === undefined
            ? l10n.t('Remove the setting {0}', shellWord(`--${name}`))
            : l10n.t('Set {0}', shellWord(`--${name}=${value}`)),
        ),
      );
    }
    const { path, form, anchor } = place;
    return entries.map(([name, value]) => {
      const variable = `ETCD_${name.replaceAll('-', '_').toUpperCase()}`;
      const [remove, add] = {
        manifest: [`/- --${name}(=|$)/d`, ` -e 's#^( *- )--${anchor}=.*#&\\n\\1--${name}=${value}#'`],
        unit: [`s#--${name}(=[^ ]*| [^ \\\\-][^ ]*|$| )##`, ` -e 's#--${anchor}[= ]#--${name}=${value} &#'`],
        variable: [`/^${variable}=/d`, ` && printf '\\n%s\\n' '${variable}=${value}' >> ${path}`],
      }[form];
      const added = value === undefined ? '' : add;
      return form === 'variable' ? `sed -i -E '${remove}' ${path}${added}` : `sed -i -E -e '${remove}'${added} ${path}`;
    });
  }

  /** Like {@link on}, with the certificates for {@link etcdctl}. They are variables, because etcdctl refuses a flag whose variable is set. */
  onWithEtcdctl(): readonly string[] {
    const client = isRancher(this.system) && distributions[this.system].client;
    // A peer certificate always permits calling, which a server certificate need not.
    const pair = this.flag('peer-trusted-ca-file') === this.flag('trusted-ca-file') ? 'peer-' : '';
    const files = client
      ? [client.caFile, client.certificateFile, client.keyFile]
      : [this.flag('trusted-ca-file'), this.flag(`${pair}cert-file`), this.flag(`${pair}key-file`)];
    const variables = ['CACERT', 'CERT', 'KEY'].flatMap((name, at) =>
      files[at] ? `ETCDCTL_${name}=${shellWord(files[at])}` : [],
    );
    const hasTls = this.clientUrl.startsWith('https') && variables.length > 0;
    return [this.on(), ...(hasTls ? [`export ${variables.join(' \\\n  ')}`] : [])];
  }

  /** Returns an etcdctl command for the client URLs of some members. */
  etcdctl(args: readonly string[], members: readonly Member[]): string {
    const like = (member: Member) => {
      const host = hostOf(peerUrlOf(member));
      return host && this.clientUrl.replace(/\/\/.*(?=:\d+$)/, () => `//${host.includes(':') ? `[${host}]` : host}`);
    };
    const urls = members.flatMap(
      member =>
        flagOf(member, 'advertise-client-urls')?.split(',')[0] || member.listed?.clientUrl || like(member) || [],
    );
    const isOwn = this.member === undefined || members.includes(this.member);
    return `ETCDCTL_ENDPOINTS=${shellWord(urls.join(',') || (isOwn ? this.clientUrl : 'URL_OF_A_HEALTHY_MEMBER'))} etcdctl ${args.join(' ')}`;
  }

  /** Returns the ID of a member, or the command that looks it up. The ID in its own log can be that of a different cluster. */
  idOf(member: Member, through: readonly Member[]): string {
    const known = member.listed?.id ?? (member.ids.size === 1 ? idOf(member) : undefined);
    const text = member.listedUrl ?? (member.isNamed ? member.name : peerUrlOf(member));
    const lookup =
      text && `"$(${this.etcdctl(['member list'], through)} | grep -F ${shellWord(`, ${text},`)} | cut -d, -f1)"`;
    return known ?? (lookup || 'MEMBER_ID');
  }

  private get clientUrl(): string {
    const scheme = this.isRancher || this.system === 'kubeadm' ? 'https' : 'http';
    return this.flag('advertise-client-urls')?.split(',')[0] ?? `${scheme}://127.0.0.1:2379`;
  }

  private settingsPlace(names: readonly string[], isStopped: boolean) {
    if (this.system === 'kubeadm') {
      return {
        form: 'manifest',
        path: `${isStopped ? stoppedManifests : manifests}/etcd.yaml`,
        anchor: 'data-dir',
      } as const;
    }
    const unit = this.firstOf(({ files }) => files.find(({ settings }) => settings?.kind === 'unit')?.settings);
    const flags = unit?.settings.filter(({ form }) => form === 'flag').map(({ name }) => name) ?? [];
    const anchor = flags.find(name => !names.includes(name) && /^(?:name|data-dir)$/.test(name));
    if (this.system === 'systemd' && (anchor ?? names.every(name => flags.includes(name)))) {
      return { form: 'unit', path: '"$(systemctl show etcd --property=FragmentPath --value)"', anchor } as const;
    }
    return unit?.environmentFile && !names.some(name => flags.includes(name))
      ? ({ form: 'variable', path: unit.environmentFile, anchor } as const)
      : undefined;
  }

  private bySystem(pod: readonly string[], service: readonly string[], otherwise: string): readonly string[] {
    return this.system === 'kubeadm' ? pod : this.system === 'other' ? [comment(otherwise)] : service;
  }

  private firstOf<T>(read: (member: Member) => T | undefined): T | undefined {
    return [...(this.member ? [this.member] : []), ...this.cluster.members]
      .map(read)
      .find(value => value !== undefined);
  }
}

/** A name in a comment must not end it, nor run anything: by default, an interactive zsh has no comments. */
export function comment(text: string): string {
  return `# ${text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}$`;|&<>()\\]/gu, ' ')}`;
}

/** Returns commands of which each runs only if the one before it has succeeded, also if they are pasted together. */
export function chained(commands: readonly string[]): readonly string[] {
  const last = commands.findLastIndex(line => !isComment(line));
  return commands.map((line, at) => (isComment(line) || at === last ? line : `${line} &&`));
}

export function isComment(line: string): boolean {
  return line.startsWith('#');
}
