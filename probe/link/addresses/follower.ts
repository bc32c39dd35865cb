/**
 * Takes the probe to the address that its coordinator has announced. The address is checked beside the open
 * session, so a wrong one disturbs nothing, and it is stored only after a session there.
 *
 *   announced ─► verify.ts, repeated ─► the link moves ─► session ─► learned
 */
import { isDeepStrictEqual } from 'node:util'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import {
  type AddressState,
  type AnnouncedAddress,
  problemLengthMax,
} from '../../../common/wire/address-change.ts'
import type { Link } from '../link.ts'
import { readKnownAddresses, saveKnownAddresses } from './file.ts'
import { afterSession, atStart, type KnownAddresses, linksOf, wantedLink } from './known.ts'
import type { AddressConfig } from './policy.ts'
import { type VerifyOptions, verifyLink } from './verify.ts'

type Options = VerifyOptions & {
  config: AddressConfig
  link: () => Pick<Link, 'openAt' | 'useAddresses' | 'restart'>
  reportHealth: () => void
  logger: Logger
}

/** Time for the health report that tells the present coordinator where the probe is going. */
const leaveAfterMs = 2 * secondMs

/** Without a session the move may be under way, and every result is waiting for it. */
function pauseMs(tries: number, hasSession: boolean): number {
  if (tries === 0) return 0
  if (!hasSession) return 10 * secondMs
  return tries > 100 ? 10 * minuteMs : Math.min(minuteMs, 5 * secondMs * 2 ** (tries - 1))
}

export class AddressFollower {
  readonly #options: Options
  #known: KnownAddresses
  #tries = 0
  #problem: string | null = null
  #isLeaving = false
  /** Ends the wait or the check that is under way. */
  #cancel = (): void => {}
  #isStopped = false

  constructor(options: Options) {
    const { config, identity } = options
    this.#options = options
    const stored = readKnownAddresses(config.dataDir)
    const known = atStart(stored, config.coordinators, identity.root.kid)
    this.#known = known
    if (stored !== undefined && known !== stored) this.#save(known)
  }

  links(): { links: string[]; prefersFirst: boolean } {
    return { links: linksOf(this.#known), prefersFirst: this.#known.learned.length > 0 }
  }

  state(): AddressState | undefined {
    const { announced, overridden_id, learned } = this.#known
    if (announced === null) return undefined
    const { id, link } = announced
    if (id === overridden_id) return { id, state: 'overridden', problem: null }
    if (learned[0] === link) return { id, state: 'learned', problem: this.#problem }
    return { id, state: this.#isLeaving ? 'leaving' : 'trying', problem: this.#problem }
  }

  /** Call with each manifest. Null: it announces nothing. */
  announce(announced: AnnouncedAddress | null): void {
    if (isDeepStrictEqual(announced, this.#known.announced)) return
    this.#known = { ...this.#known, announced }
    this.#tries = 0
    this.#problem = null
    this.#save(this.#known)
    this.#options.link().useAddresses(this.links())
    // It may be connected there already.
    this.review()
    this.#options.reportHealth()
  }

  /** Call at the start, and when a session has opened or ended. */
  review(): void {
    const { link, runtime } = this.#options
    this.#cancel()
    this.#isLeaving = false
    const wanted = wantedLink(this.#known)
    const openAt = link().openAt()
    if (wanted === undefined || this.#isStopped) return
    if (openAt === wanted) this.#arrive(wanted)
    // Without a session, the link itself tries all that it knows.
    else if (openAt !== undefined || !linksOf(this.#known).includes(wanted))
      this.#cancel = runtime.setTimer(
        pauseMs(this.#tries, openAt !== undefined),
        () => void this.#check(wanted),
      )
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel()
  }

  async #check(wanted: string): Promise<void> {
    const { runtime, logger, reportHealth } = this.#options
    const checking = new AbortController()
    this.#cancel = () => checking.abort()
    this.#tries += 1
    const problem =
      (await verifyLink(wanted, this.#options, checking.signal))?.slice(0, problemLengthMax) ?? null
    if (checking.signal.aborted) return
    const isNews = problem === null || problem !== this.#problem
    if (problem !== null && isNews)
      logger.warn({ coordinator: wanted }, `the announced address does not work: ${problem}`)
    this.#problem = problem
    this.#isLeaving = problem === null
    if (isNews) reportHealth()
    if (problem === null) this.#cancel = runtime.setTimer(leaveAfterMs, () => this.#leaveFor(wanted))
    else this.review()
  }

  #leaveFor(wanted: string): void {
    const link = this.#options.link()
    link.useAddresses({ links: [...new Set([wanted, ...linksOf(this.#known)])], prefersFirst: true })
    link.restart('the probe moves to the announced address')
  }

  #arrive(link: string): void {
    const next = afterSession(this.#known, link)
    this.#tries = 0
    this.#problem = null
    if (next === this.#known || !this.#save(next)) return
    this.#known = next
    this.#options.link().useAddresses(this.links())
    this.#options.logger.info({ coordinator: link }, 'the probe has learned the new address')
  }

  #save(known: KnownAddresses): boolean {
    try {
      saveKnownAddresses(this.#options.config.dataDir, known)
      return true
    } catch (error) {
      this.#problem = `it cannot be stored: ${errorMessage(error)}`.slice(0, problemLengthMax)
      this.#options.logger.error(`the coordinator's addresses cannot be stored: ${errorMessage(error)}`)
      return false
    }
  }
}
