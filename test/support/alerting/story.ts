/**
 * A harness for alerting: the real flows on PostgreSQL, with a scripted clock, gateways and incidents. Times
 * are seconds since the start. Events are reported as lines:
 *
 *   00:00 m1 first takes DOWN for Alice
 *   10:00 m1 first is silent on DOWN (repeat) for Bob
 */

import { MailscoutError } from '../../../common/errors.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Gateway, Sms } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { newIncident } from '../../../coordinator/core/evaluation/confirmation.ts'
import type { EvaluationEffect, VoteView } from '../../../coordinator/core/evaluation/evidence.ts'
import { acknowledge, postponeCustomerAlert } from '../../../coordinator/flow/alerting/acknowledge.ts'
import { takeReply } from '../../../coordinator/flow/alerting/replies.ts'
import { reportUnreached } from '../../../coordinator/flow/alerting/unreached.ts'
import { inTransaction, type Transaction } from '../../../coordinator/flow/context.ts'
import { applyEffects } from '../../../coordinator/flow/evaluation/effects.ts'
import { involveTeam } from '../../../coordinator/store/alerting/reviews.ts'
import {
  type ClaimedMonitor,
  lockMonitor,
  saveEvaluations,
} from '../../../coordinator/store/evaluation/evaluation.ts'
import { readIncident } from '../../../coordinator/store/incidents/incident-log.ts'
import { testKeys, testSettings } from '../coordinator/settings.ts'
import type { ClockedDatabase } from '../database/clock.ts'
import { clock, startMs } from '../evaluation/words.ts'
import { reviewAlerts, type SendContext, sendNextNotification } from '../notifications/sending.ts'
import { newId } from '../samples/watched-monitor.ts'
import { type CheckForecasts, takeForecasts } from './forecasts.ts'
import { AlertScene, operatorPhone, type Span } from './scene.ts'

/**
 * What a gateway does with a message: accepts it, can only queue it, gives no answer, is unreachable, or
 * refuses it.
 */
export type Way = 'takes' | 'queues' | 'silent' | 'away' | 'refuses'
export type Setting = {
  is_team: boolean
  monitors: string[]
  /** The total number of monitored mail domains. */
  watched: number
  /** The monitors of the mail system `Acme`, and those that fail at the server `mx.host.example`. */
  system: string[]
  server: string[]
  wayOf: (gateway: string, at: number, who: string) => Way
  maintenance: readonly Span[]
  has_operator: boolean
  /** Show the full text of messages, not only their keyword. */
  shows_texts: boolean
}

export const decided = [
  'down',
  'unconfirmed',
  'witnessed',
  'seen',
  'unseen',
  'confirmed',
  'past',
  'resolved',
  'acknowledged',
  'put_off',
] as const

const gatewayNames = ['first', 'second']
const toldEvents = [
  'page_held_by_fleet_guard',
  'page_suppressed_by_blind_spell',
  'page_suppressed_by_maintenance',
  'page_suppressed_by_flapping',
  'page_cancelled',
  'page_failed',
  'all_clear_waits',
  'nobody_to_page',
  'no_policy',
  'policy_changed',
  'joined',
]
const failing: VoteView[] = ['eu', 'us'].map((region) => ({
  probe_id: newId(),
  region,
  vote: 'fail',
  reason: 'failed',
  outcome: 'timeout',
  test_id: null,
}))
const passing: VoteView[] = failing.map((view) => ({
  ...view,
  vote: 'pass',
  reason: 'returned',
  outcome: 'ok',
}))

export class AlertStory {
  readonly scene: AlertScene
  readonly #setting: Setting
  readonly #own: ClockedDatabase
  readonly #context: SendContext
  readonly #lines: string[] = []
  readonly #seenEvents: string[] = []
  /** The code in each person's last message. */
  readonly #codes = new Map<string, string>()
  #nowMs = startMs
  /** A forecast assumes that every message is sent. */
  #hasGatewayFailed = false

