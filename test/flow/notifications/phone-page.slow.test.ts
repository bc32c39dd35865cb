/** The link in an SMS, which lets the recipient respond from the phone without an API key. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { endIncidentByHand } from '../../../coordinator/flow/incidents/incident.ts'
import {
  alicesPhone,
  bobsPhone,
  linkIn,
  publicUrl,
  putBobOnCall,
  sendDue,
} from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ publicUrl })
})
afterAll(() => api?.stop())

let callers = 0
const open = async (url: string, method: 'GET' | 'HEAD' = 'GET') =>
  api.app.inject({ method, url, headers: { 'x-forwarded-for': `192.0.2.1, 198.51.100.${++callers % 250}` } })
const press = async (url: string, form: string, headers: Record<string, string> = {}) => {
  const type = {
    'content-type': 'application/x-www-form-urlencoded',
    'x-forwarded-for': `198.51.100.${++callers % 250}`,
  }
  return api.app.inject({ method: 'POST', url, headers: { ...type, ...headers }, payload: form })
}
/** The text of the page. */
const read = async (url: string): Promise<string> =>
  (await open(url)).body
    .replaceAll(/<(style|title)>[\s\S]*?<\/\1>|<[^>]*>/g, ' ')
    .replaceAll('&#39;', "'")
    .replaceAll(/\s+/g, ' ')
/** Presses the second button, for the person that the page names. */
const callNext = async (url: string) => {
  const [, step, round] =
    /name="step" value="(\d+)">\s<input type="hidden" name="round" value="(\d+)"/.exec(
      (await open(url)).body,
    ) ?? []
  return () => press(url, `answer=next&step=${step}&round=${round}`)
}

/** Alice has been alerted, and Bob is due in five minutes. */
const woken = async () => {
  await dropEarlierAlerts(api.admin)
  const monitor = await WatchedMonitor.create(api)
  monitor.context.publicUrl = publicUrl
  const bobsId = await putBobOnCall(monitor)
  const id = await monitor.goDown()
  const [sms] = await sendDue(monitor)
  const incident = { customer_id: monitor.customerId, id, monitor_id: monitor.id }
  const shown = async () => (await api.operator('GET', `/v1/incidents/${id}`)).body
  return { monitor, incident, bobsId, sms, link: linkIn(sms), shown }
}
const callBob = async (monitor: WatchedMonitor) => {
  await monitor.passTime(300)
  await reviewAlerts(monitor.context)
  return linkIn((await sendDue(monitor))[0])
}

