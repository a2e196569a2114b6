/** Settings of the static Pods that do not fit together, and what the runtime knows about the process. */

import { isIPv4 } from 'node:net';
import { presentItems } from '../../../base/collections';
import { addressOf, hostOfUrl } from '../../../nodes/urlParts';
import { type Evidence, evidenceWithoutLine } from '../../evidence';
import { certain, type Finding, isExplained, likely, type Rule } from '../../finding';
import { factOnNode } from '../../knownMember';
import { isLiteralSetting } from '../../settingsFile';
import { findMount, listProbeAddresses } from '../../staticPodManifest';
import { maxPause } from '../logs/currentLines';
import { listManifests } from './nodeRules';

/** Returns false only if a list of URLs certainly lacks an address. A name can stand for any address. */
function canListenAt(urls: string, { host = '', port }: { readonly host?: string; readonly port: number }): boolean {
  const isOtherHost = (own: string) => isIPv4(own) && isIPv4(host) && own !== '0.0.0.0' && own !== host;
  return (
    !isLiteralSetting(urls) ||
    urls.split(',').some(url => addressOf(url).endsWith(`:${port}`) && !isOtherHost(hostOfUrl(url)))
  );
}

export const podMismatch: Rule = ({ members }, earlier) =>
  members.flatMap(member => {
    const [{ name, manifest, settings } = {}] = listManifests(member);
    if (!name || !manifest?.pod || isExplained(earlier, member)) {
      return [];
    }
    const flags = settings?.settings ?? [];
    const directory = flags.findLast(flag => flag.name === 'data-dir' && isLiteralSetting(flag.value));
    const mount = directory && findMount(manifest, directory.value);
    const listeners = flags.filter(flag => /^listen-(?:client|metrics)/.test(flag.name));
    const probe = listProbeAddresses(manifest).find(
      each => listeners.length > 0 && !listeners.some(({ value }) => canListenAt(value, each)),
    );
    return presentItems([
      directory &&
        !mount &&
        certain('data-dir-not-mounted', [member], [directory.evidence], { subject: directory.value }),
      mount?.isReadOnly &&
        certain('data-dir-read-only', [member], [evidenceWithoutLine(name, `${mount.folder} readOnly: true`)]),
      probe &&
        certain(
          'probe-port-differs',
          [member],
          listeners.map(({ evidence }) => evidence),
          { subject: isIPv4(probe.host ?? '') ? `${probe.host}:${probe.port}` : `:${probe.port}` },
        ),
    ]);
  });

export const apiServerMismatch: Rule = ({ members, reports, pastReports }, earlier) =>
  members.flatMap(member => {
    const { node, answer } = member;
    // Only a member that answers proves that the fault is on the other side.
    if (!node?.apiServer || !answer || isExplained(earlier, member)) {
      return [];
    }
    const { path, endpoints, authority } = node.apiServer;
    const blame = (flag: string, value: string, logged?: Evidence) => [
      (logged ? likely : certain)(
        'api-server-setting',
        [member],
        [factOnNode(member, path, `--${flag}=${value}`), logged],
        { subject: flag },
      ),
    ];
    const own = [
      node.endpoint,
      ...(node.flags.get('listen-client-urls')?.split(',') ?? []),
      ...answer.members.map(({ clientUrl }) => clientUrl),
    ];
    if (endpoints.some(url => own.includes(url.replace('//localhost:', '//127.0.0.1:')))) {
      return authority?.hasSigned === false ? blame('etcd-cafile', authority.path) : [];
    }
    // Any other address can be a name or a proxy of a member, unless the API server fails at it.
    const failure = [...reports, ...pastReports].find(
      ({ kind, detail, last }) =>
        kind === 'clientFailed' &&
        last.file.startsWith(node.folder) &&
        endpoints.some(url => addressOf(url) === detail),
    );
    return failure && node.probedAt - failure.last.time < maxPause
      ? blame('etcd-servers', endpoints.join(), failure.last)
      : [];
  });

export const processState: Rule = ({ members }) =>
  members.flatMap((member): readonly Finding[] => {
    const { isSuspended, lastExit, launcher, probedAt = 0 } = member.answer ? {} : (member.node ?? {});
    if (isSuspended) {
      return [certain('process-suspended', [member], [factOnNode(member, '/proc', 'State: T (stopped)')])];
    }
    const since = Math.max(launcher?.changedAt ?? 0, probedAt - maxPause);
    return lastExit?.reason === 'OOMKilled' && lastExit.time > since
      ? [certain('killed', [member], [factOnNode(member, '', 'crictl inspect: OOMKilled')], { subject: 'memory' })]
      : [];
  });
