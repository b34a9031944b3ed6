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
  # These systems pack, install and run the README's programs, and test the packages without native code.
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
      - run: npm run check:packages -- readme
        shell: bash
      - run: node scripts/pnpm.mjs exec vitest run --project=consensus --project=coord
