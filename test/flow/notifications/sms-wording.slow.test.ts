/** What an SMS says about its monitor and its escalation, through a whole coordinator. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ownCustomerId } from '../../../coordinator/core/operations/built-in.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { Story } from '../../support/clocked/story.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

const mail = { name: 'Mail', kind: 'imap', target: { host: 'north.example' }, vantages: 2, period_s: 60 }

async function begin() {
  const story = await Story.begin(host, ['eu', 'us'])
  const { customer, monitors } = await story.onboard('Acme', [mail])
  await story.pass(2)
  return {
    story,
    customer_id: customer.id,
    server: story.serverOf('north.example'),
    edit: (changes: object) => story.ask('PATCH', `monitors/${monitors[0].id}`, changes),
  }
}

/** One step for each person, ten minutes apart. */
async function addPolicy(story: Story, customer_id: string, ...names: string[]): Promise<string> {
  const steps = []
  for (const [index, name] of names.entries()) {
    const contact = await story.ask('POST', 'contacts', { customer_id, ...story.contact(name) })
    steps.push({ after_s: index * 600, contact_ids: [contact.id] })
  }
  return (await story.ask('POST', 'escalation-policies', { customer_id, name: 'Night', steps })).id
}

/** Each recipient and text, up to the domain. */
const headsOf = (lines: string[]) => lines.map((line) => /^\d+ (.*?\))/.exec(line)?.[1] ?? line).toSorted()

test('only a later step says how long the alert has been unacknowledged', async () => {
  const { story, customer_id, server, edit } = await begin()
  await edit({ escalation_policy_id: await addPolicy(story, customer_id, 'Ann', 'Ben') })
  server.isUp = false
  expect(await story.pass(16, 2)).toEqual([
    expect.stringMatching(/Ann: DOWN Mail \S+ no connection\. Seen by/),
    expect.stringMatching(/Ben: DOWN Mail \S+ no connection\. Still unacknowledged after 10 min\./),
  ])
})

test('an outage names the domain, and for the team the customer', async () => {
  const { story, server, edit } = await begin()
  await edit({ team_policy_id: await addPolicy(story, 'team', 'Tina') })
  for (const keyword of ['DOWN', 'UP']) {
    server.isUp = keyword === 'UP'
    expect(headsOf(await story.pass(6, 2))).toEqual([
      `Acme: ${keyword} Mail (north.example)`,
      `Tina: ${keyword} Acme: Mail (north.example)`,
    ])
  }
})

test('a warning and its end name the domain', async () => {
  const { story, edit } = await begin()
  await edit({ target: { host: 'south.example' } })
  for (const keyword of ['WARNING', 'CLEARED']) {
    story.serverOf('south.example').isUp = keyword === 'CLEARED'
    expect(headsOf(await story.pass(20, 5))).toEqual([`Acme: ${keyword} Mail (south.example)`])
  }
})

test('NOT REACHED names the domain', async () => {
  const { story, server } = await begin()
  await story.admin`delete from contact_methods`
  server.isUp = false
  expect(headsOf(await story.pass(20, 5))).toEqual(['operator: NOT REACHED Acme: Mail (north.example)'])
})

test("staff read a customer's name, but never that of their own mail", async () => {
  const { story, server } = await begin()
  await story.admin`
    insert into customers (id, name, service_level_id)
    select ${ownCustomerId}, 'Own mail', id from service_levels where name = 'any'`
  await story.ask('POST', 'monitors', {
    ...mail,
    customer_id: ownCustomerId,
    target: { host: 'home.example' },
    team_policy_id: await addPolicy(story, 'team', 'Tina'),
  })
  await story.pass(2)
  const home = story.serverOf('home.example')
  const untestable = { isUp: false, failure: { outcome: 'not_run', detail: {} } }
  for (const one of [server, home]) Object.assign(one, untestable)
  expect(headsOf(await story.pass(20, 5))).toEqual([
    'operator: UNCONFIRMED Acme: Mail (north.example)',
    'operator: UNCONFIRMED Mail (home.example)',
  ])
  home.failure = { outcome: 'refused', detail: {} }
  expect(headsOf(await story.pass(10, 5))).toEqual(['Tina: DOWN Mail (home.example)'])
})
