/** A monitor whose fixed host has left its domain's MX records. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { checkedDomain, mx, result } from '../../support/samples/checked-domain.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const both = ['eu', 'us']
const old = 'mx1.customer.example'

async function domainWithChecks() {
  const target = { address: 'scout@customer.example', host: old }
  const { monitor, report, id } = await checkedDomain(api, { settings: { name: 'Round trip', target } })
  const check = (name: string, host: string, port: number) =>
    WatchedMonitor.create(api, {
      beside: monitor,
      regions: both,
      settings: { name, kind: 'smtp', target: { host, port, tls: 'starttls' } },
    })
  await check('MX', old, 25)
  await check('Submission', old, 587)
  await check('Never an MX', 'inner.customer.example', 25)
  const publish = (...values: string[]) => report(both, [result('mx', 'good')], [mx(...values)])
  await publish(`10 ${old}`)
  const warnings = async (): Promise<Json[]> =>
    (await api.operator('GET', `/v1/findings?customer_id=${monitor.customerId}&kind=former_mx&state=open`))
      .body.data
  /** Only the reviews that were scheduled run. */
  async function afterTwoHours() {
    await api.admin`update domain_changes set noticed_at = noticed_at - interval '2 h' where domain_id = ${id}`
    await api.admin`update monitors set created_at = created_at - interval '2 h'`
    await api.admin`update finding_reviews set due_at = due_at - interval '2 h'`
    await monitor.reviewWarnings()
    return (await warnings()).map(({ monitor_name }) => monitor_name).sort()
  }
  return { report, publish, check, warnings, afterTwoHours }
}

test('is warned of after an hour, until it is back', async () => {
  const { publish, check, warnings, afterTwoHours } = await domainWithChecks()
  await publish('10 mx.hoster.example')
  expect(await warnings()).toEqual([])
  await (await check('Added on purpose', old, 25)).reviewWarnings('forced')
  expect(await afterTwoHours()).toEqual(['MX', 'Round trip'])
  expect((await warnings())[0].text).toMatch(
    /^mx1\.customer\.example is no longer an MX of customer\.example, whose mail now goes to mx\.hoster\.ex/,
  )
  await publish('10 mx.hoster.example', `20 ${old}`)
  expect(await warnings()).toEqual([])
})

test('is not concluded from another priority, a failed look-up or missing records', async () => {
  const { report, publish, afterTwoHours } = await domainWithChecks()
  await publish(`20 ${old.toUpperCase()}`)
  await report(both, [result('mx', 'unknown')])
  expect(await afterTwoHours()).toEqual([])
  await publish()
  expect(await afterTwoHours()).toEqual([])
})
