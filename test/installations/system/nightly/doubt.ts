/** What a running installation says when it has no outage to alert yet, or could miss one. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { minuteMs } from '../../../../common/durations.ts'
import type { Monitor } from '../../../../coordinator/contract/monitors/monitors.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { useLab } from '../lab/current.ts'
import { Database } from '../lab/database.ts'
import { anna, startEmptyServe } from '../lab/empty-serve.ts'
import { addMailProvider } from '../lab/mail-provider.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const patiently = { timeout: 10 * minuteMs }

test(
  'a Classic round trip shows a stopped Postfix at once, and when it would alert',
  patiently,
  async (t) => {
    const server = await addMailProvider(lab, 'stopped', { anna: anna.password })
    const host = lab.network.addHost({ name: 'at-stopped' })
    const domain = 'stopped.probe.test'
    await lab.dns.add({ domain, exchanger: domain, host })
    const direct = { MAILSCOUT_RETURN_ADDRESS: `rt@${domain}`, MAILSCOUT_INBOX: 'smtp://0.0.0.0:25' }
    const served = await startEmptyServe(lab, host, direct)
    t.after(() => served.program.stop(30_000))
    const responder = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
    await served.runWizard(server, { also: ['roundtrip'], responder, preset: 'classic' })
    const path = `/v1/monitors/${(await served.monitors()).find(({ kind }) => kind === 'roundtrip')?.id}`
    const read = () => served.api.get<Monitor>(path)

    await server.stop()
    await served.api.post(`${path}/test`, {})
    const failure = await until('the failure', async () => (await read()).current_failure ?? undefined, {
      withinMs: 30_000,
    })
    t.diagnostic(JSON.stringify(failure))
    assert.match(failure.text, /connection refused/)
    assert.ok(Date.parse(failure.alerts_at ?? '') > Date.now() + 10 * minuteMs)
    assert.equal((await read()).decision, 'up')
    assert.deepEqual(served.texts(/DOWN/), [])
  },
)

test('a safety net that keeps failing gives MAILSCOUT DOWN, and its repair UP', patiently, async (t) => {
  const host = lab.network.addHost({ name: 'at-net' })
  const database = new Database(lab.programs, host, join(lab.directory, 'net-postgres'))
  await database.start()
  await database.prepare()
  const served = await startEmptyServe(lab, host, {
    DATABASE_URL: database.url,
    MAILSCOUT_SILENCE_MARGIN_S: '30',
  })
  t.after(() => served.program.stop(30_000))

  await database.query('alter table fleet rename silence_checks to planted', 'mailscout')
  t.diagnostic(await served.awaitText(/^MAILSCOUT DOWN.*safety net has stopped/, 1, 3 * minuteMs))
  await database.query('alter table fleet rename planted to silence_checks', 'mailscout')
  t.diagnostic(await served.awaitText(/^MAILSCOUT UP/, 1, 2 * minuteMs))
})
