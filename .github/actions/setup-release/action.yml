name: setup-release
description: Installs the workspace, and puts the pinned pnpm on the path, where changesets looks for it
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version: 24
        package-manager-cache: false
    - shell: bash
      run: npm install --global "$(node -p 'require("./package.json").packageManager')"
    - shell: bash
      run: node scripts/setup.mjs
