#!/usr/bin/env node
import { runProgram, shutdownSignal } from "@tutti/stdx/server";
import { help } from "./help.ts";
import { runCommand } from "./run-command.ts";

await runProgram({
  packageName: "@tutti/runtime",
  moduleUrl: import.meta.url,
  help,
  run: (command, args) =>
    command === undefined
      ? undefined
      : runCommand([command, ...args], {
          write: (text) => void process.stdout.write(text),
          say: (line) => void process.stderr.write(`${line}\n`),
          environment: process.env,
          signal: shutdownSignal(),
        }),
});
