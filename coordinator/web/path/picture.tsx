/** The mail's path through a domain, live, with the broken step marked and the server's response under it. */

import { positionByTest, withAnswerOfMx } from '../../core/incidents/by-test.ts'
import { isDelivery, type PathStep } from '../../core/incidents/steps.ts'
import { stepList, stepNames } from '../../core/incidents/where-text.ts'
import { inUnicode } from '../../core/text/international-domains.ts'
import { asSentence } from '../api/problem.ts'
import type { Monitor } from '../api/resources.ts'
import type { IconName } from '../icons/paths.ts'
import { monitorHref } from '../links.ts'
import { Icon } from '../parts/icon.tsx'
import { StateShape } from '../parts/mark.tsx'
import { OverdueNotice } from '../parts/overdue.tsx'
import { WatchDomain } from '../setup/discovery/watch-domain.tsx'
import { useLoad } from '../state/hooks.ts'
import { useFetchResults, useGroup, useMonitor } from '../state/monitors.ts'
import type { Group } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { failingFromMark } from '../text/locations.ts'
import { explanation, hasUnknownAddress, unknownAddressText } from '../text/results.ts'
import { type Mark, outcomeMark } from '../text/verdicts.ts'
import {
  type Failure,
  failureToShow,
  isPassing,
  mailPath,
  type ShownStep,
  type StepState,
} from './mail-path.ts'

const marks: Record<StepState, Omit<Mark, 'meaning'>> = {
  failed: { tone: 'bad', shape: 'cross', word: 'Fails here' },
  failing: { tone: 'warn', shape: 'alert', word: 'A test failed' },
  suspect: { tone: 'unsure', shape: 'question', word: 'May be here' },
  working: { tone: 'good', shape: 'check', word: 'Passed' },
  unreached: { tone: 'idle', shape: 'dash', word: 'Not reached' },
  unseen: { tone: 'idle', shape: 'dots', word: 'Cannot tell' },
  awaited: { tone: 'warn', shape: 'clock', word: 'Overdue' },
  unknown: { tone: 'idle', shape: 'dots', word: 'No result' },
  paused: { tone: 'idle', shape: 'pause', word: 'Paused' },
  untested: { tone: 'idle', shape: 'ring', word: 'Not tested' },
}

const icons: Record<PathStep, IconName> = {
  relay: 'send',
  dns: 'globe',
  mx: 'server',
  queue: 'queue',
  mailbox: 'inbox',
  responder: 'pulse',
  reply: 'reply',
  forward: 'reply',
  imap: 'mail',
  pop3: 'mail',
  submission: 'send',
}

/** `isExplained`: the page already says why this monitor fails. */
export function MonitorPath({ id, isExplained = false }: { id: string; isExplained?: boolean }) {
  const { monitor } = useMonitor(id)
  return monitor ? <GroupPath of={monitor} explained={isExplained ? id : undefined} /> : null
}

/** The path of a domain or mail system. */
export function GroupPath({ of, explained }: { of: Group; explained?: string | undefined }) {
  return <MailPath monitors={useGroup(of).monitors} explained={explained} />
}

/** A mail system may have any name, and a host may be an IP address. */
const looksLikeDomain = /^[^\s@:/]+\.[^\s@:/.]*\p{L}[^\s@:/.]*$/u

type Props = { monitors: readonly Monitor[]; explained?: string | undefined }

export function MailPath({ monitors, explained }: Props) {
  const steps = mailPath(monitors, useFailures(monitors))
  const { mayAct } = useSession()
  const [first] = monitors
  const lacksDns = steps.some(({ name, state }) => name === 'dns' && state === 'untested')
  const broken = Map.groupBy(
    steps.filter(({ failure, monitor }) => failure && !(monitor?.id === explained && failure.is_incident)),
    ({ monitor }) => monitor,
  )
  return (
    <div>
      <div class="path">
        <Lane label="Delivery" steps={steps.filter(({ name }) => isDelivery(name))} class="path-delivery" />
        <Lane
          label="Mail clients"
          steps={steps.filter(({ name }) => !isDelivery(name))}
          class="path-access"
        />
      </div>
      {[...broken].map(([monitor, its]) => (
        <Response key={monitor?.id} steps={its} />
      ))}
      {mayAct && lacksDns && monitors.every(isPassing) && first && looksLikeDomain.test(first.group) && (
        <WatchDomain domain={inUnicode(first.group)} beside={first} />
      )}
      {steps.some(({ state }) => state === 'awaited') && <OverdueNotice monitors={monitors} />}
    </div>
  )
}

function Lane({ label, steps, class: extra }: { label: string; steps: readonly ShownStep[]; class: string }) {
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
                {stepNames[name]}
              </a>
            ) : (
              <span class="path-name">{stepNames[name]}</span>
            )}{' '}
            <span class="path-state">{marks[state].word}</span>
          </li>
        ))}
      </ol>
    </div>
  )
}

function Response({ steps }: { steps: readonly ShownStep[] }) {
  const [step] = steps
  if (step?.failure === undefined) return null
  const { text, response, needs_responder } = step.failure
  const failingFrom = step.monitor && failingFromMark(step.monitor)
  return (
    <p class={`path-response tone-${marks[step.state].tone}`}>
      <strong>{stepList(steps.map(({ name }) => name))}:</strong> {text}
      {failingFrom && ` ${failingFrom.meaning}`}
      {needs_responder && step.monitor && (
        <>
          {' '}
          <a href={`${monitorHref(step.monitor.id)}/install`}>Install the responder</a> to create it.
        </>
      )}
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
  return (monitor) => {
    const { id, incident_id, verdicts } = monitor
    // A location without a result has tested only an earlier target.
    const current = new Set(verdicts.filter(({ at }) => at !== null).map(({ probe_id }) => probe_id))
    const counted = (state.results.get(id) ?? []).filter(
      ({ probe_id, outcome }) => current.has(probe_id) && outcome !== 'not_run',
    )
    const latest = new Set(new Map(counted.map((result) => [result.probe_id, result])).values())
    const incident = state.incidents.get(incident_id ?? '')
    const failed = failureToShow(
      counted.filter((result) => latest.has(result) && outcomeMark(result.outcome).tone === 'bad'),
      incident?.cause.outcome,
    )
    // The diagnosis knows more than a result, unless the tests have begun to fail in another way.
    if (
      incident?.kind === 'down' &&
      incident.diagnosis &&
      (!failed || failed.outcome === incident.cause.outcome)
    )
      return {
        ...incident.diagnosis,
        text: asSentence(incident.cause.text),
        response: null,
        is_incident: true,
      }
    if (failed === undefined) return undefined
    const position = withAnswerOfMx(monitor, failed, positionByTest(monitor, failed))
    const isUnknown = hasUnknownAddress(failed)
    const text = isUnknown ? unknownAddressText(monitor) : outcomeMark(failed.outcome, monitor.kind).meaning
    const needs_responder =
      isUnknown && monitor.kind === 'roundtrip' && !monitor.accept_echo && monitor.decision === 'pending'
    return { ...position, text, response: explanation(failed), needs_responder }
  }
}