describe('the link', () => {
  test('appears only in the SMS', async () => {
    const { monitor, incident, sms, link } = await woken()
    expect(sms?.text).toMatch(
      /^DOWN Mail of Example \(customer\.example\): .* Code \w{4} https:\/\/scout\.example\/a\/[\w-]{12,13}$/,
    )
    expect(link).not.toBe('')
    const token = link.slice('/a/'.length)
    const stored = await monitor.admin<{ rows: string }[]>`
      select json_agg(p)::text || (select json_agg(e)::text
      from incident_events e) || (select json_agg(l)::text from phone_links l) as rows
      from pages p`
    expect(stored[0]?.rows).not.toContain(token)
    for (const path of [`incidents/${incident.id}/events`, `pages?incident_id=${incident.id}`])
      expect(JSON.stringify((await api.operator('GET', `/v1/${path}`)).body)).not.toContain(token)
  })

  test('is not stored if a gateway quotes the message in its rejection', async () => {
    const { monitor } = await woken()
    await monitor.passTime(300)
    await reviewAlerts(monitor.context)
    const quoting = async ({ text }: { text: string }) => {
      throw new MailscoutError('GATEWAY_REFUSED', `no credit for ${text} (${encodeURIComponent(text)})`)
    }
    const [sms] = await sendDue(monitor, quoting)
    const page = (await monitor.pages()).at(-1)
    expect(page?.last_error).toContain('no credit for DOWN')
    expect(page?.last_error).not.toContain(linkIn(sms).slice('/a/'.length))
  })

  test('is new for each attempt, and all of them work', async () => {
    const { monitor, link } = await woken()
    await monitor.admin`update pages set state = 'pending', doubts = 1
      where customer_id = ${monitor.customerId}`
    const [repeat] = await sendDue(monitor)
    expect(repeat?.text).toMatch(/^\(repeat\) DOWN /)
    expect(linkIn(repeat)).not.toBe(link)
    for (const path of [link, linkIn(repeat)]) expect((await open(path)).statusCode).toBe(200)
  })

  test.each(['/a/AAAAAAAAAAAA', '/a/x', `/a/${'x'.repeat(60)}`, '/a/%00', '/a/'])(
    'reveals nothing if it is invalid: %s',
    async (url) => {
      const answer = await open(url)
      expect(answer.statusCode).toBe(404)
      expect(answer.headers['content-type']).toContain('text/html')
      expect(answer.body).toContain('This link is not valid')
      expect((await press(url, 'answer=have')).statusCode).toBeGreaterThanOrEqual(404)
    },
  )

  test('stops working when the contact is deleted or its number changes', async () => {
    const { monitor, link } = await woken()
    await monitor.sql`update contact_methods set address = '+61400000009' where id = ${monitor.methodId}`
    expect((await open(link)).statusCode).toBe(404)
    await monitor.sql`update contact_methods set address = ${alicesPhone} where id = ${monitor.methodId}`
    expect((await open(link)).statusCode).toBe(200)
    await monitor.sql`delete from contacts where id = ${monitor.contactId}`
    expect((await press(link, 'answer=have')).statusCode).toBe(404)
  })

  test('is rate-limited per client, without affecting other clients', async () => {
    const headers = { 'x-forwarded-for': '203.0.113.7' }
    const ask = async () =>
      (await api.app.inject({ method: 'GET', url: '/a/AAAAAAAAAAAA', headers })).statusCode
    const answers = await Promise.all(Array.from({ length: 40 }, ask))
    expect(answers.filter((status) => status === 404)).toHaveLength(30)
    const refused = await api.app.inject({ method: 'GET', url: '/a/AAAAAAAAAAAA', headers })
    expect(refused.statusCode).toBe(429)
    expect(Number(refused.headers['retry-after'])).toBeGreaterThan(0)
    expect(refused.body).toContain('Wait a minute')
    expect((await open('/a/AAAAAAAAAAAA')).statusCode).toBe(404)
  })

  test('cannot be guessed faster by naming other clients, and a valid one still opens', async () => {
    const { link } = await woken()
    const ask = async (url: string, client: number) => {
      const headers = { 'x-forwarded-for': `198.51.100.${client}` }
      return (await api.app.inject({ url, headers, remoteAddress: '10.0.0.9' })).statusCode
    }
    const guesses = Array.from({ length: 150 }, (_, n) => ask(`/a/${String(n).padStart(12, 'B')}`, n))
    expect((await Promise.all(guesses)).filter((status) => status === 429).length).toBeGreaterThan(30)
    expect(await ask(new URL(link, publicUrl).pathname, 200)).toBe(200)
  })
})

