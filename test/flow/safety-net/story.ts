/** The start of a story about the safety net: a customer whose IMAP monitors have passed once. */
import type { Host } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'

/** The story is at minute 5 afterwards, and the next tests run at minute 10. */
export async function begin(host: Host, count = 1, more: object = {}) {
  const story = await Story.begin(host, ['eu', 'us'])
  const monitors = Array.from({ length: count }, (_, index) => ({
    name: `IMAP ${index}`,
    target: { host: 'mail.example' },
    vantages: 2,
  }))
  const onboarded = await story.onboard('Acme', monitors, more)
  await story.pass(5, 5)
  const server = story.serverOf('mail.example')
  server.failure = { outcome: 'refused', detail: { server_words: '* BYE disk full' } }
  const path = `monitors/${onboarded.monitors[0].id}`
  return {
    story,
    server,
    path,
    ids: { customer_id: onboarded.customer.id, policy: onboarded.escalation_policy_id },
    statedMinutes: (await story.ask('GET', path)).detection_bound_s / 60,
    /** The safety net's messages. */
    pass: async (minutes: number) =>
      (await story.pass(minutes, 5)).filter((line) => /MAILSCOUT FAULT/.test(line) && line.includes('IMAP')),
  }
}
export type Begun = Awaited<ReturnType<typeof begin>>
