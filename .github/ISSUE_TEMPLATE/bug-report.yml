name: Bug report
description: Tutti gives a wrong result, fails or hangs.
labels: [bug]
body:
  - type: textarea
    id: program
    attributes:
      label: Program
      description: The smallest program that shows the fault, with a few lines of its input. Remove passwords and private data.
      render: typescript
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: Result
      description: What happened, and what you expected. Paste each error and warning whole, with its code.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: The versions of the `@tutti` packages and of Node.js, the operating system, and your package manager, bundler or test runner.
    validations:
      required: true
  - type: input
    id: place
    attributes:
      label: Where it runs
      placeholder: In process, on threads, on a cluster, on Spark, or in an ensemble of three servers