describe('the page', () => {
  test('shows the problem, its start, the code, who was alerted and who is next, and opening it changes nothing', async () => {
    const { monitor, link, shown } = await woken()
    const before = [await monitor.incidents(), await monitor.events()]
    const { code } = await shown()
    for (const method of ['GET', 'HEAD'] as const) expect((await open(link, method)).statusCode).toBe(200)
    const time = String.raw`\d\d:\d\d UTC`
    const exact = String.raw`\d\d:\d\d:\d\d UTC[^.]*`
    expect(await read(link)).toMatch(
      new RegExp(
        `^ DOWN Mail of Example E-mail for customer.example has been down for 20 min or longer\\. ` +
          `The outage began on .*, at ${exact} or earlier\\. Cause: mail accepted, not back in 10 min\\. ` +
          `Acknowledge Stops the escalation: nobody else is alerted\\. Alert the next person Alerts Bob now, without waiting\\. ` +
          `All 3 independent test locations confirmed the outage \\(“ap”, “eu” and “us”\\)\\. ` +
          `The alert was sent to Alice by SMS at ${exact}\\. ` +
          `Where Queue, Mailbox, Responder or Reply What to do Search the server's mail log .* ` +
          `Code ${code} ` +
          `Escalation Step 1 Alice by SMS: sent, ${time} Next: Step 2 Bob by SMS in \\d min, at ${time} ` +
          'What to do about this message $',
      ),
    )
    expect([await monitor.incidents(), await monitor.events()]).toEqual(before)
  })

  test('cannot be cached, indexed or framed, and needs no script', async () => {
    const { link } = await woken()
    const { headers, body } = await open(link)
    expect(headers).toMatchObject({
      'cache-control': 'no-store',
      'referrer-policy': 'no-referrer',
      'x-robots-tag': 'noindex, nofollow',
      'x-frame-options': 'DENY',
      'content-security-policy': expect.stringMatching(
        /^default-src 'none'; style-src 'sha256-[^']+'; .*form-action 'self'/,
      ),
    })
    expect(body).not.toContain('<script')
  })

  test('escapes HTML in a name', async () => {
    const { monitor, link } = await woken()
    await monitor.sql`update monitors set name = ${'<img src=x onerror="a()"> & \'Co\''}
      where id = ${monitor.id}`
    expect((await open(link)).body).toContain(
      '&lt;img src=x onerror=&quot;a()&quot;&gt; &amp; &#39;Co&#39;</h1>',
    )
  })
})

describe('"Acknowledge"', () => {
  test('acknowledges as the contact: nobody else is alerted, and the incident shows who acknowledged', async () => {
    const { monitor, incident, link, shown } = await woken()
    const answer = await press(link, 'answer=have')
    expect([
      answer.statusCode,
      new URL(String(answer.headers.location), `${publicUrl}${link}`).pathname,
    ]).toEqual([303, link])
    expect(await read(link)).toMatch(
      /You acknowledged this at \d\d:\d\d UTC\. Nobody else will be alerted\. You will be notified when it is resolved\./,
    )
    expect(await shown()).toMatchObject({ acknowledged_by: 'Alice' })
    const { data } = (await api.operator('GET', `/v1/incidents/${incident.id}/events`)).body
    expect(data.at(-1)).toMatchObject({ type: 'acknowledged', detail: { by: 'Alice' } })
    await monitor.passTime(86_400)
    expect(await sendDue(monitor)).toEqual([])
    const [audited] =
      await api.admin`select actor, action from audit_log where object = ${`incident ${incident.id}`}`
    expect(audited).toEqual({ actor: 'contact Alice by SMS', action: 'incident.acknowledge' })
  })

  test('pressed again, or after somebody else, changes nothing and shows who acknowledged', async () => {
    const { monitor, link, shown } = await woken()
    const bobsLink = await callBob(monitor)
    await press(bobsLink, 'answer=have')
    const before = [await shown(), await monitor.events()]
    for (const path of [bobsLink, link]) expect((await press(path, 'answer=have')).statusCode).toBe(303)
    expect([await shown(), await monitor.events()]).toEqual(before)
    expect(await read(link)).toContain('Bob acknowledged this at')
    expect(await read(bobsLink)).toContain('You acknowledged this at')
  })

  test('after an acknowledgement by API key, the page says that someone acknowledged', async () => {
    const { incident, link } = await woken()
    await api.operator('POST', `/v1/incidents/${incident.id}/acknowledge`, {})
    expect(await read(link)).toMatch(/Someone acknowledged this at .* This was done on the dashboard\./)
  })

  test.each([
    ['from another site', 'answer=have', { 'sec-fetch-site': 'cross-site' }],
    ['without an answer', 'answer=', {}],
    ['for a step that is none', 'answer=next&step=-1&round=x', {}],
  ])('a request %s is rejected', async (_, form, headers) => {
    const { link, shown } = await woken()
    const answer = await press(link, form, headers)
    expect([answer.statusCode, answer.body]).toEqual([400, expect.stringContaining('Nothing was changed')])
    expect(await shown()).toMatchObject({ acknowledged_at: null })
  })
})

