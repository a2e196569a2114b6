contact_links:
  - name: Vulnerability
    url: https://github.com/etcdscope/etcdscope/security/advisories/new
    about: Report it privately, not in an issue.
