version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /.github/publishers]
    schedule:
      interval: weekly
    # Most malicious releases are withdrawn within days.
    cooldown:
      default-days: 7
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # These follow the oldest versions that `engines` in package.json allows.
      - dependency-name: '@types/vscode'
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # Version 9 requires Node 22.
      - dependency-name: string-width
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
