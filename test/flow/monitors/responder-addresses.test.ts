import { expect, onTestFinished, test } from 'vitest'
import { startTestApi } from '../../support/coordinator/api.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { addProbe } from '../../support/samples/records.ts'

test("the responder's settings list every test address of the domain", async () => {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  await addProbe(api.admin, 'eu')
  const acme = await api.customer('Acme')
  const monitor = { name: 'Acme mail', kind: 'roundtrip', target: { address: 'scout@acme.example' } }
  const { id } = (await acme.ask('POST', '/v1/monitors', monitor)).body
  await copyMonitor(api.admin, id, 150)
  await api.admin`
    update monitors set target = jsonb_build_object('address', id || '@acme.example') where id <> ${id}`
  const { addresses } = (await acme.ask('GET', `/v1/monitors/${id}/responder`)).body.config
  expect(addresses).toHaveLength(151)
  expect(addresses).toContain('scout@acme.example')
})