test('errors are shown as HTML pages', async () => {
  const { link } = await woken()
  const answer = await press(link, `answer=have&${'x'.repeat(5000)}`)
  expect([answer.statusCode, answer.headers['content-type']]).toEqual([413, 'text/html; charset=utf-8'])
  expect(answer.body).toContain('That did not work')
})

describe('"Alert the next person"', () => {
  test('alerts the named person at once, and only once however often it is pressed', async () => {
    const { monitor, link } = await woken()
    await monitor.sql`update escalation_policies set repeat = 1 where id = ${monitor.policyId}`
    const pressNext = await callNext(link)
    await Promise.all([pressNext(), pressNext()])
    expect(await read(link)).toContain('Bob is being alerted now.')
    expect((await sendDue(monitor)).map(({ to }) => to)).toEqual([bobsPhone])
    await pressNext()
    expect(await sendDue(monitor)).toEqual([])
    expect((await monitor.events()).filter((type) => type === 'next_called')).toHaveLength(1)
    expect(await read(link)).toMatch(/Step 1 Alice by SMS: sent, .* Step 2 Bob by SMS: sent, \d\d:\d\d UTC/)
    const [event] = await api.admin`
      select detail from incident_events where type = 'next_called' and customer_id = ${monitor.customerId}`
    expect(event?.detail).toEqual({ by: 'Alice', to: ['Bob'] })
  })

  test('skips the person who presses it, and is not offered if nobody else is left', async () => {
    const { monitor, bobsId } = await woken()
    await monitor.sql`update escalation_policies set repeat = 1 where id = ${monitor.policyId}`
    const bobsLink = await callBob(monitor)
    expect(await read(bobsLink)).toMatch(/Alert the next person Alerts Alice now/)
    const onlyBob = [{ after_s: 0, contact_ids: [bobsId] }]
    await monitor.sql`update escalation_policies set steps = ${monitor.sql.json(onlyBob)}
      where id = ${monitor.policyId}`
    expect(await read(bobsLink)).toContain('There is nobody else to alert.')
  })

  test('is not offered during maintenance', async () => {
    const { monitor, link } = await woken()
    const pressNext = await callNext(link)
    await monitor.sql`update escalations set held = true where monitor_id = ${monitor.id}`
    expect(await read(link)).toContain('No alerts are sent during maintenance.')
    await pressNext()
    expect(await monitor.events()).not.toContain('next_called')
  })
})

test("the link does not stop somebody else's escalation that its message only mentioned", async () => {
  const { monitor, bobsId, link, shown } = await woken()
  const { body: policy } = await api.operator('POST', '/v1/escalation-policies', {
    customer_id: monitor.customerId,
    name: 'Only Bob',
    steps: [{ after_s: 0, contact_ids: [bobsId] }],
  })
  const bobs = await WatchedMonitor.create(api, { beside: monitor })
  await api.admin`update monitors set escalation_policy_id = ${policy.id} where id = ${bobs.id}`
  const id = await bobs.goDown()
  await api.admin`update pages set listed = listed || ${id}::uuid where customer_id = ${monitor.customerId}`
  const [{ code } = {}] = await bobs.incidents()
  await press(link, `answer=have&codes=${(await shown()).code}+${code}`)
  expect((await shown()).acknowledged_by).toBe('Alice')
  expect(await bobs.incidents()).toMatchObject([{ acknowledged_by: null }])
  expect(await read(link)).not.toContain(code)
})

