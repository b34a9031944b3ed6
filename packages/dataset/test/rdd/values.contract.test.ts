import { createExecutor } from "@tutti/runtime";
import { setup, testValuesContract } from "./values-contract.ts";

testValuesContract(() => createExecutor({ threads: 1, setup }));
