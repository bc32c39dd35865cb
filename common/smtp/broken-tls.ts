/**
 * Remembers servers that offer STARTTLS and then fail the handshake. If TLS is opportunistic, they get plain
 * text from the start for some hours, instead of a failing handshake before every message.
 */
import { hourMs } from '../durations.ts'
import type { Runtime } from '../runtime.ts'

const rememberMs = 4 * hourMs
/** Beyond this the oldest entry is evicted, which costs that server one more failed handshake. */
const serversMax = 1000

export class BrokenTls {
  readonly #clock: Pick<Runtime, 'monotonicMs'>
  /** When each entry expires, by address and port, in insertion order. */
  readonly #untilMs = new Map<string, number>()

  constructor(clock: Pick<Runtime, 'monotonicMs'>) {
    this.#clock = clock
  }

  has(address: string, port: number): boolean {
    return (this.#untilMs.get(`${address} ${port}`) ?? 0) > this.#clock.monotonicMs()
  }

  add(address: string, port: number): void {
    this.delete(address, port)
    this.#untilMs.set(`${address} ${port}`, this.#clock.monotonicMs() + rememberMs)
    const [oldest] = this.#untilMs.keys()
    if (this.#untilMs.size > serversMax && oldest !== undefined) this.#untilMs.delete(oldest)
  }

  delete(address: string, port: number): void {
    this.#untilMs.delete(`${address} ${port}`)
  }
}
