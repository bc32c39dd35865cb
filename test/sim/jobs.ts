/** The signed jobs that coordinators have issued, as their store holds them. */

import { dayMs } from '../../common/durations.ts'
import { jobStartMsMax } from '../../common/limits.ts'
import { domainOfTarget } from '../../coordinator/core/evaluation/contradiction.ts'
import { requestsLeft } from '../../coordinator/core/monitors/quotas/budget.ts'
import type { SimJob, Surroundings } from './coordination.ts'

export class Jobs {
  readonly #around: Surroundings
  readonly #byId = new Map<string, SimJob>()

  constructor(around: Surroundings) {
    this.#around = around
  }

  /** For admission. */
  get given(): ReadonlyMap<string, SimJob> {
    return this.#byId
  }

  get count(): number {
    return this.#byId.size
  }

  give(id: string, probeId: string, cause: SimJob['cause']): void {
    if (!this.#isWithinBudget(cause)) return
    const { events, customerId, plan, onJob, note } = this.#around
    const whose = {
      id,
      customer_id: customerId,
      monitor_id: plan.monitor_id,
      target_domain: domainOfTarget(plan.target),
      port: null,
      generation: 1,
    }
    const job = {
      ...whose,
      probeId,
      cause,
      givenMs: events.nowMs,
      expiresMs: events.nowMs + jobStartMsMax,
      sent: false,
    }
    this.#byId.set(id, job)
    note(() => `asks ${probeId} (${cause})`)
    onJob(job)
  }

  /** Stricter than the store, which does not count tests that sent nothing. */
  #isWithinBudget(cause: SimJob['cause']): boolean {
    const { rules, events } = this.#around
    if (!rules.daily_budget) return true
    const used = [...this.#byId.values()].filter(({ expiresMs }) => expiresMs > events.nowMs - dayMs).length
    return requestsLeft({ ...rules, daily_budget: rules.daily_budget }, cause, used) > 0
  }

  waitingFor(probeId: string): SimJob[] {
    const nowMs = this.#around.events.nowMs
    return [...this.#byId.values()].filter(
      (job) => job.probeId === probeId && !job.sent && job.expiresMs > nowMs,
    )
  }

  clear(): void {
    this.#byId.clear()
  }
}
