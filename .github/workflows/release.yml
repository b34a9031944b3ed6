# Publishes what `changeset version` has prepared, with provenance: npm shows which commit and workflow a package came from.
# CONTRIBUTING.md has the steps of a release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      groups: '["quick", "long", "packages", "samples", "node22"]'
  publish:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
      - run: npm run pack
      - run: node scripts/release/publish.ts "$GITHUB_REF_NAME"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
