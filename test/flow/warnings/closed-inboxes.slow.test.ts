/** Incoming port 25 is closed at every probe, so none of them gets an answer from a peer. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { beginFleet } from '../../support/clocked/fleet.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [] })
})
afterAll(() => host?.stop())

const two = ['eu', 'us']
const three = [...two, 'ap']

/** Each return domain is in a zone of its own. */
async function closeInboxes(regions: string[], customers = ['acme', 'bolt']) {
  const fleet = await beginFleet(host, regions)
  const { story, sides } = fleet
  story.work.isReportingFaults = true
  for (const [region, { probe }] of sides)
    await story.admin`update probes set return_address = ${`rt@${region}.example`} where id = ${probe.id}`
  for (const name of customers) await fleet.watch(name, regions.length)
  await story.pass(6, 3)
  for (const side of sides.values()) {
    const others = story.probes.filter((probe) => probe !== side.probe)
    const peers = others.map(({ id }) => ({ probe_id: id, mx: 'silent', for_s: 20 }) as const)
    side.health = {
      traffic: { mail_ago_s: 300, port_25_ago_s: 10 },
      peer_checks: { port_25: 'unanswered', inbox: 'stopped', peers },
    }
    side.ending = ({ isUp }) =>
      isUp
        ? { outcome: 'timeout', detail: { peer_check: 'stopped' } }
        : { outcome: 'unreachable', detail: { stage: 'connect', network_ok: true, peer_check: 'unanswered' } }
  }
  return fleet
}

test.each(
  firstInGate(1, [
    [two, 'Both probes', 'eu and us'],
    [three, 'All 3 probes', 'ap, eu and us'],
  ]),
)('at %j, it is one fault, which hides no later outage', async (regions, lead, names) => {
  const { story, alerts } = await closeInboxes(regions)
  expect(await story.pass(3)).toEqual([
    expect.stringContaining(`operator: MAILSCOUT FAULT ${lead} get no mail at their MX`),
  ])
  const { data } = await story.ask('GET', 'findings?about=everything&state=open')
  expect(JSON.stringify(data)).toContain(`This affects ${names}.`)
  expect(await alerts(15)).toEqual([])
  expect(await story.admin`select from incidents where covered_by is not null`).toHaveLength(2)

  story.serverOf('acme.example').isUp = false
  expect(await alerts(20)).toEqual(['acme MAYBE DOWN', 'operator UNCONFIRMED'])
})

variant('the operator hears of a later outage although the fault has taken the place of BLIND', async () => {
  const { story, alerts } = await closeInboxes(three, ['acme', 'bolt', 'cora', 'dune', 'echo', 'fern'])
  expect(await alerts(18)).toEqual(['operator MAILSCOUT FAULT'])
  const [onlyInBlind] = await story.admin`
    select name from incidents i join monitors m on m.id = i.monitor_id
    where not exists (select from pages where incident_id = i.id)`
  story.serverOf(`${onlyInBlind?.name}.example`).isUp = false
  expect(await story.pass(8)).toEqual([expect.stringContaining(`operator: UNCONFIRMED ${onlyInBlind?.name}`)])
})
