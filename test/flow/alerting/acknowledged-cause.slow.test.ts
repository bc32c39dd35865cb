/** The operator's acknowledgement covers what the operator was shown, and no outage that follows. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { beginSmall } from '../../support/clocked/causes.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import type { Ending } from '../../support/clocked/probes.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [], publicUrl: 'https://scout.example' })
})
afterAll(() => host?.stop())

const unreachable: Ending = { outcome: 'unreachable', detail: { stage: 'connect', network_ok: true } }
const notRun: Ending = { outcome: 'not_run', detail: {} }

/** Only the round trip `acme2` is left. */
async function begin() {
  const installation = await beginSmall(host)
  const { story, sides } = installation
  for (const {
    id,
  } of await story.admin`select id from monitors where name <> 'acme2' and deleted_at is null`)
    await story.ask('DELETE', `monitors/${id}`)
  const pathOf = (sms = '') => new URL(/https:\S+/.exec(sms)?.[0] ?? '').pathname
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  return {
    ...installation,
    endAllWith(ending: Ending | undefined) {
      for (const side of sides.values()) side.ending = () => ending
    },
    acknowledge: (sms?: string) =>
      host.api.app.inject({ method: 'POST', url: pathOf(sms), headers, payload: 'answer=have' }),
    page: async (sms?: string) => (await host.api.app.inject({ url: pathOf(sms) })).body,
    async account(): Promise<string> {
      const [incident] = await story.admin`select id from incidents`
      return (await story.ask('GET', `incidents/${incident?.id}/account`)).text
    },
  }
}

test.each(
  firstInGate(1, [
    ['a fault', 'MAILSCOUT FAULT'],
    ['an UNCONFIRMED without failures', 'UNCONFIRMED'],
  ]),
)('after acknowledging %s, a dead server is alerted at the usual time', async (_, keyword) => {
  const { story, texts, alerts, endAllWith, acknowledge, ...causes } = await begin()
  if (keyword === 'UNCONFIRMED') endAllWith(notRun)
  else causes.begin('zone')
  const sms = (await texts(9)).findLast((text) => text.startsWith(`operator: ${keyword}`))
  await acknowledge(sms)
  expect(await story.admin`select from incidents where put_off_at is not null`).toHaveLength(1)
  endAllWith(unreachable)
  expect(await alerts(16)).toContain('acme MAYBE DOWN')
})

variant('nor does a fault cover a server that has died before the acknowledgement', async () => {
  const { story, texts, alerts, sides, shared, ...causes } = await beginSmall(host)
  for (const { id } of await story.admin`select id from monitors where name !~ '2$' and deleted_at is null`)
    await story.ask('DELETE', `monitors/${id}`)
  causes.begin('zone')
  await texts(9)
  const dead = story.serverOf('acme2.example')
  for (const side of sides.values()) {
    const before = side.ending
    side.ending = (server) => (server === dead ? unreachable : before?.(server))
  }
  expect(await alerts(6)).toEqual(['operator UNCONFIRMED'])
  await story.ask('POST', `findings/${(await shared()).id}/acknowledge`, {})
  expect(await alerts(10)).toEqual(['acme MAYBE DOWN'])
})

variant('the operator can acknowledge the outage that followed, and that postpones its alert', async () => {
  const { story, texts, alerts, endAllWith, acknowledge, shared, ...causes } = await begin()
  causes.begin('zone')
  await texts(9)
  await story.ask('POST', `findings/${(await shared()).id}/acknowledge`, {})
  endAllWith(unreachable)
  const sms = (await texts(6)).find((text) => text.startsWith('operator: UNCONFIRMED acme: acme2'))
  await acknowledge(sms)
  expect(await alerts(15)).toEqual([])
})

variant('an acknowledged UNCONFIRMED that is confirmed still shows that, and ends with UP', async () => {
  const { story, texts, endAllWith, acknowledge, page, account } = await begin()
  const server = story.serverOf('acme2.example')
  endAllWith(unreachable)
  const sms = (await texts(6)).find((text) => text.startsWith('operator: UNCONFIRMED'))
  await acknowledge(sms)
  expect(await account()).toMatch(/The operator acknowledged the incident at [^.]*\.$/)

  Object.assign(server, { isUp: false, failure: { outcome: 'refused', detail: { stage: 'rcpt' } } })
  endAllWith(undefined)
  expect(await texts(6)).toContainEqual(expect.stringMatching(/^acme: DOWN/))
  expect(await page(sms)).toContain('The outage has been confirmed since')
  expect(await account()).toMatch(/The operator acknowledged .* unconfirmed\. Nobody else has acknowledged/)

  Object.assign(server, { isUp: true, failure: undefined })
  expect(await texts(6)).toContainEqual(expect.stringMatching(/^operator: UP acme: acme2.*, after .*1\d min/))
})

test("the account states an operator's acknowledgement by key once", async () => {
  const { story, texts, endAllWith, account } = await begin()
  endAllWith(unreachable)
  await texts(6)
  const [incident] = await story.admin`select id from incidents`
  await story.ask('POST', `incidents/${incident?.id}/acknowledge`, {})
  expect((await account()).match(/acknowledged/g)).toHaveLength(1)
})
