import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { inputFileName } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti } = await openWithFolder();

test.each(["ada@shop.example:s3cret", "ada:my@s3cret", "s3cret"])(
  "no error, plan, description or file name shows the login %s",
  async (login) => {
    const server = createServer(({ url }, response) => {
      if (url === "/sales.csv") response.setHeader("content-length", 8).end("a,b\n1,2\n");
      else response.writeHead(404).end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const sales = `http://${login}@${host}/sales.csv`;
    const texts = [
      await tutti.read.csv(`http://${login}@${host}/none.csv`).collect().then(String, String),
      await tutti.read.csv(sales).explain(),
      await tutti.textFile(sales).toDebugString(),
      JSON.stringify(await tutti.read.csv(sales).select(inputFileName().as("file")).collect()),
    ];
    for (const text of texts) expect(text).toContain(host);
    expect(texts.join()).not.toContain("s3cret");
  },
);

test.each([
  "create table j using jdbc options(password 's3cret', dbtable 'x')",
  "create table j using jdbc options(password 's3cret' dbtable 'x')",
  "create table j using jdbc options(password 's3cret, dbtable 'x')",
  "create table j using jdbc options(dbtable password 's3cret')",
  "create table j using jdbc options(password s3cret 'x')",
  "create table j using jdbc options(password's3cret')",
  `create table j using jdbc options('PASSWORD' = "it's s3cret")`,
  "create table j using jdbc options(password\n'a\\'s3cret' dbtable 'x')",
  "create table j using jdbc options(url 'jdbc:x://h;password=s3cret')",
  "create table j using jdbc options(url 'pg://ada:s3cret-and-a-very-long-rest-of-it@h/d')",
  "create table j options(fs.s3a.secret.key 's3cret' x)",
])("the error of %j hides the password", async (sql) => {
  const error = (await tutti.runSqlScript(sql).catch((thrown: unknown) => thrown)) as Error;
  expect(error.message).toContain("in the statement at line 1: create table j");
  expect(`${error.message} ${String(error.cause)}`).not.toContain("s3c");
});

test("an error shows a column that is called password", async () => {
  const sql = "select a, password from users where kind = 'token' and b = 'c' )";
  await expect(tutti.runSqlScript(sql)).rejects.toThrow(sql.slice(5));
});
