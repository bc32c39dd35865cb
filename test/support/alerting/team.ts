/** The operator's team with a rota, and customers whose monitors it looks after. */

import { expect } from 'vitest'
import type { Json, TestApi } from '../coordinator/api.ts'
import { WatchedMonitor } from '../samples/watched-monitor.ts'
import { publicUrl, sendDue } from './phone-links.ts'
import { passAlertTime } from './time.ts'

export const annsPhone = '+61491570156'
export const bensPhone = '+61491570157'
export const sharedServer = { mx: 'mx.host.example', address: '192.0.2.25' }

export async function startTeam(api: TestApi) {
  const must = async (method: string, path: string, body?: object): Promise<Json> => {
    const answer = await api.operator(method, `/v1/${path}`, body)
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
    return answer.body
  }
  const add = (path: string, body: object) => must('POST', path, { customer_id: 'team', ...body })
  const ann = await add('contacts', { name: 'Ann', methods: [{ kind: 'sms', address: annsPhone }] })
  const ben = await add('contacts', { name: 'Ben', methods: [{ kind: 'sms', address: bensPhone }] })
  const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10)
  const schedule = await add('schedules', {
    name: 'Rota',
    time_zone: 'UTC',
    rotation: 'weekly',
    contact_ids: [ann.id, ben.id],
    start_date: yesterday,
    handover_time: '00:00',
  })
  const steps = [
    { after_s: 0, schedule_ids: [schedule.id] },
    { after_s: 900, contact_ids: [ben.id] },
  ]
  const policy = await add('escalation-policies', { name: 'Staff', steps })
  let first: WatchedMonitor | undefined

  return {
    must,
    add,
    ann,
    ben,
    schedule,
    policy,

    /**
     * Creates a monitor for a new customer unless `beside` is given. It keeps the customer's policy only with
     * `isOwn`.
     */
    async watch(name: string, { isOwn = false, beside }: { isOwn?: boolean; beside?: WatchedMonitor } = {}) {
      const settings = { name, target: { address: `scout@${name}.example` } }
      const monitor = await WatchedMonitor.create(api, {
        regions: ['eu', 'us'],
        settings,
        ...(beside && { beside }),
      })
      monitor.context.publicUrl = publicUrl
      await api.admin`update customers set name = ${name.toUpperCase()} where id = ${monitor.customerId}`
      await api.admin`update monitors set team_policy_id = ${policy.id},
        escalation_policy_id = ${isOwn ? monitor.policyId : null} where id = ${monitor.id}`
      first ??= monitor
      return monitor
    },

    /** Advances the time for the team's steps and the outbox, and returns the SMS that are then sent. */
    async sentAfter(seconds: number) {
      if (first === undefined) throw new Error('nothing is watched yet')
      await passAlertTime(api.admin, seconds)
      return await sendDue(first)
    },
  }
}
