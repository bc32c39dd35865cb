/** A test that is turned away, and then passes. Set SCREENSHOTS to a folder to save the pages. */
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { uuidv7 } from '../../common/runtime.ts'
import type { ResultBatch } from '../../common/wire/documents.ts'
import { ingestBatch } from '../../coordinator/flow/ingest/ingest.ts'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Host, startHost } from '../support/clocked/host.ts'
import { beginWithRegions } from '../support/clocked/regions.ts'
import { uptimeOf } from '../support/evaluation/uptime.ts'

let host: Host
let browser: Browser
let url: string

/** A round trip from three regions, and one further test from Frankfurt that the server turns away. */
async function beginRefusedTest() {
  const settings = { kind: 'roundtrip', target: { address: 'scout@mail.example' }, period_s: 1200 }
  const { story, monitor } = await beginWithRegions(host, settings)
  await story.pass(40, 5)
  const [probe] = story.probes
  if (probe === undefined) throw new Error('no probe')
  const report = async (records: Partial<ResultBatch>) =>
    expect(await ingestBatch(host.api.context, probe, { ...probe.batchOf([]), ...records })).toEqual([])
  const { id: monitor_id, generation } = await monitor()
  const [id, started_at] = [uuidv7(host.api.context.runtime), host.now.wallMs]
  const failure = { outcome: 'unreachable', detail: {} } as const
  await story.pass(6, 3)
  const pass = () => {
    const nowMs = host.now.wallMs
    const result = {
      ...{ id, monitor_id, generation, cause: 'open', job_id: null, attempt: 1, first_test_id: null },
      ...{ slot: null, slot_at: null, started_at, sent_at: nowMs, returned_at: nowMs, finished_at: nowMs },
      ...{ outcome: 'slow', rtt_ms: nowMs - started_at, stages: [], stamp_at: null, clock_offset_ms: 0 },
      ...uptimeOf(started_at, nowMs),
      detail: { last_failed_attempt: { outcome: 'unreachable', started_at: started_at + 210_000 } },
    } as ResultBatch['results'][number]
    return report({ results: [result] })
  }
  const defer = async () => {
    const deferral = {
      outcome: 'deferred',
      detail: { stage: 'accept', server_words: '451 Not now' },
    } as const
    await story.step(0.1)
    const note = { test_id: uuidv7(host.api.context.runtime), monitor_id, started_at: host.now.wallMs + 1 }
    await report({ attempts: [{ ...note, failure: deferral }] })
    await story.work.runQueues()
  }
  const refuse = () => report({ attempts: [{ test_id: id, monitor_id, started_at, failure }] })
  return { refuse, pass, defer }
}

describe.skipIf(chromiumPath === undefined)('a test that is turned away', () => {
  beforeAll(async () => {
    host = await startHost({ webRoot: webDirectory })
    // The dashboard takes the time from this header.
    host.api.app.server.prependListener('request', (_, response) =>
      response.setHeader('date', new Date(host.now.wallMs).toUTCString()),
    )
    url = await host.api.app.listen({ host: '127.0.0.1', port: 0 })
    browser = await launchChromium(chromiumPath ?? '')
  })
  afterAll(() => browser.close().finally(() => host.stop()))

  test('shows as failing on the open page while it runs, and after it has passed', async () => {
    const { refuse, pass, defer } = await beginRefusedTest()
    const ann = await Person.atUrl(browser, url, process.env.SCREENSHOTS)
    const seeStrip = (name: RegExp) => ann.page.getByRole('img', { name }).waitFor()
    await ann.page.goto(`/#key=${host.api.operatorKey}`)
    await ann.see(/^Live$/)
    await refuse()
    await seeStrip(/^Last \d+ tests, 1 failing and still retrying$/)
    await ann.press('Mail')
    await seeStrip(/^Frankfurt: \d+ tests, 1 failing and still retrying$/)
    await ann.see(/^retrying$/)
    await ann.look('refused')
    await ann.press('Tests')
    await ann.see(/^Unreachable since .*, still retrying\.$/)
    await pass()
    await ann.see(/^Unreachable from .*, then passed\.$/)
    expect(await ann.page.getByText('retrying').count()).toBe(0)
    await ann.press('Summary')
    await seeStrip(/^Frankfurt: \d+ tests, 1 passed after failed attempts$/)
    await defer()
    await ann.see(/^The server defers the tests$/)
    await ann.see(/mail deferred: 451 Not now/)
    await ann.look('deferred')
    expect(ann.faults).toEqual([])
    await ann.page.close()
  })
})
