# `npm run test:all`, in a job for each of its runs. It fails if a test is skipped, or a locked package has a
# known vulnerability.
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
      - run: npm audit --audit-level=moderate

  gate:
    uses: ./.github/workflows/test.yml

  # The runs and their time limits come from test/tools/run/parts.ts. The first is the gate with all its variants.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: npm run --silent test:all -- --list | tail -n 1 | sed 's/^/jobs=/' >>"$GITHUB_OUTPUT"

  all:
    needs: plan
    name: ${{ matrix.run }}
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.plan.outputs.jobs) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    # Root on Debian. The labs make network namespaces, and need an init that reaps their daemons.
    # The compose tests need the runner's own Docker instead.
    container:
      image: ${{ matrix.run != 'compose' && 'node:26-bookworm' || '' }}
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
        if: matrix.run != 'compose'
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm run test:all -- ${{ matrix.run }}
