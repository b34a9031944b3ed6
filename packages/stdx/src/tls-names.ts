/** The options of `tls.connect`, which a client passes on to it. Node.js ignores a misspelled one. */
export const clientTlsNames: Readonly<Record<string, true>> = Object.fromEntries(
  `ca cert key pfx passphrase crl servername rejectUnauthorized checkServerIdentity minVersion maxVersion ciphers
  allowPartialTrustChain ALPNProtocols dhparam ecdhCurve enableTrace honorCipherOrder minDHSize pskCallback requestOCSP
  secureContext secureOptions secureProtocol session sessionIdContext sessionTimeout sigalgs`
    .split(/\s+/)
    .map((name) => [name, true]),
);
