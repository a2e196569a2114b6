/** The README of the demo's folder: with a running etcd, and with a snapshot only. */

export const firstSteps = `# A Kubernetes cluster without Kubernetes

Choose etcd in the activity bar on the left. The view is connected to an etcd that holds the state of a real
cluster, in which Pods of \`shop\` keep starting and ending. Nothing you do here can break anything: all of it is removed when you press Ctrl+C in the terminal.

From the command palette (F1):

- **etcd: Search Keys…** and a part of a name. Or expand \`/registry\`, then \`secrets\` and a namespace, and click a Secret.
- **etcd: Watch…** and a prefix. Then change a ConfigMap and save it: the list shows what changed.
- **etcd: Open as Table** and \`/gateway/routes/\`: an application's JSON values, with their fields as columns. Its YAML is below \`/config/\`.
- **etcd: Show Members** and **etcd: Run Health Check**.
- **etcd: Audit Encryption at Rest…**: which Secrets are stored as plaintext, and which are encrypted with what key.
- **etcd: Search Keys…** and \`/registry/secrets/shop/gcm-opaque\`: a Secret that is encrypted at rest, with its provider and key.
- **etcd: New Key…**, type \`hello\`, write something and save.

Without any cluster, **etcd: Open Snapshot File…** opens a backup the same way.

For a guided tour, open \`docs/tutorial.md\` in your checkout.
`;

export const firstStepsWithSnapshot = `# A Kubernetes cluster without Kubernetes

Choose etcd in the activity bar on the left. No etcd could be started on this machine, so the view shows
\`kubernetes-a.db\`, a snapshot of a real cluster's etcd. Snapshots are read-only.

From the command palette (F1):

- **etcd: Search Keys…** and a part of a name. Or expand \`/registry\`, then \`secrets\` and a namespace, and click a Secret.
- **etcd: Open as Table** and \`/gateway/routes/\`: an application's JSON values, with their fields as columns.
- **etcd: History…**: what has changed, and what was deleted.
- **etcd: Audit Encryption at Rest…**: which Secrets are stored as plaintext, and which are encrypted with what key.
- **etcd: Search Keys…** and \`/registry/secrets/shop/gcm-opaque\`: a Secret that is encrypted at rest, with its provider and key.
- **etcd: Open Overview**: revision, size, members and leases.

To write, watch and check the health of members, install etcd, set \`ETCD_BIN\` to the folder that has \`etcd\` and \`etcdctl\`, and
run \`npm start\` again.
`;
