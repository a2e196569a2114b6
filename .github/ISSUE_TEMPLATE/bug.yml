name: Bug
description: etcdscope fails, or reports something that is not true.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        **Do not attach snapshots, write-ahead logs, values or certificates of a real cluster.** They contain its Secrets.
  - type: textarea
    id: steps
    attributes:
      label: What did you do?
      placeholder: The steps in VS Code, or the command.
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      value: |
        - etcdscope:
        - VS Code or Node.js, and the operating system:
        - etcd, and what runs on it (kubeadm, k3s, OpenShift, Patroni, …):
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The channel etcdscope in VS Code's Output view. It contains no values, but check it for names of keys and hosts.
      render: text
