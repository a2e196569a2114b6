name: Idea
description: A task that etcdscope could do, or do better.
labels: [enhancement]
body:
  - type: textarea
    id: task
    attributes:
      label: What were you trying to do?
      description: Describe the situation, and how you handle it today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What would help?
