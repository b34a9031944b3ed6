# While main has changesets, keeps a pull request with the next version and its changelogs. After its merge, publishes that version.
# npm accepts the identity of the job instead of a token: the settings of each package name this file and the environment.
# docs/internals/releases.md has the steps of a release.
name: release
on:
  push:
    branches: [main]
concurrency: release
permissions:
  contents: read
jobs:
  select:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      mode: ${{ steps.select.outputs.mode }}
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup-release
      - id: select
        uses: changesets/action/select-mode@v2
  version:
    needs: select
    if: needs.select.outputs.mode == 'version'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
      pull-requests: write
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup-release
      - uses: changesets/action/version@v2
        with:
          commit-message: Raise the version, and write its changelogs
          pr-title: Release the next version
  checks:
    needs: select
    if: needs.select.outputs.mode == 'publish'
    uses: ./.github/workflows/ci.yml
  publish:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: npm
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup-release
      - uses: changesets/action/publish@v2
