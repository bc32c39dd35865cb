/**
 * Tracks the slots of a pool that customers share. Any customer may fill the pool. Once it is full, a new
 * item displaces one from the customer with the most, so every customer can always get an equal share.
 */
export class FairShare<Item, Customer = string> {
  readonly #held = new Map<Customer, Set<Item>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  add(customer: Customer, item: Item): void {
    const held = this.#held.get(customer) ?? new Set()
    if (held.has(item)) return
    this.#held.set(customer, held.add(item))
    this.#size += 1
  }

  delete(customer: Customer, item: Item): void {
    const held = this.#held.get(customer)
    if (!held?.delete(item)) return
    this.#size -= 1
    if (held.size === 0) this.#held.delete(customer)
  }

  /**
   * The item to evict for one more item of this customer: the largest holder's newest, so that its older ones
   * can finish. Undefined if that would only swap the two customers' counts.
   */
  displacedBy(customer: Customer): Item | undefined {
    let largest = new Set<Item>()
    for (const held of this.#held.values()) if (held.size > largest.size) largest = held
    return largest.size > (this.#held.get(customer)?.size ?? 0) + 1 ? [...largest].at(-1) : undefined
  }
}
