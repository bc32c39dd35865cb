/** The names of the operator's people in what 0.8 has stored. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { publicUrl } from '../../support/alerting/phone-links.ts'
import { startTeam } from '../../support/alerting/team.ts'
import { startTestApi } from '../../support/coordinator/api.ts'

const sent = 'STILL DOWN: Sam mail. Acknowledged by Sam. Sam acknowledged the incident at 09:00.'
const hidden =
  'STILL DOWN: Sam mail. Acknowledged by operator. The operator acknowledged the incident at 09:00.'

test("the migration hides the operator's Sam, and keeps the customer's", async () => {
  const api = await startTestApi({ publicUrl })
  onTestFinished(api.stop)
  const team = await startTeam(api)
  const keyOf = async (fields: object) =>
    api.as((await team.must('POST', 'api-keys', { name: 'Sam', ...fields })).key)
  const staff = await keyOf({ scope: 'operator' })
  const cases = []
  for (const isStaff of [true, false]) {
    const monitor = await team.watch(`shop-${isStaff}`, { isOwn: true })
    await api.admin`update monitors set team_policy_id = null where id = ${monitor.id}`
    const own = await keyOf({ scope: 'customer', customer_id: monitor.customerId })
    const id = await monitor.goDown()
    await team.sentAfter(0)
    for (const path of [`incidents/${id}/acknowledge`, `monitors/${monitor.id}/pause`])
      await (isStaff ? staff : own)('POST', `/v1/${path}`, {})
    cases.push({ isStaff, own, id })
  }
  await api.admin.unsafe(`
    update incidents set acknowledged_by = 'Sam';
    update escalations set acknowledged_by = 'Sam';
    update incident_events set detail = detail - 'staff_actor' || '{"by": "Sam"}' where detail ? 'by';
    update monitors set pause = pause - 'staff_actor' || '{"by": "Sam"}';
    update pages set kind = 'reminder', text = '${sent}', facts = facts || '{"by": "Sam"}';
    alter table customer_actions drop column staff_actor;
    alter table findings drop column muted_by_staff, drop column acknowledged_by_staff;
    alter table drills drop column started_by_staff, drop column ended_by_staff;
    ${readFileSync(join(migrationsFolder, '0132-staff-names.sql'), 'utf8')}`)

  for (const { isStaff, own, id } of cases) {
    const ofIncident = ['', '/events', '/account'].map((tail) => `incidents/${id}${tail}`)
    for (const path of [...ofIncident, 'monitors']) {
      expect(JSON.stringify((await own('GET', `/v1/${path}`)).body).includes('Sam'), path).toBe(!isStaff)
      expect(JSON.stringify((await staff('GET', `/v1/${path}`)).body), path).toContain('Sam')
    }
    const { body } = await staff('GET', `/v1/pages?incident_id=${id}`)
    expect(body.data).toContainEqual(expect.objectContaining({ text: sent }))
    const shown = (await own('GET', `/v1/pages?incident_id=${id}`)).body.data[0].text
    expect(shown).toBe(isStaff ? hidden : sent)
  }
})
