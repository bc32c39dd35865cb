/** Tracks progress in a mailbox: the last UID listed, and which messages to read, retry or purge. Pure. */
import type { Instant } from '../../common/runtime.ts'

/** After this many failures to record a message it is left in place, or it would be fetched forever. */
export const triesMax = 5
/** The maximum number of messages per round. The rest follow in the next round. */
export const batchMax = 100
/** If a server keeps refusing to purge, only this many messages are remembered. The rest stay there. */
const purgeMax = 1000

export class ImapCursor {
  #uidValidity: bigint | undefined
  #lastUid = 0
  /** When each was first listed, so that a backlog of ours does not make a message late. */
  readonly #unread = new Map<number, Instant>()
  readonly #likely = new Set<number>()
  /** Other probes' messages, for the next sweep. */
  readonly #left = new Set<number>()
  readonly #failures = new Map<number, number>()
  readonly #toPurge = new Set<number>()
  /** The rest of the present sweep, and what earlier sweeps have found not to be ours or unreadable. */
  #revisits = new Set<number>()
  #foreign = new Set<number>()

  /**
   * Call whenever the mailbox is selected. Returns true if UIDVALIDITY has changed. The UIDs then refer to
   * other messages (RFC 9051 §2.3.1.1), so all state is discarded, most importantly the purge list.
   */
  opened(uidValidity: bigint): boolean {
    const changed = this.#uidValidity !== undefined && this.#uidValidity !== uidValidity
    this.#uidValidity = uidValidity
    if (changed) {
      this.#lastUid = 0
      this.#unread.clear()
      this.#likely.clear()
      this.#left.clear()
      this.#failures.clear()
      this.#toPurge.clear()
      this.#revisits.clear()
      this.#foreign.clear()
    }
    return changed
  }

  /** The highest UID listed, or 0 before the first message. */
  get lastUid(): number {
    return this.#lastUid
  }

  get backlog(): number {
    return this.#unread.size
  }

  get hasFailures(): boolean {
    return this.#failures.size > 0
  }

  hasFailed(uid: number): boolean {
    return this.#failures.has(uid)
  }

  get left(): ReadonlySet<number> {
    return this.#left
  }

  /** `through`: no other message up to this UID needs reading. */
  listed(found: readonly number[], at: Instant, through = 0): void {
    // `n:*` includes the last message even if its UID is below n (RFC 9051 §9, seq-range).
    const fresh = found.filter((uid) => uid > this.#lastUid).sort((a, b) => a - b)
    for (const uid of fresh) this.#unread.set(uid, at)
    this.#lastUid = Math.max(this.#lastUid, through, fresh.at(-1) ?? 0)
  }

  listedAt(uid: number): Instant | undefined {
    return this.#unread.get(uid)
  }

  prefer(uids: readonly number[]): void {
    for (const uid of uids) if (this.#unread.has(uid)) this.#likely.add(uid)
  }

  /** The UIDs to fetch. Of a backlog it takes the newest, so that a flood delays no later test. */
  pick(): number[] {
    const uids = new Set([
      ...this.#failures.keys(),
      ...[...this.#likely].slice(-batchMax),
      ...[...this.#unread.keys()].slice(-batchMax),
      ...this.#revisits.values().take(batchMax),
    ])
    return [...uids].slice(0, batchMax)
  }

  /** Reads these messages again, whatever their age. */
  sweep(found: readonly number[]): void {
    const uids = new Set(found)
    this.#left.clear()
    this.#foreign = this.#foreign.intersection(uids)
    this.#revisits = uids.difference(this.#foreign).difference(this.#toPurge)
  }

  get isSweeping(): boolean {
    return this.#revisits.size > 0
  }

  notOurs(uid: number): void {
    if (this.#revisits.has(uid)) this.#foreign.add(uid)
    this.passed(uid)
  }

  leave(uid: number): void {
    this.passed(uid)
    this.#left.add(uid)
  }

  recorded(uid: number): void {
    this.passed(uid)
    if (this.#toPurge.size < purgeMax) this.#toPurge.add(uid)
  }

  /** Only a sweep reads this message again. */
  passed(uid: number): void {
    this.#failures.delete(uid)
    this.#revisits.delete(uid)
    this.#unread.delete(uid)
    this.#likely.delete(uid)
  }

  /** Returns true if the message will not be retried. */
  failed(uid: number): boolean {
    const tries = (this.#failures.get(uid) ?? 0) + 1
    this.passed(uid)
    if (tries < triesMax) this.#failures.set(uid, tries)
    else this.#foreign.add(uid)
    return tries >= triesMax
  }

  /** At most one batch of the messages that were recorded as ours. */
  purgeable(): number[] {
    return [...this.#toPurge].slice(0, batchMax)
  }

  purged(uids: readonly number[]): void {
    for (const uid of uids) this.#toPurge.delete(uid)
  }
}
