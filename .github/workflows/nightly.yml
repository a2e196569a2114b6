name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-all:
    # A fork does not need this run each night.
    if: github.repository == 'etcdscope/etcdscope' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        part: [unit, integration, versions, kubernetes-1.34, kubernetes-1.38, nodes, host, journeys, release]
    runs-on: ubuntu-latest
    # etcd 3.4, sshd and kubectl come from Debian's archive.
    container:
      image: node:20-bookworm
      # Nodes require namespaces, and an overlay cannot be written on the container's own overlay.
      options: --init --shm-size=1g ${{ matrix.part == 'nodes' && '--privileged --volume /tmp' || '' }}
    # The nodes take 93 minutes on two idle cores, and about 12 more to build their disks. A shared runner can be slower.
    # Compiling Kubernetes takes 20 minutes of one core.
    timeout-minutes: ${{ matrix.part == 'nodes' && 180 || matrix.part == 'kubernetes-1.38' && 100 || 60 }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.26'
          check-latest: true
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - if: matrix.part == 'nodes'
        run: apt-get update && apt-get install --yes mmdebstrap iproute2
      - name: Cache the servers
        if: matrix.part != 'nodes'
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/etcdscope
          key: programs-${{ matrix.part }}-${{ hashFiles('test/support/servers/*/go.sum', 'test/support/vscode/vscodeInstallation.ts', 'test/support/controlPlane/findKubernetes.ts') }}
      - run: npm run test:all -- --part ${{ matrix.part }}
      - name: Keep the logs and the pictures of failures
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-results-${{ matrix.part }}
          path: test-results

  # Journeys and releases run minified code, and nodes run it on other machines, so their lines are not counted.
  coverage:
    if: github.repository == 'etcdscope/etcdscope' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: node:20-bookworm
      options: --init --shm-size=1g
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # For the test data of Kubernetes.
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.26'
          check-latest: true
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: npm test -- unit integration-3.5 control-plane-1.34 host-development --coverage
      - if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: coverage
          path: test-results/coverage
