type Preview = { address: string; outcome: string; response: string | null }

/** What became of **Send it to me**. */
export function previewText({ address, outcome, response }: Preview): string {
  if (outcome === 'accepted') return `Sent to ${address}.`
  if (outcome === 'unknown') return `The mail server gave no clear response. It may still reach ${address}.`
  return `Not sent to ${address}: ${response}`
}
