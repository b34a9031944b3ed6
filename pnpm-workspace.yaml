packages:
  - packages/*
  - examples/*
  # Its library of models is large. The suite `models` installs, compiles and runs it.
  - "!examples/semantic-search"
  - docs
  - scripts/node
# Links the packages to each other. Their manifests name versions and files, because npm reads them, too, when it installs
# this repository from its git URL.
overrides:
  "@tutti/connectors": workspace:*
  "@tutti/consensus": workspace:*
  "@tutti/coord": workspace:*
  "@tutti/dataset": workspace:*
  "@tutti/link": workspace:*
  "@tutti/compression": workspace:*
  "@tutti/runtime": workspace:*
  "@tutti/spark-wire": workspace:*
  "@tutti/stdx": workspace:*
  "@tutti/testkit": workspace:*
  "@tutti/topics": workspace:*
  # pnpm would install these optional peers. Tests must not have them, because they look for credentials on the network.
  "@tutti/dataset>@aws-sdk/credential-provider-node": "-"
  "@tutti/dataset>@azure/identity": "-"
  "@tutti/dataset>google-auth-library": "-"
# Links the Node.js of scripts/node as node_modules/.bin/node.
publicHoistPattern:
  - node-linux-*
# Never fetch or verify another pnpm: scripts/pnpm.mjs applies the pin of package.json.
pmOnFail: ignore
# Engine checks use the Node that the workspace provides, not the host's.
nodeVersion: 24.21.0
# Every build script must be named, else the install fails. esbuild's binary comes from its optional dependency.
allowBuilds:
  esbuild: false
