/** What the operator hears when an upgrade of the coordinator has left probes behind. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { noteLinkRefusal } from '../../../coordinator/store/fleet/link-refusals.ts'
import { beginSmall, type Installation } from '../../support/clocked/causes.ts'
import { type Host, startHost } from '../../support/clocked/host.ts'
import { variant } from '../../support/variant.ts'

let host: Host
beforeAll(async () => {
  host = await startHost({ references: [], publicUrl: 'https://scout.example' })
})
afterAll(() => host?.stop())

async function refuse({ story, sides, begin }: Installation, versions: Record<string, string>) {
  begin('link', Object.keys(versions))
  for (const [region, version] of Object.entries(versions)) {
    const id = sides.get(region)?.probe.id ?? ''
    await story.admin`update probes set version = ${version} where id = ${id}`
    await noteLinkRefusal(story.admin, id, { code: 'version_unsupported', address: null })
  }
}

async function refusing(versions: Record<string, string>, regions?: string[]) {
  const installation = await beginSmall(host, regions)
  await refuse(installation, versions)
  return installation
}

test('one fault names the probes, their versions and the monitors, and ends with their upgrade', async () => {
  const { story, texts, shared, end } = await refusing({ eu: '0.7.0', us: '0.5.0', ap: '0.7.0' })
  expect(await texts(3)).toEqual([
    expect.stringContaining('FAULT All 3 probes are too old. Upgrade ap (0.7.0), eu (0.7.0) and us (0.5.0)'),
  ])
  expect((await shared()).text).toBe(
    'All 3 probes are refused, because this coordinator needs 0.9.0 or later. This affects ap (0.7.0), ' +
      'eu (0.7.0) and us (0.5.0). 10 monitors lost their quorum. Monitors affected: acme1, acme2, ' +
      "acme3, acme4, acme5 and 5 more. Click Upgrade on each probe's page, and run the command on its host.",
  )
  expect(await texts(10)).toEqual([])
  await story.admin`update probes set version = '0.9.0', link_refusal = null`
  end()
  expect(await texts(4)).toEqual([expect.stringContaining('FAULT OVER All 3 probes. Was: are refused')])
})

test('an old probe is reported apart from a probe that is only offline', async () => {
  const { texts, begin, open } = await refusing({ eu: '0.7.0' }, ['eu', 'us', 'ap', 'sa'])
  begin('link', ['us'])
  expect(await texts(7)).toEqual([
    expect.stringContaining('FAULT Probe eu: Version 0.7.0 is too old. Upgrade it'),
    expect.stringContaining('FAULT Probe us: It is offline'),
  ])
  expect((await open()).map(({ kind }) => kind)).toEqual(['probe', 'probe'])
})

variant('the fault of probes that were cut off says so once they turn out to be too old', async () => {
  const installation = await beginSmall(host)
  const { begin, texts, shared } = installation
  begin('link')
  expect(await texts(3)).toEqual([expect.stringContaining('FAULT All 3 probes lost the coordinator')])
  await refuse(installation, { eu: '0.7.0', us: '0.5.0', ap: '0.7.0' })
  expect(await texts(2)).toEqual([])
  expect((await shared()).text).toMatch(/^All 3 probes are refused, .* us \(0\.5\.0\)\. .* Click Upgrade/)
})
