/** The mail's path through a domain, live, with the broken step marked and the server's response under it. */
import { asSentence } from '../api/problem.ts'
import type { Monitor } from '../api/resources.ts'
import type { IconName } from '../icons/paths.ts'
import { monitorHref } from '../links.ts'
import { Icon } from '../parts/icon.tsx'
import { StateShape } from '../parts/mark.tsx'
import { useLoad } from '../state/hooks.ts'
import { useFetchResults, useGroup, useMonitor } from '../state/monitors.ts'
import type { Group } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { explanation } from '../text/results.ts'
import { type Mark, outcomeMark } from '../text/verdicts.ts'
import { isDelivery, isPassing, mailPath, type Step, type StepState } from './mail-path.ts'
import type { Failure, StepName } from './steps.ts'

const marks: Record<StepState, Omit<Mark, 'meaning'>> = {
  failed: { tone: 'bad', shape: 'cross', word: 'Fails here' },
  failing: { tone: 'warn', shape: 'alert', word: 'A test failed' },
  suspect: { tone: 'unsure', shape: 'question', word: 'May be here' },
  working: { tone: 'good', shape: 'check', word: 'Passed' },
  unreached: { tone: 'idle', shape: 'dash', word: 'Not reached' },
  unknown: { tone: 'idle', shape: 'dots', word: 'No result' },
  paused: { tone: 'idle', shape: 'pause', word: 'Paused' },
  untested: { tone: 'idle', shape: 'ring', word: 'Not tested' },
}

const icons: Record<StepName, IconName> = {
  DNS: 'globe',
  MX: 'server',
  Mailbox: 'inbox',
  Responder: 'pulse',
  Reply: 'reply',
  IMAP: 'mail',
  POP3: 'mail',
  Submission: 'send',
}

/** The path of the domain or mail system that this monitor belongs to. */
export function MonitorPath({ id }: { id: string }) {
  const { monitor } = useMonitor(id)
  return monitor ? <GroupPath of={monitor} /> : null
}

export function GroupPath({ of }: { of: Group }) {
  return <MailPath monitors={useGroup(of).monitors} />
}

export function MailPath({ monitors }: { monitors: readonly Monitor[] }) {
  const steps = mailPath(monitors, useFailures(monitors))
  return (
    <div class="path">
      <Lane label="Delivery" steps={steps.filter(({ name }) => isDelivery(name))} class="path-delivery" />
      <Lane label="Mail clients" steps={steps.filter(({ name }) => !isDelivery(name))} class="path-access" />
    </div>
  )
}

function Lane({ label, steps, class: extra }: { label: string; steps: readonly Step[]; class: string }) {
  const broken = Map.groupBy(
    steps.filter(({ failure }) => failure),
    ({ monitor }) => monitor,
  )
  return (
    <div class={extra}>
      <ol class="path-steps" aria-label={label}>
        {steps.map(({ name, state, monitor }) => (
          <li key={name} class={`path-step path-${state} tone-${marks[state].tone}`}>
            <span class="path-node">
              <Icon name={icons[name]} />
              {marks[state].tone !== 'idle' && <StateShape shape={marks[state].shape} />}
            </span>
            {monitor ? (
              <a class="path-name" href={monitorHref(monitor.id)} title={monitor.name}>
                {name}
              </a>
            ) : (
              <span class="path-name">{name}</span>
            )}{' '}
            <span class="path-state">{marks[state].word}</span>
          </li>
        ))}
      </ol>
      {[...broken].map(([monitor, its]) => (
        <Response key={monitor?.id} steps={its} />
      ))}
    </div>
  )
}

function Response({ steps }: { steps: readonly Step[] }) {
  const [step] = steps
  if (step?.failure === undefined) return null
  const response = explanation(step.failure)
  return (
    <p class={`path-response tone-${marks[step.state].tone}`}>
      <strong>{steps.map(({ name }) => name).join(' or ')}:</strong>{' '}
      {outcomeMark(step.failure.outcome, step.monitor?.kind).meaning}
      {response !== null && <samp>{response}</samp>}
    </p>
  )
}

/** More monitors than this rarely fail in different ways. For the others, the incident's cause is used. */
const examinedMax = 6
const resultsRead = 20

/** The latest failed test of each monitor that does not pass. Later results arrive as events. */
function useFailures(monitors: readonly Monitor[]): (monitor: Monitor) => Failure | undefined {
  const { state } = useSession()
  const fetchResults = useFetchResults()
  const ids = monitors
    .filter((monitor) => !monitor.pause && !isPassing(monitor))
    .slice(0, examinedMax)
    .map(({ id }) => id)
  useLoad(
    () => Promise.all(ids.map((id) => fetchResults(id, resultsRead))),
    `${ids.toSorted()} ${state.loads}`,
  )
  return ({ id, incident_id, verdicts }) => {
    // A location without a result has tested only an earlier target.
    const current = new Set(verdicts.filter(({ at }) => at !== null).map(({ probe_id }) => probe_id))
    const counted = (state.results.get(id) ?? []).filter(
      ({ probe_id, outcome }) => current.has(probe_id) && outcome !== 'not_run',
    )
    const latest = new Set(new Map(counted.map((result) => [result.probe_id, result])).values())
    const failed = counted.findLast(
      (result) => latest.has(result) && outcomeMark(result.outcome).tone === 'bad',
    )
    const incident = state.incidents.get(incident_id ?? '')
    if (failed !== undefined || incident?.kind !== 'down') return failed
    const { outcome, place, text } = incident.cause
    return { outcome: outcome as Failure['outcome'], place, detail: { reason: asSentence(text) } }
  }
}
