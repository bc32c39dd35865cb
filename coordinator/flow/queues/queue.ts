/**
 * The declaration of a queue. Postponing, faults, metrics, polling and the repair after a clock step follow
 * from it. process/queues.ts lists all of them.
 */
import type { Sql } from '../../store/db/connection.ts'
import type { Due, DueRows, Selection } from '../../store/queues/due-rows.ts'
import type { Transaction } from '../context.ts'

export type Queue<Item = unknown> = Common<Item> & (Locked<Item> | Leased<Item>)

type Common<Item> = {
  rows: DueRows
  /** The work, as the operator reads it in a fault. */
  title: string
  /** How many rows a customer gets in a round (store/queues/turns.ts): about a second of work, or less. */
  share?: number
  /** How many batches may run side by side now. The default is one. */
  lanes?: () => number
  urgent?: Urgent<Item>
  /** Runs before each claim, outside its transaction. False if there is nothing to claim. */
  prepare?(): Promise<boolean>
  /** Takes the next batch. `inHand`: the items that this process is still working on in the background. */
  claim(sql: Sql, selection: Selection, inHand: readonly Item[]): Promise<readonly Item[]>
  /** The same as `rows.key`. */
  keyOf(item: Item): string
  /** Whether the next batch follows at once, which is the default, or waits for the poll. */
  goesOn?(batch: readonly Item[]): boolean | Promise<boolean>
  /** Called for an item that has thrown more than once in a row. */
  onRepeatedFailure?(key: string): Promise<void>
}

/** Alerts wait for such a queue. It runs the moment that an item is due, and the watchdog follows it. */
type Urgent<Item> = {
  /** Announces new items. */
  channel: 'assign' | 'judge' | 'alerts' | 'pages'
  /** Its name in MAILSCOUT DOWN. */
  worker: string
  /** For a queue in which an item can be due and still have to wait. */
  nextDue?(inHand: readonly Item[]): Promise<Due | null>
  /** The operator would hear of faults through this item, so the queue counts as stalled while it throws. */
  isVital?(item: Item): boolean
}

/** The claim locks a batch, and the handler runs in the same transaction. */
type Locked<Item> = { handle(tx: Transaction, batch: readonly Item[]): Promise<void> }

/** For work outside the database: the claim commits, and then each item is performed. */
type Leased<Item> = {
  /** The longest that a claim keeps an item from being due again. */
  leaseMs: number
  perform(item: Item): Promise<void>
  /** The next claim does not wait for the items of this one. */
  isDetached?: true
}

/** `handle` throws this to roll its transaction back, and have the batch done in the background instead. */
export class HandOff extends Error {
  /** `isIsolated`: it has just thrown, and is repeated for these keys only. */
  readonly work: (keys: readonly string[], isIsolated: boolean) => Promise<void>

  constructor(work: HandOff['work']) {
    super('The batch continues in the background')
    this.work = work
  }
}

/** Turns the handler of one item into that of a batch. */
export const oneByOne =
  <Item>(handle: (tx: Transaction, item: Item) => Promise<unknown>) =>
  async (tx: Transaction, batch: readonly Item[]): Promise<void> => {
    for (const item of batch) await handle(tx, item)
  }
