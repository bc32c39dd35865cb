/** Implements the coordinator's `ProbeHost` interface. Only the probe's own process touches its folder. */
import type { Environment } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import type { ProbeHost, ProbeRun } from '../../coordinator/process/built-in/host.ts'
import { readProbeConfig } from '../../probe/config.ts'
import type { Task } from './probe-calls.ts'
import { mailVariableOf, probeEnvironment } from './probe-environment.ts'
import { ProbeProcess } from './probe-process.ts'

/** The longest that a probe takes to stop gracefully. */
const stopMsMax = 10_000

/** Throws CONFIG_INVALID if the probe's variables are invalid, so that errors show at startup. */
export function createProbeHost(config: CoordinatorConfig, given: Environment): ProbeHost {
  const environmentOf = (networks: readonly string[]) => probeEnvironment(config, given, networks)
  readProbeConfig(environmentOf([]))
  let latest: ProbeProcess | undefined
  /** The process of the running probe, or else one that the next probe will run in. */
  const current = (): ProbeProcess => {
    if (!latest?.isUsable) latest = new ProbeProcess()
    return latest
  }
  return {
    mailVariable: mailVariableOf(given),
    isEnrolled: (known) => current().call('isEnrolled', environmentOf([]), known),
    start({ mail, networks }, enrollment) {
      const environment = { ...environmentOf(networks), MAILSCOUT_ENROLMENT_TOKEN: enrollment?.token }
      return runProbe(current(), { environment, mail }, enrollment?.rootKids ?? null)
    },
  }
}

function runProbe(probe: ProbeProcess, task: Task, rootKids: readonly string[] | null): ProbeRun {
  const running = probe.call('run', task, rootKids)
  return {
    ready: new Promise((resolve) =>
      running.then(resolve, (error: unknown) => probe.kill(errorMessage(error))),
    ),
    ended: probe.ended,
    async stop() {
      const end = () => probe.kill('it was stopped')
      const timer = setTimeout(end, stopMsMax)
      probe.call('stop').then(end, end)
      await probe.ended
      clearTimeout(timer)
    },
  }
}
