/**
 * Keeps the tests that no alert waits for from overloading a server: first tests, "Test now", those during an
 * incident, and the re-test of a confirmed failure. With thousands of domains on one server, they would
 * arrive all at once, or pile up in a queue that is stuck. A server therefore has a few places, and these
 * tests go at the pace at which it answers.
 */
import type { Runtime } from '../../common/runtime.ts'
import type { FindServer } from '../runner/find-server.ts'
import { isMailOrder, type MonitorOrder, shareKeyOf } from '../runner/test-order.ts'

export const placesPerServer = 10
/** A test that is unanswered for this long gives up its place, so that tests never stop altogether. */
export const placeMsMax = 30_000

/** A server works on several messages at once, so those that start closer together overtake each other. */
const overtakenMs = 2000

export type Turn = {
  order: MonitorOrder
  /** Returns the test's id if it is running afterwards. The id has the time of the start, so it is new. */
  start(): string | undefined
}

type Place = { testId: string; startedMs: number; cancel: () => void }

class Server {
  /** In the order in which they were taken. */
  readonly places = new Set<Place>()
  /** By customer. The first one is next. */
  readonly waiting = new Map<string, Turn[]>()
  readonly addresses: readonly string[]

  constructor(addresses: readonly string[]) {
    this.addresses = addresses
  }

  /** Somebody is watching a requested test, so it goes before the customer's others. */
  add(turn: Turn): void {
    const customer = shareKeyOf(turn.order)
    const turns = this.waiting.get(customer) ?? []
    if (turn.order.requested) turns.unshift(turn)
    else turns.push(turn)
    this.waiting.set(customer, turns)
  }

  takeNext(): Turn | undefined {
    for (const [customer, turns] of this.waiting) {
      this.waiting.delete(customer)
      if (turns.length > 1) this.waiting.set(customer, turns)
      return turns.shift()
    }
    return undefined
  }
}

type Options = { runtime: Pick<Runtime, 'monotonicMs' | 'setTimer'>; findServer: FindServer }

export class ServerTurns {
  readonly #options: Options
  /** These places are for any server, so that a probe with few such tests never waits for a look-up. */
  readonly #any = new Server([])
  readonly #byAddress = new Map<string, Server>()
  readonly #places = new Map<string, { server: Server; place: Place }>()
  readonly #waiting = new Set<Turn>()
  /** By monitor. One test during an incident is enough, however often it is asked for meanwhile. */
  readonly #routine = new Map<string, Turn>()

  constructor(options: Options) {
    this.#options = options
  }

  /**
   * Starts the test when its server has a place. Tests that send no message leave nothing behind to wait for.
   */
  request(given: Turn): void {
    const { order } = given
    if (!isMailOrder(order)) return void given.start()
    const earlier = order.requested ? undefined : this.#routine.get(order.plan.monitor_id)
    if (earlier !== undefined) {
      // The probe's own test also serves the coordinator, but a job does not end a sequence of re-tests.
      if (order.cause !== 'job') Object.assign(earlier, given)
      return
    }
    const turn = { ...given }
    this.#waiting.add(turn)
    if (!order.requested) this.#routine.set(order.plan.monitor_id, turn)
    if (this.#waiting.size === 1 && this.#any.places.size < placesPerServer) this.#start(this.#any, turn)
    else void this.#options.findServer(order).then((addresses) => this.#enqueue(turn, addresses))
  }

  /** Call for every test that has ended, outside a transaction. */
  ended(testId: string): void {
    const { server, place } = this.#places.get(testId) ?? {}
    if (server === undefined || place === undefined) return
    this.#vacate(server, place)
    this.#fill(server)
  }

  /**
   * The server at this address has answered a test that started at `startedMs`. So it works, and earlier
   * tests are unanswered for reasons of their own. Otherwise dead domains at a large provider would hold up
   * the rest.
   */
  answered(address: string, startedMs: number): void {
    const server = this.#byAddress.get(address)
    if (server === undefined) return
    const overtaken = [...server.places].filter((place) => place.startedMs < startedMs - overtakenMs)
    for (const place of overtaken) this.#vacate(server, place)
    this.#fill(server)
  }

  /** Returns the tests that were still waiting. */
  stop(): MonitorOrder[] {
    const orders = [...this.#waiting].map(({ order }) => order)
    for (const { place } of this.#places.values()) place.cancel()
    for (const all of [this.#waiting, this.#routine, this.#places, this.#byAddress]) all.clear()
    return orders
  }

  #enqueue(turn: Turn, addresses: readonly string[]): void {
    if (!this.#waiting.has(turn)) return
    const known = addresses.map((address) => this.#byAddress.get(address)).find((one) => one !== undefined)
    const server = known ?? new Server(addresses)
    if (known === undefined) for (const address of addresses) this.#byAddress.set(address, server)
    server.add(turn)
    this.#fill(server)
  }

  #fill(server: Server): void {
    while (server.places.size < placesPerServer) {
      const turn = server.takeNext()
      if (turn === undefined) break
      this.#start(server, turn)
    }
    if (server.places.size > 0) return
    for (const address of server.addresses)
      if (this.#byAddress.get(address) === server) this.#byAddress.delete(address)
  }

  #start(server: Server, turn: Turn): void {
    const { runtime } = this.#options
    const { plan, requested } = turn.order
    this.#waiting.delete(turn)
    if (!requested) this.#routine.delete(plan.monitor_id)
    const testId = turn.start()
    if (testId === undefined) return
    const cancel = runtime.setTimer(placeMsMax, () => this.ended(testId))
    const place = { testId, startedMs: runtime.monotonicMs(), cancel }
    server.places.add(place)
    this.#places.set(testId, { server, place })
  }

  #vacate(server: Server, place: Place): void {
    place.cancel()
    server.places.delete(place)
    this.#places.delete(place.testId)
  }
}
