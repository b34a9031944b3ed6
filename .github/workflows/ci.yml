# The checks of every change. The workflow `release` calls this one before it publishes, and waits for all its jobs.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      groups: '["quick", "long", "packages", "samples", "node22"]'
  systems:
    name: ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: alpine
            runner: ubuntu-24.04
            image: node:24-alpine
          - system: macos
            runner: macos-latest
          - system: windows
            runner: windows-latest
    runs-on: ${{ matrix.runner }}
    container:
      # With an empty image, the job runs on the runner itself.
      image: ${{ matrix.image || '' }}
      # Without an init process, killed orphans would stay as zombies.
      options: --init
    timeout-minutes: 45
    steps:
      # Without Git, the checkout would not be a repository. Its folder belongs to another user than the container's.
      - if: matrix.system == 'alpine'
        run: apk add --no-cache git openssl && git config --global --add safe.directory '*'
      - uses: actions/checkout@v4
      - if: matrix.system != 'alpine'
        uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: node scripts/setup.mjs
      - name: Install as the README says, and run the main job of each package
        run: npm run check:packages readme
      - name: Run the quick tests of all packages
        if: ${{ !cancelled() }}
        run: node node_modules/vitest/vitest.mjs run "--project=quick:*" packages/
