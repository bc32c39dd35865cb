/** Network faults: packets that the router drops silently. Each call returns a function that undoes it. */
import { execFileSync } from 'node:child_process'

export type Undo = () => void
type Rules = readonly string[]
type Addressed = { address: string }

/** Each change rewrites the whole chain in one transaction, so that no packet sees a partly applied fault. */
export class Faults {
  readonly #namespace: string
  readonly #active = new Set<Rules>()

  constructor(routerNamespace: string) {
    this.#namespace = routerNamespace
    this.#nft(
      'table ip faults {\n chain forward {\n type filter hook forward priority 0; policy accept;\n }\n}\n',
    )
  }

  /** Drops all traffic to this port, including that of existing connections. */
  dropPort(host: Addressed, port: number): Undo {
    return this.#add([`ip daddr ${host.address} meta l4proto { tcp, udp } th dport ${port} drop`])
  }

  /** Nothing from this host reaches this port anywhere, as at most hosting providers for port 25. */
  dropOutbound(host: Addressed, port: number): Undo {
    return this.#add([`ip saddr ${host.address} tcp dport ${port} drop`])
  }

  /**
   * Drops longer packets from this port, as behind a tunnel with an MTU black hole. A mail server that can
   * send 60 bytes accepts connections and never greets; with 500 bytes it greets and hangs in TLS.
   */
  dropLonger(bytes: number, host: Addressed, port: number): Undo {
    return this.#add([`ip saddr ${host.address} tcp sport ${port} ip length > ${bytes} drop`])
  }

  /** Nothing passes between these two hosts, in either direction. */
  cut(one: Addressed, other: Addressed): Undo {
    return this.#add([
      `ip saddr ${one.address} ip daddr ${other.address} drop`,
      `ip saddr ${other.address} ip daddr ${one.address} drop`,
    ])
  }

  /** This host is cut off from all others. */
  isolate(host: Addressed): Undo {
    return this.#add([`ip saddr ${host.address} drop`, `ip daddr ${host.address} drop`])
  }

  /** Ends every fault. */
  heal(): void {
    this.#active.clear()
    this.#apply()
  }

  #add(rules: Rules): Undo {
    this.#active.add(rules)
    this.#apply()
    return () => {
      if (this.#active.delete(rules)) this.#apply()
    }
  }

  #apply(): void {
    const rules = [...this.#active].flat().map((rule) => `add rule ip faults forward ${rule}\n`)
    this.#nft(`flush chain ip faults forward\n${rules.join('')}`)
  }

  #nft(script: string): void {
    execFileSync('ip', ['netns', 'exec', this.#namespace, 'nft', '-f', '-'], { input: script })
  }
}
