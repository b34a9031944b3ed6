import { fetchFromMaven, freePorts } from "@tutti/testkit";
import { startJava } from "../interop/start-java.ts";

export const icebergRelease = { group: "org.apache.iceberg", version: "1.10.1" } as const;

/** Starts Apache's REST catalog on loopback, with its tables in a directory. */
export async function startCatalog(
  directory: string,
): Promise<{ readonly url: string; readonly stop: () => Promise<void> }> {
  const { classPath } = fetchFromMaven("iceberg-rest", [
    { ...icebergRelease, name: "iceberg-core" },
    { ...icebergRelease, name: "iceberg-core", classifier: "tests" },
    { group: "org.eclipse.jetty", name: "jetty-servlet", version: "11.0.26" },
    { group: "org.xerial", name: "sqlite-jdbc", version: "3.50.3.0" },
    { group: "org.apache.hadoop", name: "hadoop-client-runtime", version: "3.4.1" },
  ]);
  const [port = 0] = await freePorts(1);
  const args = ["-cp", classPath, `${import.meta.dirname}/Catalog.java`, String(port), directory];
  const { kill } = await startJava(args, { cwd: directory, port });
  return { url: `http://127.0.0.1:${port}`, stop: kill };
}
