# Runs each of the given groups or checks of .ci/run as a job. The other workflows call this one.
name: checks
on:
  workflow_call:
    inputs:
      groups:
        description: The groups or checks, as a JSON array
        type: string
        required: true
      minutes:
        description: The time limit of each job
        type: number
        default: 45
permissions:
  contents: read
jobs:
  group:
    name: ${{ matrix.group }}
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(inputs.groups) }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The suite `releases` reads earlier commits.
          fetch-depth: 0
      # The oldest Node.js that installs Tutti. The workspace has its own, and the group node22 fetches Node.js 22.
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-python@v5
        with:
          python-version: "3.11"
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          path: |
            ~/.m2/repository
            ~/.npm
            ~/.local/share/pnpm/store
          # One key for all jobs, because a repository gets 10 GB of caches.
          key: packages-${{ hashFiles('pnpm-lock.yaml') }}
      - name: Allow user namespaces, in which tests play containers
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run "$GROUP"
        env:
          GROUP: ${{ matrix.group }}
