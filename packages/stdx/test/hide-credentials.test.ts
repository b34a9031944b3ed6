import { expect, test } from "vitest";
import { hideCredentials } from "../src/hide-credentials.ts";

test.each(["X-Amz-Signature", "sig", "api_key", "__token__", "code", "md5", "hdnts"])(
  "the parameter %s is hidden, and its neighbors stay",
  (name) => {
    expect(hideCredentials(`https://files.test/a.csv?zipcode=8000&${name}=exp=1~s3cret&page=2 is gone`)).toBe(
      `https://files.test/a.csv?zipcode=8000&${name}=…&page=2 is gone`,
    );
  },
);

test.each([
  "ada:s3cret",
  "ada@shop.example:s3cret",
  "ada:my@s3cret",
  "s3cret",
  ":s3cret",
  "ada:s3/cr#et",
  "ada:s3?cret",
])("the login %s is hidden", (login) => {
  expect(hideCredentials(`https://${login}@files.test:8443/a@b.csv is gone`)).toBe(
    "https://…@files.test:8443/a@b.csv is gone",
  );
});

test.each([
  "abfss://sales@shop.dfs.core.windows.net/a.csv",
  "https://files.test:8443/@scope/a.csv",
  "http://[::1]:80/a@b",
  "https://files.test?owner=ada@shop.example",
  "file:///home/ada@shop/a.csv",
  "C:/ada@shop/a.csv",
])("%s has no login, and stays", (address) => {
  expect(hideCredentials(address)).toBe(address);
});
