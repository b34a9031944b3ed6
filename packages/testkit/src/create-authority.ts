import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { altNames, type Certificate, makeCertificate, newKey } from "./make-certificate.ts";

/** An authority that signs and revokes certificates. */
export interface Authority {
  readonly cert: string;
  /** `names` is a list such as `DNS:ops.example`. Default: the names of this machine. */
  issue(subjectName: string, names?: string): Certificate;
  revoke(certificate: Certificate): void;
  /** Returns the list of revoked certificates, as PEM. */
  revoked(): string;
  close(): void;
}

const authorityConfig = `[ca]
default_ca = own
[own]
database = index.txt
new_certs_dir = .
rand_serial = yes
certificate = authority.pem
private_key = authority-key.pem
default_md = sha256
default_days = 2
default_crl_days = 2
policy = any
copy_extensions = copy
[any]
commonName = supplied
`;

export function createAuthority(): Authority {
  const directory = mkdtempSync(path.join(tmpdir(), "tutti-authority-"));
  const run = (...args: readonly string[]): void => {
    execFileSync("openssl", args, { cwd: directory, stdio: "ignore" });
  };
  const read = (name: string): string => readFileSync(path.join(directory, name), "utf8");
  const write = (name: string, text: string): void => writeFileSync(path.join(directory, name), text);
  const { key, cert } = makeCertificate("/CN=authority");
  write("authority.pem", cert);
  write("authority-key.pem", key);
  write("ca.cnf", authorityConfig);
  write("index.txt", "");
  const ca = ["ca", "-config", "ca.cnf", "-batch"];
  return {
    cert,
    issue: (subjectName, names) => {
      const extension = names === undefined ? altNames : ["-addext", `subjectAltName=${names}`];
      run("req", "-new", ...newKey, "-subj", subjectName, ...extension, "-keyout", "key.pem", "-out", "request.pem");
      run(...ca, "-notext", "-in", "request.pem", "-out", "cert.pem");
      return { key: read("key.pem"), cert: read("cert.pem") };
    },
    revoke: (certificate) => {
      write("revoked.pem", certificate.cert);
      run(...ca, "-revoke", "revoked.pem");
    },
    revoked: () => {
      run(...ca, "-gencrl", "-out", "crl.pem");
      return read("crl.pem");
    },
    close: () => rmSync(directory, { recursive: true, force: true }),
  };
}
