/** Tells the operator when this coordinator cannot send alerts, and when it can again. Needs no database. */

import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { LiveSettings } from '../../channels/live-settings.ts'
import type { SelfAlert } from '../../core/notifications/alert.ts'
import { smsText } from '../../core/notifications/sms/alert-text.ts'
import {
  afterSending,
  decideSelfAlert,
  type Problem,
  type SelfOutage,
} from '../../core/operations/self-monitoring.ts'
import { DirectAlert } from './direct-alert.ts'
import { readOutage, type SavedOutage, writeOutage } from './outage-file.ts'

export type SelfAlertOptions = {
  runtime: Runtime
  logger: Logger
  settings: LiveSettings
  /** Identifies this coordinator among several. */
  host: string
  outageFile: string
}

export class SelfAlerts {
  readonly #options: SelfAlertOptions
  /** The outage saved by an earlier process. Cleared once this process is healthy. */
  #inherited: SelfOutage | null
  #outage: SelfOutage | null
  #unsent: { kind: 'alert' | 'recovery'; alert: DirectAlert } | null = null
  #written: string | null = null
  #turn = Promise.resolve()
  #saving = Promise.resolve()

  constructor(options: SelfAlertOptions) {
    this.#options = options
    const saved = readOutage(options.outageFile)
    const since_ms = Math.min((saved?.since_ms ?? 0) - this.#wallOffsetMs(), options.runtime.monotonicMs())
    this.#inherited = saved && { since_ms, alerted: saved.alerted, healthy_since_ms: null }
    // If the saved outage was not alerted, this start gets a new one-minute grace period, unless it fails
    // too.
    this.#outage = saved?.alerted ? this.#inherited : null
  }

  get isAlerted(): boolean {
    return this.#outage?.alerted ?? false
  }

  /** How long ago the outage began of which the operator has been alerted, or 0. */
  get alertedForMs(): number {
    return this.#outage?.alerted ? this.#options.runtime.monotonicMs() - this.#outage.since_ms : 0
  }

  /** Another thread has sent the alert, so the recovery is owed. */
  adopt(since_ms: number): void {
    this.#turn = this.#turn.then(() => {
      this.#outage = { since_ms: this.#outage?.since_ms ?? since_ms, alerted: true, healthy_since_ms: null }
    })
  }

  /** Records the current state, and resolves once any due notification has been attempted. */
  observe(problem: Problem | null): Promise<void> {
    this.#turn = this.#turn.then(() => this.#step(problem))
    return this.#turn
  }

  /** Like `observe`, for a process that is about to exit because of this problem. */
  async observeFatal(problem: Problem): Promise<void> {
    await this.#turn
    if (!this.#outage?.alerted) this.#outage = this.#inherited ?? this.#outage
    await this.observe(problem)
    this.#save()
  }

  /** Resolves once the outage file is up to date. */
  saved(): Promise<void> {
    return this.#saving
  }

  async #step(problem: Problem | null): Promise<void> {
    if (problem === null) this.#inherited = null
    // An alert that may have arrived needs its recovery notification.
    if (problem === null && this.#outage !== null && this.#unsent?.alert.mayHaveArrived)
      this.#outage = { ...this.#outage, alerted: true }
    const { outage, send } = decideSelfAlert(this.#outage, problem, this.#options.runtime.monotonicMs())
    this.#outage = outage
    if (outage === null || send === null) this.#unsent = null
    else if (await this.#send(send, this.#alertOf(outage, problem))) this.#outage = afterSending(outage, send)
    if (this.#outage === null || this.#outage.alerted) this.#save()
  }

  #alertOf({ since_ms, healthy_since_ms }: SelfOutage, problem: Problem | null): SelfAlert {
    const { host } = this.#options
    const offsetMs = this.#wallOffsetMs()
    const outage = { host, since_ms: Math.round(since_ms + offsetMs) }
    return problem === null
      ? { type: 'self_up', ...outage, until_ms: Math.round((healthy_since_ms ?? since_ms) + offsetMs) }
      : { type: 'self_down', ...outage, problem }
  }

  async #send(kind: 'alert' | 'recovery', alert: SelfAlert): Promise<boolean> {
    if (this.#unsent?.kind !== kind) {
      this.#options.logger[kind === 'alert' ? 'error' : 'info'](smsText(alert))
      this.#unsent = { kind, alert: new DirectAlert(this.#options, alert) }
    }
    const isSent = await this.#unsent.alert.send()
    if (isSent) this.#unsent = null
    return isSent
  }

  /** Also writes the healthy state, so that the file's space is allocated before the disk fills up. */
  #save(): void {
    const state = JSON.stringify([this.#outage?.since_ms, this.#outage?.alerted])
    if (state === this.#written) return
    this.#written = state
    const saved: SavedOutage | null = this.#outage && {
      since_ms: Math.round(this.#outage.since_ms + this.#wallOffsetMs()),
      alerted: this.#outage.alerted,
    }
    // Nothing but the end of the process waits for this, because the folder may hang.
    this.#saving = writeOutage(this.#options.outageFile, saved).catch((error: unknown) => {
      const reason = errorMessage(error)
      this.#options.logger.warn({ reason }, 'a restart may repeat the alert about this coordinator')
    })
  }

  #wallOffsetMs(): number {
    const { runtime } = this.#options
    return runtime.wallMs() - runtime.monotonicMs()
  }
}
