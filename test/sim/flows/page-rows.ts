/** Pages in memory: a model of coordinator/store/alerts/outbox.ts and claim.ts, for SMS about incidents. */

import type { PageKind } from '../../../coordinator/core/alerts/alert.ts'
import { troubleBefore } from '../../../coordinator/core/alerts/relevance.ts'
import { noticeWindowMs } from '../../../coordinator/core/judgement/flapping.ts'
import type { ClaimedPage } from '../../../coordinator/store/alerts/outbox.ts'
import type { Operations } from '../../../coordinator/store/flow-store.ts'
import { theFleet } from './fleet-row.ts'
import type { Ongoing } from './rows.ts'
import type { MemoryStore, StoredIncident, StoredPage } from './store.ts'

type PageOperations = Pick<
  Operations,
  | 'insertPage'
  | 'readInformed'
  | 'cancelPendingPages'
  | 'cancelUnheardPages'
  | 'claimDuePages'
  | 'noteQueued'
  | 'acceptPage'
  | 'postponePage'
  | 'failPage'
  | 'cancelPage'
  | 'insertPhoneLink'
  | 'findPhoneLink'
>

const cancelled = (row: StoredPage): StoredPage => ({ ...row, state: 'cancelled' })
const released = { claimed_by: null, claimed_until: null }

/** `isHeard` in store/alerts/heard.ts. */
const isHeard = ({ state, doubts }: StoredPage): boolean =>
  state === 'accepted' || state === 'sending' || doubts > 0
const tellsOfNow = ({ kind }: StoredPage): boolean => kind === 'down' || kind === 'unconfirmed'