  constructor(own: ClockedDatabase, setting: Setting) {
    this.#setting = setting
    this.#own = own
    this.#context = {
      database: own.database,
      runtime: systemRuntime,
      logger: silentLogger,
      coordinatorId: newId(),
      operatorWaitMs: 600_000,
      publicUrl: null,
      secretKeys: testKeys,
      inHand: new Set(),
      settings: testSettings({
        operatorPhone: setting.has_operator ? operatorPhone : null,
        gateways: gatewayNames.map((name) => this.#gateway(name)),
      }),
    }
    this.scene = new AlertScene({ ...this.#context, keys: { rootX: '', rootKid: '' } }, setting.is_team)
  }

  /** Removes the data of the previous story. */
  async begin(): Promise<this> {
    const { monitors, system, maintenance, watched } = this.#setting
    await this.#own.setClock(startMs)
    await this.#own.admin.unsafe(`
      delete from pages; delete from incident_events; delete from incidents; delete from escalations;
      delete from alert_reviews; delete from destination_states;
      update fleet set since_at = null, seen_at = null, blind_spell = null, watched = ${watched},
        counted_at = now() + interval '1 year'`)
    await this.scene.build(monitors, system, maintenance)
    return this
  }

  /** Applies an evaluation result or a user action to a monitor. */
  async does(what: (typeof decided)[number], name: string): Promise<void> {
    await inTransaction(this.#context, async (tx) => {
      const monitor = await lockMonitor(
        tx.sql,
        this.scene.customerId,
        this.scene.monitorIds.get(name) ?? newId(),
      )
      if (monitor === null) throw new Error(`no monitor is called ${name}`)
      const incidentId = await this.#carryOut(what, tx, monitor)
      if (this.#setting.server.includes(name))
        await tx.sql`update incidents set server = '192.0.2.25', server_name = 'mx.host.example'
          where monitor_id = ${monitor.monitor_id}`
      const state = {
        ...monitor.state,
        incident:
          incidentId === null
            ? null
            : (monitor.state.incident ?? newIncident('down', this.#nowMs, this.#nowMs)),
      }
      await saveEvaluations(tx.sql, [
        { monitor, state, incidentId, quiet: false, awaitingSelfCheck: [], evaluateAtMs: null },
      ])
    })
    await reviewAlerts(this.#context)
  }

  /** Replies `ACK` with the code of the last message that had one. Our answer is left out. */
  reply = (who: string): Promise<void> =>
    inTransaction(this.#context, async (tx) => {
      const phones = [...this.scene.phones].flatMap(([phone, name]) => (name === who ? phone : []))
      const reply = { id: newId(), from: phones[0] ?? '', text: `ACK ${this.#codes.get(who)}` }
      const outcome = await takeReply(tx, 'first', reply)
      if (outcome !== 'acknowledged') throw new Error(`${who} has nothing to acknowledge: ${outcome}`)
      await tx.sql`update pages set state = 'cancelled' where kind = 'reply_answer'`
    })

  /** Advances to this second, running the alerting engine and sending messages as they become due. */
  async until(at: number): Promise<string[]> {
    const endMs = startMs + at * 1000
    let checkForecasts: CheckForecasts | undefined
    for (;;) {
      await involveTeam(this.#own.database.system)
      await reviewAlerts(this.#context)
      await reportUnreached(this.#context)
      do await this.#tellEvents()
      while (await sendNextNotification(this.#context))
      await this.#tellEvents()
      if (this.#nowMs === endMs) break
      checkForecasts ??= await takeForecasts(this.#context, this.#nowMs)
      const [next] = await this.#own.admin<{ ms: number | null }[]>`
        select min(at) as ms from (
          select due_at from alert_reviews union all select due_at from pages where state = 'pending'
          union all select held_until from destination_states) due (at)
        where at > now()`
      this.#nowMs = Math.min(next?.ms ?? endMs, endMs)
      await this.#own.setClock(this.#nowMs)
    }
    if (!this.#hasGatewayFailed) await checkForecasts?.(endMs)
    return this.#lines.splice(0)
  }

  async #carryOut(what: string, tx: Transaction, monitor: ClaimedMonitor): Promise<string | null> {
    const nowMs = this.#nowMs
    const known = { since_ms: nowMs - 60_000, last_good_ms: null, votes: failing }
    const opening = (
      incident_kind: 'down' | 'unconfirmed',
      witnessed = false,
    ): Extract<EvaluationEffect, { kind: 'open_incident' }> => ({
      kind: 'open_incident',
      incident_kind,
      ...known,
      witnessed,
    })
    const { incident_id } = monitor
    const apply = async (effect: EvaluationEffect) =>
      (await applyEffects(tx, [{ monitor, effects: [effect] }]))(monitor)
    if (what === 'down' || what === 'unconfirmed') return await apply(opening(what))
    if (what === 'witnessed') return await apply(opening('unconfirmed', true))
    if (what === 'past') {
      const end = { last_fail_ms: known.since_ms, first_pass_ms: null, ended_ms: nowMs }
      await apply({ kind: 'past_incident', ...known, ...end })
      return null
    }
    if (incident_id === null) throw new Error(`${monitor.name} has no open incident`)
    if (what === 'resolved') return await apply({ kind: 'resolve_incident', votes: passing })
    if (what === 'seen' || what === 'unseen')
      return await apply({ kind: 'corroborate_incident', witnessed: what === 'seen', votes: failing })
    if (what === 'confirmed') return await apply({ kind: 'confirm_incident', ...known })
    const kind = (await readIncident(tx.sql, monitor.customer_id, incident_id))?.kind ?? 'down'
    const incident = { ...monitor, id: incident_id, kind }
    const rights = what !== 'put_off' && this.#setting.is_team ? 'team' : 'customer'
    if (what === 'put_off' && kind === 'unconfirmed')
      await postponeCustomerAlert(tx, incident, { name: 'a person', id: null })
    else await acknowledge(tx, incident, { by: 'a person', contact_id: null }, rights)
    return incident_id
  }

  #gateway = (name: string): Gateway => ({
    name,
    kind: 'played',
    send: async (sms) => {
      const way = this.#setting.wayOf(
        name,
        (this.#nowMs - startMs) / 1000,
        this.scene.phones.get(sms.to) ?? '',
      )
      await this.#tellOfMessage(name, way, sms)
      this.#hasGatewayFailed ||= way !== 'takes'
      if (way === 'queues') throw new MailscoutError('GATEWAY_QUEUED', 'some day')
      if (way === 'silent') throw new MailscoutError('GATEWAY_OUTCOME_UNKNOWN', 'no answer')
      if (way === 'away') throw new MailscoutError('GATEWAY_UNAVAILABLE', 'not there')
      if (way === 'refuses') throw new MailscoutError('GATEWAY_REFUSED', 'no')
      return {}
    },
  })

  async #tellOfMessage(gateway: string, way: Way, { to: phone, text, reference }: Sms): Promise<void> {
    const to = this.scene.phones.get(phone) ?? phone
    const [about] = await this.#own.admin<{ name: string }[]>`
      select m.name from pages p join incidents i on i.id = p.incident_id
      join monitors m on m.id = i.monitor_id
      where p.id = ${reference}`
    const [ending = '', code] = /\. (?:Ack )?Code (\w{4})$/.exec(text) ?? []
    if (code !== undefined && way === 'takes') this.#codes.set(to, code)
    if (this.#setting.shows_texts && way === 'takes') return this.#tell(`${to}: ${text.replace(ending, '')}`)
    const did = {
      takes: 'takes',
      queues: 'queues',
      silent: 'is silent on',
      away: 'is away for',
      refuses: 'refuses',
    }[way]
    const kind = /^(?:\(repeat\) )?([A-Z]+(?: [A-Z]+)*)\b/.exec(text)?.[1] ?? text
    const repeat = text.includes('(repeat)') ? ' (repeat)' : ''
    this.#tell(`${about?.name ?? '-'} ${gateway} ${did} ${kind}${repeat} for ${to}`)
  }

  async #tellEvents(): Promise<void> {
    const events = await this.#own.admin<{ id: string; name: string; type: string }[]>`
      select e.id, m.name, e.type from incident_events e
      join incidents i on i.id = e.incident_id join monitors m on m.id = i.monitor_id
      where e.type = any(${toldEvents}::text[]) and e.id <> all(${this.#seenEvents}::uuid[])
      order by e.at, m.name, e.id`
    for (const { id, name, type } of events) {
      this.#seenEvents.push(id)
      this.#tell(`${name} ${type}`)
    }
  }

  #tell(line: string): void {
    this.#lines.push(`${clock(this.#nowMs)} ${line}`)
  }
}
