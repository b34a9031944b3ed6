/** A name and a password, up to the last `@` before the path. A path function may have removed one slash. */
const password = /(\b[a-z][a-z\d+.-]{0,30}:\/\/?)[^\s/?#:]*:[^\s/]*@/gi;
/** A password with a slash that is not escaped. A port or an IPv6 address would look like its start. */
const passwordWithSlash = /(\b[a-z][a-z\d+.-]{0,30}:\/\/)[^\s/?#:[]*:(?!\d*\/)[^\s/"']*\/[^\s"'@]*@/gi;
/** A token in place of both. In the addresses of Azure, that part is the container. */
const token = /(\b(?:https?:\/|(?<![+.-])(?!abfss?:|wasbs?:)[a-z][a-z\d+.-]{0,30}:\/\/))[^\s/?#"']+@/gi;
/**
 * The parameters of addresses that give access to whoever has them, by the ends of their names, as in
 * `X-Amz-Signature`.
 */
const signature =
  /([?&][\w-]{0,60}(?:signature|sig|hmac|token|jwt|auth|credential|secret|password|key|keyid|delegation)_*=)[^&\s"']+/gi;
/** The signatures of Azure Functions, nginx and Akamai, whose names are too common as endings. */
const namedSignature = /([?&](?:code|hash|md5|hdnts|hdnea)=)[^&\s"']+/gi;

/** Removes passwords and signatures from the addresses in a message. */
export function hideCredentials(text: string): string {
  const withoutLogins = [password, passwordWithSlash, token].reduce((rest, one) => rest.replaceAll(one, "$1…@"), text);
  return withoutLogins.replaceAll(signature, "$1…").replaceAll(namedSignature, "$1…");
}
