/** What 0.8 had queued or held is still sent. It marked a held row with a sentence and no attempt. */

import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { gatewayStatus } from '../../../coordinator/core/notifications/sms/delivery.ts'
import { reportUncovered } from '../../../coordinator/flow/alerting/unevaluated.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { readGatewayEvidence } from '../../../coordinator/store/notifications/gateway-states.ts'
import { sendingThrough, testSettings } from '../../support/coordinator/settings.ts'
import { customerWithMonitor, databaseOfRelease } from '../../support/database/released.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const [id, warningId, faultId] = [newId(), newId(), newId()]
const phones = {
  operator: '+61400000000',
  held: '+61400000001',
  claimed: '+61400000002',
  retried: '+61400000003',
}
const route = { mx: 'mx2', family: 'ipv4', since_ms: 0, region: 'eu', outcome: 'refused', words: null }
const warning = {
  ...{
    type: 'warning',
    finding_id: warningId,
    finding_kind: 'route_failing',
    monitor_id: id,
    monitor_name: 'Mail',
  },
  ...{ urgency: 'normal', since_ms: 0, text: 'mx2 has not accepted mail' },
}
const waits = 'it waits, because an alert may cover the same problem'

test('held and failed messages, and an UNCONFIRMED that a fault covered', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  await admin.unsafe(customerWithMonitor(id))
  const cause = { outcome: 'no_data', place: null, text: 'no results', facts: { code: 'no_results' } }
  await admin`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, cause, vantages, covered_by)
    values (${id}, ${id}, ${id}, 'K7QX', 'unconfirmed', now(), now(), ${admin.json(cause)}, '[]', ${[faultId]}::uuid[])`
  await admin`
    insert into escalations (customer_id, subject_id, owner_id, monitor_id, held, progress)
    values (${id}, ${id}, ${id}, ${id}, false, '{"screened": "unconfirmed"}')`
  await admin`
    insert into findings (customer_id, id, monitor_id, kind, key, urgency, facts, since, opened_at, flapping,
      notified)
    values (${id}, ${warningId}, ${id}, 'route_failing', '', 'normal', ${admin.json(route)}, now(), now(),
      false, true)`
  // The fault was over an hour ago.
  await admin`
    insert into findings (customer_id, id, kind, key, urgency, facts, since, opened_at, closed_at,
      close_reason, flapping, notified)
    values (${teamId}, ${faultId}, 'shared_cause', '', 'normal', '{}', now(), now(), now() - interval '1 hour',
      'cleared', false, false)`
  await admin`insert into contacts (customer_id, id, name) values (${id}, ${id}, 'Ann')`
  for (const phone of Object.values(phones))
    await admin`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${id}, ${newId()}, ${id}, 'sms', ${phone})`
  // Its check was asked for so long ago that it is sent without it.
  const checked = {
    kind: 'warning',
    finding_id: warningId,
    facts: admin.json({ ...warning, rechecked_after_ms: 0 }),
  }
  const fault = { kind: 'fault', finding_id: faultId, facts: admin.json({ code: 'K7QY' }), customer_id: null }
  for (const row of [
    { address: phones.operator, ...fault, recipient: 'operator', state: 'accepted' },
    {
      address: phones.operator,
      kind: 'unconfirmed',
      incident_id: id,
      recipient: 'operator',
      last_error: waits,
    },
    { address: phones.operator, kind: 'blind', recipient: 'operator', last_error: waits, state: 'cancelled' },
    { address: phones.held, ...checked, last_error: waits },
    {
      address: phones.claimed,
      ...checked,
      last_error: waits,
      state: 'sending',
      attempts: 1,
      claimed_until: 0,
    },
    { address: phones.retried, ...checked, last_error: '503', attempts: 1 },
  ]) {
    const common = { id: newId(), customer_id: id, step: 0, round: 0, recipient: 'ann', text: '' }
    await admin`insert into pages ${admin({ ...common, due_at: 0, created_at: 0, ...row })}`
  }
  // An attempt failed before the fault covered it, and left its link.
  await admin`
    insert into phone_links (token_hash, customer_id, page_id)
    select 'hash', customer_id, id from pages where kind = 'unconfirmed'`

  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(() => database.close())
  expect(
    await admin`select address, hold, last_error, last_failure from pages where kind <> 'fault' order by address`,
  ).toEqual([
    { address: phones.held, hold: 'check', last_error: null, last_failure: null },
    { address: phones.claimed, hold: 'check', last_error: null, last_failure: null },
    { address: phones.retried, hold: null, last_error: '503', last_failure: '503' },
  ])
  const sent: string[] = []
  const send = async ({ to, text }: { to: string; text: string }) => {
    sent.push(`${to} ${/[A-Z]{4,}/.exec(text)}`)
    return {}
  }
  const settings = testSettings({ operatorPhone: phones.operator })
  const base = { database, runtime, logger, coordinatorId: newId(), operatorWaitMs: 0, publicUrl: null }
  const context = sendingThrough({ ...base, settings }, [{ name: 'kannel', kind: 'played', send }])
  await reportUncovered(context)
  await reportUncovered(context)
  while (await sendNextNotification(context));
  expect(sent.toSorted()).toEqual([
    `${phones.operator} UNCONFIRMED`,
    ...[phones.held, phones.claimed, phones.retried].map((phone) => `${phone} WARNING`),
  ])
})

test('gateways keep their status', async () => {
  const { address, admin, drop } = await databaseOfRelease(131)
  onTestFinished(drop)
  await admin`
    insert into gateway_states (fingerprint, failed_at, said, rejected_numbers, blocked_at, blocked_said)
    values ('refusing', now(), 'No', '{1,2,3}', null, null), ('doubtful', now(), 'No', '{1,2}', null, null),
      ('lost', null, null, '{}', now(), '30034')`
  const database = await openDatabase({ address, logger, runtime })
  onTestFinished(() => database.close())
  const gateways = ['refusing', 'doubtful', 'lost'].map((name) => ({ name, kind: 'http', fingerprint: name }))
  expect((await readGatewayEvidence(database.system, gateways)).map(gatewayStatus)).toMatchObject([
    { status: 'refusing', cause: null },
    { status: 'doubtful', cause: null },
    { status: 'lost', cause: 'sender' },
  ])
})
