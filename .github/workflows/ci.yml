name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      groups: '["quick", "long", "packages", "samples", "node22"]'
  # These systems run the tests of the packages without native code. Nobody has tried more on them.
  others:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: node scripts/pnpm.mjs install --frozen-lockfile
      - run: node scripts/pnpm.mjs exec vitest run --project=consensus --project=coord
