/** The customer, monitors, people and policy of an alerting transcript, made by the operations of the API. */
import { isoTime } from '../../../common/durations.ts'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { type ManageContext, systemActor, type Tx } from '../../../coordinator/manage/actor.ts'
import { changeContact, createContact } from '../../../coordinator/manage/alerting/contacts.ts'
import { changePolicy, createPolicy } from '../../../coordinator/manage/alerting/escalation-policies.ts'
import { changeSchedule, createSchedule } from '../../../coordinator/manage/alerting/schedules.ts'
import { changeMonitor, createMonitor } from '../../../coordinator/manage/monitors/monitors.ts'
import { ensureTeamRow } from '../../../coordinator/store/access/team.ts'
import { insertMailSystem } from '../../../coordinator/store/monitors/mail-systems.ts'
import { insertMaintenanceWindow } from '../../../coordinator/store/monitors/maintenance.ts'
import { startMs } from '../evaluation/words.ts'
import { newId } from '../samples/watched-monitor.ts'

/** In seconds since the start. */
export type Span = { from: number; to: number }
/** `who`: a name, or `rota`. */
export type PolicySetting = {
  steps: { after_s: number; who: string }[]
  repeat: number | 'always'
  remind_s: number | null
}

export const operatorPhone = '+61491570000'
const msOf = (second: number): number => startMs + Math.min(second, 10_000_000) * 1000

export class AlertScene {
  readonly customerId = newId()
  readonly monitorIds = new Map<string, string>()
  /** The owner of each phone number. */
  readonly phones = new Map([[operatorPhone, 'operator']])
  readonly #context: ManageContext
  readonly #ownerId: string
  readonly #contactIds = new Map<string, string>()
  #policyId: string | undefined
  #scheduleId: string | undefined

  constructor(context: ManageContext, isTeam: boolean) {
    this.#context = context
    this.#ownerId = isTeam ? teamId : this.customerId
  }

  /** `system`: the monitors that belong to the mail system `Acme`. */
  build = (monitors: readonly string[], system: readonly string[], maintenance: readonly Span[]) =>
    this.#change(async (tx) => {
      const { sql } = tx
      const customer_id = this.customerId
      const mail_system_id = newId()
      await ensureTeamRow(sql)
      await sql`
        insert into customers (id, name, service_level_id)
        select ${customer_id}, 'Acme', id from service_levels where name = 'standard'`
      await insertMailSystem(sql, { id: mail_system_id, customer_id, name: 'Acme' })
      for (const name of monitors) {
        const monitor = {
          customer_id,
          name,
          kind: 'roundtrip',
          target: { address: `scout@${name}.example` } as Parameters<typeof createMonitor>[2]['target'],
        } as const
        const { id } = await createMonitor(tx, systemActor, {
          ...monitor,
          ...(system.includes(name) && { mail_system_id }),
        })
        this.monitorIds.set(name, id)
      }
      for (const { from, to } of maintenance) {
        const schedule = { kind: 'once', starts_ms: msOf(from), ends_ms: msOf(to) } as const
        await insertMaintenanceWindow(sql, {
          id: newId(),
          customer_id,
          name: 'Work',
          monitor_ids: null,
          schedule,
        })
      }
      await sql`update maintenance_windows set valid_from = ${msOf(-86_400)}
        where customer_id = ${customer_id}`
    })

  setPolicy = ({ steps: given, repeat, remind_s }: PolicySetting) =>
    this.#change(async (tx) => {
      if (given.length === 0) return
      const steps = []
      for (const { after_s, who } of given)
        steps.push(
          who === 'rota'
            ? { after_s, schedule_ids: [await this.#schedule(tx)] }
            : { after_s, contact_ids: [await this.#contact(tx, who)] },
        )
      const policy = {
        steps,
        remind_after_s: remind_s,
        ...(repeat === 'always' ? { repeat_until_acknowledged: true } : { repeat }),
      }
      if (this.#policyId !== undefined)
        return void (await changePolicy(tx, systemActor, { id: this.#policyId, ...policy }))
      this.#policyId = (
        await createPolicy(tx, systemActor, { customer_id: this.#ownerId, name: 'On call', ...policy })
      ).id
      const field = this.#ownerId === teamId ? 'team_policy_id' : 'escalation_policy_id'
      for (const id of this.monitorIds.values())
        await changeMonitor(tx, systemActor, { id, [field]: this.#policyId })
    })

  setRota = (shifts: readonly (Span & { who: string })[]) =>
    this.#change(async (tx) => {
      const overrides = []
      for (const { who, from, to } of shifts)
        overrides.push({
          contact_id: await this.#contact(tx, who),
          starts_at: isoTime(msOf(from)),
          ends_at: isoTime(msOf(Math.min(to, 86_400))),
        })
      await changeSchedule(tx, systemActor, { id: await this.#schedule(tx), overrides })
    })

  correctNumber = (who: string) =>
    this.#change(async (tx) => {
      await changeContact(tx, systemActor, {
        id: await this.#contact(tx, who),
        methods: [this.#newPhone(`${who}'s new number`)],
      })
    })

  #change = (work: (tx: Tx) => Promise<void>) =>
    inTransaction(this.#context, ({ sql }) => work({ ...this.#context, sql }))

  #newPhone(owner: string) {
    const address = `+61491570${String(this.phones.size).padStart(3, '0')}`
    this.phones.set(address, owner)
    return { kind: 'sms', address } as const
  }

  async #contact(tx: Tx, name: string): Promise<string> {
    const create = () =>
      createContact(tx, systemActor, { customer_id: this.#ownerId, name, methods: [this.#newPhone(name)] })
    const id = this.#contactIds.get(name) ?? (await create()).id
    this.#contactIds.set(name, id)
    return id
  }

  /** Its rotation begins years later, so only overrides put somebody on call. */
  async #schedule(tx: Tx): Promise<string> {
    this.#scheduleId ??= (
      await createSchedule(tx, systemActor, {
        customer_id: this.#ownerId,
        name: 'Rota',
        time_zone: 'UTC',
        rotation: 'weekly',
        start_date: '2099-01-01',
        handover_time: '00:00',
        contact_ids: [await this.#contact(tx, 'Nobody')],
      })
    ).id
    return this.#scheduleId
  }
}
