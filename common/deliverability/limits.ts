/** Records and policies are untrusted input. With these limits a report always fits into a frame. */
export const domainCheckLimits = {
  /** For all checks of one domain. What is unfinished by then is reported as `unknown`. */
  ms: 40_000,
  selectors: 8,
  addresses: 8,
  blocklists: 8,
  results: 100,
  records: 30,
  values: 20,
  /** Longer values are truncated, and end in a hash of the full value. */
  valueChars: 1000,
  detailChars: 600,
}
