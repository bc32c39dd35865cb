/** What a server's response comes down to, for a message that has no room to quote it. */

/** Only words that leave no doubt. The first match applies, and each has a sample in the tests. */
const gists: readonly (readonly [RegExp, string])[] = [
  [/insufficient system storage|no space left on device|UsedDiskSpace/i, 'disk full'],
  [/mailbox (for user )?(is )?full|over ?quota|out of storage space/i, 'mailbox full'],
  [/relay(ing)? (access )?(denied|not permitted)|unable to relay/i, 'relaying denied'],
  [/\bblocked using\b|\b(ip|host|client)\b.{0,40}\b(black|block)listed\b/i, 'blocklisted'],
  [/\bgr[ae]y-?list(ed|ing in)\b/i, 'greylisted'],
  [/server configuration (problem|error)/i, 'server misconfigured'],
  [/temporary lookup failure/i, 'lookup failing'],
  [/loops back to myself|hop count exceeded|too many hops|mail forwarding loop/i, 'mail loop'],
  [/too many connections|maximum number of connections/i, 'too many connections'],
]

export const gistOf = (response: string | null | undefined): string | undefined =>
  gists.find(([pattern]) => pattern.test(response ?? ''))?.[1]

/** How Postfix and Exim say that nothing answers. */
export const isUnreachable = (response: string | null | undefined): boolean =>
  /connect to |connection (refused|timed out)|no route to host/i.test(response ?? '')

/** `mail rejected, mailbox full` */
export const withGist = (event: string, gist: string | undefined): string =>
  gist === undefined ? event : `${event}, ${gist}`
