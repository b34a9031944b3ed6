import { fetchFromMaven, type Fetched } from "@tutti/testkit";
import { apacheClassPath, apacheVersion } from "@tutti/testkit/zookeeper";

export function fetchApache(): Fetched {
  return { classPath: apacheClassPath() };
}

const curatorVersion = "5.9.0";

/** Curator's recipes, for the Java program that shares a lock with Tutti. */
export function fetchCurator(): Fetched {
  return fetchFromMaven(`curator-${curatorVersion}`, [
    { group: "org.apache.curator", name: "curator-recipes", version: curatorVersion },
  ]);
}

/** The tests of Curator, with what they need to run. */
export function fetchCuratorTests(): Fetched {
  const group = "org.apache.curator";
  const modules = ["curator-client", "curator-framework", "curator-recipes"];
  return fetchFromMaven(`curator-tests-${curatorVersion}`, [
    ...modules.map((name) => ({ group, name, version: curatorVersion })),
    ...modules.map((name) => ({ group, name, version: curatorVersion, classifier: "tests" })),
    { group, name: "curator-test", version: curatorVersion },
    { group: "org.apache.zookeeper", name: "zookeeper", version: apacheVersion },
    { group: "io.dropwizard.metrics", name: "metrics-core", version: "4.1.12.1" },
    { group: "org.xerial.snappy", name: "snappy-java", version: "1.1.10.5" },
    { group: "com.google.guava", name: "guava", version: "32.0.0-jre" },
    { group: "org.junit.jupiter", name: "junit-jupiter-api", version: "5.14.2" },
    { group: "org.junit.jupiter", name: "junit-jupiter-params", version: "5.14.2" },
    { group: "org.junit.jupiter", name: "junit-jupiter-engine", version: "5.14.2" },
    { group: "org.junit.platform", name: "junit-platform-launcher", version: "1.14.2" },
    { group: "org.assertj", name: "assertj-core", version: "3.27.7" },
    { group: "org.awaitility", name: "awaitility", version: "4.2.2" },
    { group: "org.apache.commons", name: "commons-math", version: "2.2" },
    { group: "com.fasterxml.jackson.core", name: "jackson-databind", version: "2.18.1" },
    { group: "com.fasterxml.jackson.dataformat", name: "jackson-dataformat-yaml", version: "2.18.1" },
  ]);
}
