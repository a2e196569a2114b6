name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    needs: test
    # Only macOS can sign its executable. It builds the others too.
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
          package-manager-cache: false
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - run: npm run release -- linux-x64 linux-arm64 darwin-arm64 windows-x64
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: dist/release

  try:
    needs: build
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, platform: linux-x64 }
          - { os: ubuntu-24.04-arm, platform: linux-arm64 }
          - { os: macos-latest, platform: darwin-arm64 }
          - { os: windows-latest, platform: windows-x64 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - run: tar -xzf etcdscope-${{ matrix.platform }}.tar.gz
      - run: ./etcdscope get deploy/web -n shop --snapshot test/fixtures/kubernetes-a/snapshot.db.gz
      - if: matrix.platform == 'linux-x64'
        run: docker build -t etcdscope . && docker run --rm --read-only etcdscope --version

  github:
    needs: try
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: release
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}

  # Each has its own job, so that one that fails can be repeated alone. Each of these registries trusts only its own environment.
  publish:
    needs: github
    strategy:
      fail-fast: false
      matrix:
        to: [npm, marketplace, open-vsx]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release-${{ matrix.to }}
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - if: matrix.to == 'npm'
        run: npm view "etcdscope@${GITHUB_REF_NAME#v}" version || npm publish ./etcdscope-*.tgz
      - if: matrix.to != 'npm'
        run: npm ci --ignore-scripts --prefix .github/publishers
      - if: matrix.to == 'marketplace'
        uses: azure/login@532459ea530d8321f2fb9bb10d1e0bcf23869a43 # v3.0.0
        with:
          client-id: ${{ vars.AZURE_CLIENT_ID }}
          tenant-id: ${{ vars.AZURE_TENANT_ID }}
          allow-no-subscriptions: true
      - if: matrix.to == 'marketplace'
        run: .github/publishers/node_modules/.bin/vsce publish --azure-credential --packagePath ./*.vsix
      - if: matrix.to == 'open-vsx'
        run: .github/publishers/node_modules/.bin/ovsx publish --trusted-publishing ./*.vsix

  # The MCP registry checks the package on npm.
  mcp:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: release-mcp
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      # Go checks this version and all its dependencies against its checksum database.
      - run: GOBIN="$PWD" go install github.com/modelcontextprotocol/registry/cmd/publisher@v1.8.41
      - run: ./publisher login github-oidc && ./publisher publish