export function pageOperations(store: MemoryStore, tx: Ongoing): PageOperations {
  const { pages, pageKeys, phoneLinks, incidents, heartbeats, fleet } = store
  const ofIncident = (incidentId: string) =>
    tx.all(pages).filter(({ incident_id }) => incident_id === incidentId)
  /** Only the holder of the claim may record the outcome. */
  const settle = (
    page: ClaimedPage,
    coordinatorId: string,
    change: (row: StoredPage) => Partial<StoredPage>,
  ) =>
    tx.update(
      pages,
      page.id,
      ({ state, claimed_by }) => state === 'sending' && claimed_by === coordinatorId,
      (row) => ({ ...row, ...released, ...change(row) }),
    )
  /** The pages about later incidents of the monitor to the phone of an all-clear. */
  const newerTrouble = ({ kind, incident_id, address }: StoredPage): StoredPage[] => {
    const own = tx.read(incidents, incident_id)
    if (own === undefined || (kind !== 'resolved' && kind !== 'unconfirmed_resolved')) return []
    const later = tx
      .all(incidents)
      .filter(({ monitor_id, opened_at }) => monitor_id === own.monitor_id && opened_at > own.opened_at)
    return later
      .flatMap(({ id }) => ofIncident(id))
      .filter((page) => tellsOfNow(page) && page.address === address)
  }
  return {
    insertPage: async (page) => {
      // A second insert of the same page waits for the first, as for a row.
      const key = [page.incident_id, page.kind, page.step, page.round, page.recipient].join(' ')
      await tx.lock(pageKeys, key)
      if (tx.read(pageKeys, key) !== undefined) return false
      tx.write(pageKeys, key, page.id)
      const untouched = {
        attempts: 0,
        doubts: 0,
        queued_by: [],
        gateway: null,
        last_error: null,
        created_at: tx.startedMs,
        ...released,
      }
      tx.write(pages, page.id, { ...page, ...untouched, state: 'pending' } as StoredPage)
      return true
    },
    readInformed: async (_customerId, incidentId, kind) => {
      const told = ofIncident(incidentId).filter((page) => page.kind === kind && isHeard(page))
      const whom = Map.groupBy(told, ({ recipient, address }) => `${recipient} ${address}`)
      return [...whom.values()]
        .flatMap((pages) =>
          pages.slice(0, 1).map(({ recipient, contact_method_id, channel, address }) => ({
            ...{ recipient, contact_method_id, channel, address, directly: true },
            being_told: pages.some(({ state }) => state === 'sending'),
          })),
        )
        .sort((a, b) => (a.recipient < b.recipient ? -1 : 1))
    },
    cancelPendingPages: async (_customerId, incidentId) => {
      const ids: string[] = []
      for (const { id } of ofIncident(incidentId)) {
        const isPending = ({ state, kind }: StoredPage) =>
          state === 'pending' && (kind === 'down' || kind === 'unconfirmed')
        if (await tx.update(pages, id, isPending, cancelled)) ids.push(id)
      }
      return ids
    },
    cancelUnheardPages: async (_customerId, incidentId, whose = 'all') => {
      const ids: string[] = []
      for (const { id } of ofIncident(incidentId)) {
        const isUnheard = ({ state, kind, doubts, recipient }: StoredPage) =>
          state === 'pending' &&
          (kind === 'down' || kind === 'unconfirmed') &&
          doubts === 0 &&
          (whose === 'all' || recipient === 'operator')
        if (await tx.update(pages, id, isUnheard, cancelled)) ids.push(id)
      }
      return ids
    },
    claimDuePages: async (coordinatorId, limit, leaseMs, inHand) => {
      const nowMs = tx.startedMs
      const isClaimable = ({ id, state, due_at, claimed_until, claimed_by }: StoredPage): boolean => {
        if ((state !== 'pending' && state !== 'sending') || due_at > nowMs) return false
        if (state === 'pending' || (claimed_until ?? 0) < nowMs) return true
        if (claimed_by === coordinatorId) return !inHand.includes(id)
        return claimed_by !== null && heartbeats.isGone(claimed_by, nowMs)
      }
      const due = tx
        .all(pages)
        .filter(isClaimable)
        .sort((a, b) => a.due_at - b.due_at)
      const taken: StoredPage[] = []
      for (const page of due) if (taken.length < limit && tx.tryLock(pages, page.id)) taken.push(page)
      return taken.map((page): ClaimedPage => {
        const claimed: StoredPage = {
          ...page,
          doubts: page.doubts + (page.state === 'sending' ? 1 : 0),
          state: 'sending',
          attempts: page.attempts + 1,
          claimed_by: coordinatorId,
          claimed_until: nowMs + leaseMs,
        }
        tx.write(pages, page.id, claimed)
        const incident = tx.read(incidents, page.incident_id)
        const newer = newerTrouble(page)
        const circumstances = {
          resolved: incident?.resolved_at != null,
          acknowledged: incident?.acknowledged_at != null,
          blind: tx.read(fleet, theFleet)?.blind_spell?.incident_id === page.incident_id,
          trouble_heard: ofIncident(page.incident_id).some(
            (told) =>
              troubleBefore[page.kind]?.includes(told.kind) && told.address === page.address && isHeard(told),
          ),
          newer_heard: newer.some(({ state, doubts }) => state === 'accepted' || doubts > 0),
          newer_sending: newer.some(({ state }) => state === 'sending'),
        }
        return { ...claimed, created_ms: page.created_at, age_ms: nowMs - page.created_at, circumstances }
      })
    },
    noteQueued: async (page, coordinatorId, gateway) => {
      await tx.update(
        pages,
        page.id,
        ({ state, claimed_by }) => state === 'sending' && claimed_by === coordinatorId,
        (row) => ({ ...row, queued_by: [...row.queued_by, gateway], doubts: row.doubts + 1 }),
      )
    },
    acceptPage: (page, coordinatorId, { gateway, text }) =>
      settle(page, coordinatorId, () => ({ state: 'accepted', gateway, text, last_error: null })),
    postponePage: async (page, coordinatorId, { delayMs, error, inDoubt }) => {
      await settle(page, coordinatorId, (row) => ({
        state: 'pending',
        due_at: tx.startedMs + delayMs,
        last_error: error,
        doubts: row.doubts + (inDoubt ? 1 : 0),
      }))
    },
    failPage: async (page, coordinatorId, error) => {
      await settle(page, coordinatorId, () => ({ state: 'failed', last_error: error }))
    },
    cancelPage: async (page, coordinatorId) => {
      await settle(page, coordinatorId, () => ({ state: 'cancelled' }))
    },
    insertPhoneLink: async ({ token_hash, page_id }) => tx.write(phoneLinks, token_hash, page_id),
    findPhoneLink: async (tokenHash) => {
      const page = tx.read(pages, tx.read(phoneLinks, tokenHash) ?? '')
      const incident = tx.read(incidents, page?.incident_id ?? '')
      if (page === undefined || incident === undefined) return null
      const { id: page_id, customer_id, incident_id, kind, channel, address, recipient } = page
      const is_operator = recipient === 'operator'
      const holder = [...store.given.recipients.values()]
        .flat()
        .find((method) => method.contact_method_id === recipient && method.address === address)
      const who = is_operator ? 'operator' : holder?.contact_name
      if (who === undefined) return null
      return {
        customer_id,
        page_id,
        incident_id,
        monitor_id: incident.monitor_id,
        kind,
        channel,
        address,
        who,
        is_operator,
        is_team: false,
      }
    },
  }
}

const noticeKinds: readonly PageKind[] = ['down', 'resolved', 'past']

const reaches = (state: StoredPage['state']): boolean => state !== 'cancelled' && state !== 'failed'

/** Whether the customer has a page about the incident, sent or on its way. */
export const isTold = ({ pages }: MemoryStore, tx: Ongoing, incidentId: string | null): boolean =>
  tx
    .all(pages)
    .some(({ kind, state, incident_id }) => kind === 'down' && incident_id === incidentId && reaches(state))

/** When the customer was told something new about the monitor, newest first. */
export function noticesOf({ pages, incidents }: MemoryStore, tx: Ongoing, monitorId: string): number[] {
  const isOfMonitor = (incident: StoredIncident | undefined) =>
    incident?.monitor_id === monitorId && !incident.closed
  const counts = ({ kind, state, incident_id }: StoredPage): boolean =>
    noticeKinds.includes(kind) && reaches(state) && isOfMonitor(tx.read(incidents, incident_id))
  const told = Map.groupBy(tx.all(pages).filter(counts), ({ incident_id, kind }) => `${incident_id} ${kind}`)
  return Array.from(told.values(), (same) => Math.min(...same.map(({ created_at }) => created_at)))
    .filter((atMs) => atMs > tx.startedMs - noticeWindowMs)
    .sort((a, b) => b - a)
}
