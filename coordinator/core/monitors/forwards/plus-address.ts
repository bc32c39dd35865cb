/** Whether a test shows that plus addresses do not work. `not_sent` says nothing about the mailbox. */
export const hasFailed = ({ outcome }: { outcome: string }): boolean =>
  outcome === 'rejected' || outcome === 'not_found'
