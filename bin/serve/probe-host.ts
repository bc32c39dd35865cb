/** Implements the coordinator's `ProbeHost` interface. Only the probe's own process touches its folder. */
import type { Environment } from '../../common/config.ts'
import { errorMessage } from '../../common/errors.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import type { AccountTest, ProbeHost, ProbePlan, ProbeRun } from '../../coordinator/process/built-in/host.ts'
import { readProbeConfig } from '../../probe/config.ts'
import { mailVariableOf, probeEnvironment } from './probe-environment.ts'
import { ProbeProcess } from './probe-process.ts'

/** The longest that a probe takes to stop gracefully. */
const stopMsMax = 10_000

/** Throws CONFIG_INVALID if the probe's variables are invalid, so that errors show at startup. */
export function createProbeHost(config: CoordinatorConfig, given: Environment): ProbeHost {
  const environmentOf = (plan: ProbePlan) => probeEnvironment(config, given, plan)
  readProbeConfig(environmentOf({ account: null, networks: [] }))
  let latest: ProbeProcess | undefined
  /** The process of the running probe, or else one that the next probe will run in. */
  const current = (): ProbeProcess => {
    if (!latest?.isUsable) latest = new ProbeProcess()
    return latest
  }
  return {
    mailVariable: mailVariableOf(given),
    isEnrolled: (plan, known) => current().calls.call('isEnrolled', environmentOf(plan), known),
    start(plan, enrollment, tokens) {
      const probe = current()
      // The stored account's tokens must not go to the servers that the variables name.
      probe.tokens = mailVariableOf(given) === null ? tokens : undefined
      const environment = { ...environmentOf(plan), MAILSCOUT_ENROLMENT_TOKEN: enrollment?.token }
      return runProbe(probe, environment, enrollment?.rootKids ?? null)
    },
    testAccount: (account, tokens) => testAccount(environmentOf({ account, networks: [] }), tokens),
  }
}

function runProbe(
  probe: ProbeProcess,
  environment: Environment,
  rootKids: readonly string[] | null,
): ProbeRun {
  const running = probe.calls.call('run', { environment, hasTokens: probe.tokens !== undefined }, rootKids)
  return {
    ready: new Promise((resolve) =>
      running.then(resolve, (error: unknown) => probe.kill(errorMessage(error))),
    ),
    ended: probe.ended,
    async stop() {
      const end = () => probe.kill('it was stopped')
      const timer = setTimeout(end, stopMsMax)
      probe.calls.call('stop').then(end, end)
      await probe.ended
      clearTimeout(timer)
    },
  }
}

async function testAccount(environment: Environment, tokens?: AccessTokens): Promise<AccountTest> {
  const probe = new ProbeProcess()
  probe.tokens = tokens
  try {
    return await probe.calls.call('testAccount', { environment, hasTokens: tokens !== undefined })
  } catch (error) {
    return { ok: false, steps: [{ name: 'mailbox', ok: false, detail: errorMessage(error) }] }
  } finally {
    probe.kill('the test is over')
  }
}
