// @ts-check
// Random IDs that a page makes itself.

/** A version 4 UUID. `crypto.randomUUID` exists only under HTTPS. */
export function uuid() {
  const digits = () => (crypto.getRandomValues(new Uint8Array(1))[0] & 15).toString(16)
  return "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", digits)
}