describe('after the incident', () => {
  test('the link of a flapping monitor says so, and then leads to the next flap', async () => {
    const { monitor, incident, link } = await woken()
    await api.admin`update incidents set flapping = true, since_at = now() where id = ${incident.id}`
    await monitor.recover()
    expect(await read(link)).toContain('the monitor is flapping')
    await monitor.goDownAgain()
    expect(await sendDue(monitor)).toEqual([])
    expect(await read(link)).toContain('UNSTABLE')
    await press(link, 'answer=have')
    expect(await monitor.incidents()).toMatchObject([{ acknowledged_by: null }, { acknowledged_by: 'Alice' }])
  })

  test('a flap that has lasted 15 minutes reads as an ordinary outage', async () => {
    const { monitor, incident, link } = await woken()
    await api.admin`update incidents set flapping = true where id = ${incident.id}`
    expect(await read(link)).not.toContain('UNSTABLE')
    await monitor.recover()
    expect(await read(link)).toContain('No action is needed')
  })

  test('the link shows how it ended, and changes nothing', async () => {
    const { monitor, link } = await woken()
    await monitor.recover()
    expect(await read(link)).toMatch(
      /UP Mail of Example This incident is over\. No action is needed\. E-mail for customer\.example was down .* Cause: mail accepted.* test locations/,
    )
    const before = await monitor.events()
    expect((await press(link, 'answer=have')).statusCode).toBe(303)
    await press(link, 'answer=next&step=1&round=0')
    expect(await monitor.events()).toEqual(before)
  })

  test('the link does not present a closed incident as over', async () => {
    const { monitor, incident, link } = await woken()
    await inTransaction(monitor.context, (tx) => endIncidentByHand(tx, incident, 'resolved_by_hand'))
    expect(await read(link)).toMatch(/^ CLOSED .* may still exist.* closed by hand at .*\. No test had shown/)
  })

  test('the link leads to the dashboard only if the customer can sign in', async () => {
    const { monitor, link } = await woken()
    await monitor.recover()
    expect((await open(link)).body).not.toContain('#/incidents')
    await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id: monitor.customerId })
    expect((await open(link)).body).toContain('#/incidents')
  })
})

describe('the operator', () => {
  const operatorIsTold = async () => {
    const { monitor, incident, shown } = await woken()
    await monitor.admin`
      insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, facts,
        due_at)
      select customer_id, gen_random_uuid(), incident_id, 'fleet', 0, 0, 'operator', '+61400000000',
        'FLEET', '{"type": "text", "text": "FLEET"}', now()
      from pages where incident_id = ${incident.id}`
    return { monitor, link: linkIn((await sendDue(monitor))[0]), shown }
  }

  test('acknowledges as operator', async () => {
    await dropEarlierAlerts(api.admin)
    const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
    monitor.context.publicUrl = publicUrl
    await monitor.becomeUnconfirmed()
    const link = linkIn((await sendDue(monitor))[0])
    expect(await read(link)).toMatch(
      /UNCONFIRMED Mail of Example .* Acknowledge Delays customer alerts about the failures so far by an hour\. .*Where/,
    )
    await press(link, 'answer=have')
    expect(await monitor.incidents()).toMatchObject([{ acknowledged_by: 'operator' }])
    expect(await read(link)).toContain('Acknowledged at')
  })

  test('can acknowledge a mass outage without stopping the escalation of the customer incident that started it', async () => {
    const { monitor, link, shown } = await operatorIsTold()
    expect(await read(link)).toMatch(
      /FLEET Multiple monitors Many mail domains are failing at once\. The fault may be ours/,
    )
    for (const _ of ['once', 'twice']) await press(link, 'answer=have')
    expect(await read(link)).toContain('You acknowledged this at')
    expect(await shown()).toMatchObject({ acknowledged_at: null })
    expect((await monitor.events()).filter((type) => type === 'fleet_acknowledged')).toHaveLength(1)
    await monitor.passTime(300)
    expect((await sendDue(monitor)).map(({ to }) => to)).toContain(bobsPhone)
  })
})
