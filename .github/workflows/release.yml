# Publishes what `changeset version` has prepared, by trusted publishing: npm accepts the identity of the job instead of a token.
# The settings of each package on npm name this file and the environment. CONTRIBUTING.md has the steps of a release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/ci.yml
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
      # Trusted publishing needs npm 11.5.1 or newer, which this Node.js includes.
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - run: npm run pack
      - run: node scripts/release/publish.ts "$GITHUB_REF_NAME"
