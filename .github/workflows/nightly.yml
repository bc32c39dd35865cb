# Every suite, with random seeds. It fails if a test is skipped, or a locked package has a known
# vulnerability.
name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Without --omit=dev, which would skip libraries that are shipped.
      - run: npm audit --audit-level=moderate

  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # Root on Debian. The labs make network namespaces, and need an init that reaps their daemons.
    container:
      image: node:24-bookworm
      options: --privileged --init --shm-size 2g --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests check out the releases.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # For ntfy and PostgreSQL 18.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm run test:all
