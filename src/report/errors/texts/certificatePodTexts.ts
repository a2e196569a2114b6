import * as l10n from '@vscode/l10n';
import { frontEnd } from '../../frontEnd';

/** Why no Pod has read the certificates of a node. Each comment says what the fact `path` names. */
export type PodReason =
  // The namespace.
  | 'podNoPerson'
  | 'podUnknownFiles'
  | 'podForbidden'
  | 'podSecurity'
  | 'podAdmission'
  | 'podExecForbidden'
  // The read-only connection.
  | 'podReadOnly'
  // The image.
  | 'podImage'
  | 'podNoPrograms'
  // The node.
  | 'podKubelet'
  | 'podNotStarted'
  // The node and the file.
  | 'podFileMissing'
  | 'podFileUnreadable';

/** Returns what went wrong and what would fix it, for each reason. */
export function podReasonTexts(names: { readonly target: string; readonly path: string }): Record<PodReason, string> {
  const setting = frontEnd.isTerminal ? '--pod-image' : '"kubectl.podImage"';
  const otherWays = frontEnd.isTerminal
    ? l10n.t('Or use --ssh, or give copies of the certificates with --cacert, --cert and --key.')
    : l10n.t('Or connect through ssh, or with copies of the certificates.');
  const orOtherWays = (text: string) => `${text} ${otherWays}`;
  return {
    podNoPerson: l10n.t(
      'Only the nodes of {target} have its certificates, and agents never create the Pod that reads them. Give the agent a connection through ssh, or one with copies of the certificates.',
      names,
    ),
    podReadOnly: orOtherWays(
      frontEnd.isTerminal
        ? l10n.t(
            "No Pod was created to read its certificates: '{path}' is read-only. Allow changes in its settings.",
            names,
          )
        : l10n.t(
            "No Pod was created to read its certificates: '{path}' is read-only. Allow changes there, connect once, and make it read-only again: the certificates stay saved.",
            names,
          ),
    ),
    podUnknownFiles: l10n.t(
      'No Pod was created: no static Pod of etcd in {path} has these certificates where kubeadm, minikube or RKE2 keep them. Connect through ssh.',
      names,
    ),
    podForbidden: orOtherWays(
      l10n.t('You cannot create Pods in {path}. Ask for permission to create, get and delete them.', names),
    ),
    podSecurity: orOtherWays(
      l10n.t(
        'Pod Security admission refused the Pod that reads the certificates. Its hostPath volumes require the level privileged in {path}.',
        names,
      ),
    ),
    podAdmission: orOtherWays(
      l10n.t(
        'A policy, a webhook or a quota refused the Pod that reads the certificates. Ask your administrator to permit it in {path}.',
        names,
      ),
    ),
    podExecForbidden: orOtherWays(
      l10n.t('You cannot run commands in the Pods of {path}. Ask for permission to get and create pods/exec.', names),
    ),
    podImage: l10n.t('The node cannot pull the image {path}. Set {setting} to an image that has sleep and cat.', {
      ...names,
      setting,
    }),
    podNoPrograms: l10n.t('The image {path} cannot run sleep and cat. Set {setting} to one that can.', {
      ...names,
      setting,
    }),
    podKubelet: orOtherWays(
      l10n.t('The kubelet of {path} does not respond. Start it, or try again in a minute for a different node.', names),
    ),
    podNotStarted: orOtherWays(
      l10n.t(
        'The Pod that reads the certificates did not start on {path}. For the reason, run: kubectl get events -n kube-system.',
        names,
      ),
    ),
    podFileMissing: orOtherWays(l10n.t('The file {path} does not exist. Restore it on the node.', names)),
    podFileUnreadable: orOtherWays(
      l10n.t('The Pod cannot read {path}. Check that root owns the file, and that SELinux permits it.', names),
    ),
  };
}
