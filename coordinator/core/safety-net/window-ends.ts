/** When each monitor's last maintenance ended. A window is expanded once, however many monitors it covers. */
import { maintenanceSpans } from '../monitors/maintenance.ts'
import type { CoveringWindow } from '../monitors/maintenance-coverage.ts'
import type { Span } from '../time/spans.ts'
import type { Suspect } from './silence.ts'

/** The names of the server that a window is for, or null if it is not for one server. */
type ServerNames = readonly string[] | null

export class WindowEnds {
  readonly #range: Span
  /** By the id of a monitor, or of a customer for all its monitors. */
  readonly #ends = new Map<string, Map<ServerNames, number>>()

  constructor(range: Span) {
    this.#range = range
  }

  add(window: CoveringWindow, names: ServerNames): void {
    const endMs = lastEndMs(window, this.#range)
    if (endMs === 0) return
    for (const id of window.monitor_ids ?? [window.customer_id]) {
      const ends = this.#ends.get(id) ?? new Map<ServerNames, number>()
      this.#ends.set(id, ends.set(names, Math.max(endMs, ends.get(names) ?? 0)))
    }
  }

  /** It lies ahead while a window is open, and is 0 if there was none. */
  of({ customer_id, id, servers }: { customer_id: string; id: string } & Pick<Suspect, 'servers'>): number {
    const applies = (names: ServerNames) =>
      names === null || servers === null || servers.some((one) => names.includes(one))
    const ends = [customer_id, id].flatMap((key) => [...(this.#ends.get(key) ?? [])])
    return Math.max(0, ...ends.map(([names, endMs]) => (applies(names) ? endMs : 0)))
  }
}

function lastEndMs(window: CoveringWindow, range: Span): number {
  try {
    return maintenanceSpans([window], range).at(-1)?.end_ms ?? 0
  } catch {
    // A malformed window excuses nothing, and must not stop the check of all other monitors.
    return 0
  }
}
