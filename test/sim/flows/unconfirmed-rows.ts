/** Unconfirmed incidents in memory: a model of coordinator/store/incidents/unconfirmed.ts. */
import type { Operations } from '../../../coordinator/store/flow-store.ts'
import { isTold } from './page-rows.ts'
import type { Ongoing } from './rows.ts'
import type { MemoryStore, StoredIncident, StoredPage } from './store.ts'

type UnconfirmedOperations = Pick<
  Operations,
  | 'witnessIncident'
  | 'countUnjudgedSystems'
  | 'readOperatorPage'
  | 'putOffIncident'
  | 'askCustomer'
  | 'listUnjudged'
  | 'listNotWatched'
>

export function unconfirmedOperations(store: MemoryStore, tx: Ongoing): UnconfirmedOperations {
  const { incidents, monitors, pages } = store
  const unjudged = (): StoredIncident[] =>
    tx
      .all(incidents)
      .filter(({ kind, resolved_at, held }) => kind === 'unconfirmed' && resolved_at === null && !held)
  return {
    witnessIncident: async ({ id }, seen) => {
      const told = seen === null ? {} : { cause: seen.cause, vantages: seen.vantages }
      await tx.update(
        incidents,
        id,
        () => true,
        (row) => ({ ...row, ...told, witnessed_at: seen?.at_ms ?? null }),
      )
    },
    countUnjudgedSystems: async () =>
      new Set(unjudged().map(({ monitor_id }) => tx.read(monitors, monitor_id)?.target_domain)).size,
    readOperatorPage: async () => {
      const [newest] = tx
        .all(pages)
        .filter(({ recipient }) => recipient === 'operator')
        .sort((a, b) => b.created_at - a.created_at)
      return newest === undefined ? null : { state: newest.state, created_ms: newest.created_at }
    },
    putOffIncident: ({ id }, by, untilMs) => {
      const told = isTold(store, tx, id)
      const acknowledged = told ? {} : { acknowledged_at: tx.startedMs, acknowledged_by: by }
      return tx.update(
        incidents,
        id,
        (row) => row.put_off_at === null && row.acknowledged_at === null && row.resolved_at === null,
        (row) => ({
          ...row,
          ...acknowledged,
          put_off_at: tx.startedMs,
          next_step_at:
            told && row.next_step_at !== null ? Math.max(row.next_step_at, untilMs) : row.next_step_at,
        }),
      )
    },
    askCustomer: async ({ id }) => {
      await tx.update(
        incidents,
        id,
        () => true,
        (row) => ({ ...row, acknowledged_at: null, acknowledged_by: null }),
      )
    },
    listUnjudged: async (customerId) =>
      unjudged()
        .filter((row) =>
          customerId === null
            ? row.put_off_at === null && row.acknowledged_at === null
            : row.customer_id === customerId,
        )
        .map(({ customer_id, id }) => ({ customer_id, id })),
    listNotWatched: async (customerId) => {
      const ofCustomer = tx.all(pages).filter((page) => page.customer_id === customerId)
      const isNotice = ({ kind, recipient, state, doubts }: StoredPage): boolean =>
        kind === 'unconfirmed' &&
        recipient !== 'operator' &&
        ((state !== 'cancelled' && state !== 'failed') || doubts > 0)
      const isOver = (notice: StoredPage): boolean =>
        ofCustomer.some(
          ({ incident_id, address, kind }) =>
            incident_id === notice.incident_id &&
            address === notice.address &&
            (kind === 'resolved' || kind === 'unconfirmed_resolved'),
        )
      return ofCustomer
        .filter((page) => isNotice(page) && !isOver(page))
        .map(({ incident_id, address }) => ({
          ...{ incident_id, address },
          resolved: tx.read(incidents, incident_id)?.resolved_at != null,
        }))
    },
  }
}
