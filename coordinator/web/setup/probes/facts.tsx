import type { Probe } from '../../api/resources.ts'
import { Age } from '../../parts/time.tsx'
import {
  abilityText,
  clockText,
  healthText,
  impairmentsText,
  probeVolumeText,
} from '../../text/probe-health.ts'

function healthOf(probe: Probe) {
  const text = impairmentsText(probe)
  if (text !== '') return { tone: 'bad', text }
  return probe.fails_widely
    ? {
        tone: 'bad',
        text: 'fails for many domains that are up from other locations, so its failures do not count',
      }
    : healthText(probe)
}

/** Only what is wrong, for the list of probes. */
export function ProbeProblems({ probe }: { probe: Probe }) {
  const clock = clockText(probe)
  const facts = [
    healthOf(probe),
    { ...clock, text: `clock ${clock.text}` },
    ...probe.warnings.map(({ text }) => ({ tone: 'warn', text })),
  ]
  return facts
    .filter(({ tone }) => tone === 'warn' || tone === 'bad')
    .map(({ tone, text }) => (
      <span key={text} class={`notice-line strong tone-${tone}`}>
        {text}
      </span>
    ))
}

export function ProbeFacts({ probe, failsCheck = false }: { probe: Probe; failsCheck?: boolean }) {
  const reported = healthOf(probe)
  const health = failsCheck && reported.tone === 'good' ? { tone: 'bad', text: 'a check fails' } : reported
  const clock = clockText(probe)
  const abilities = abilityText(probe)
  const volume = probeVolumeText(probe)
  return (
    <dl class="probe-facts">
      {probe.abilities !== null && (
        <div class="field-wide">
          <dt>Runs</dt>
          <dd class={abilities.tone === 'good' ? '' : `tone-${abilities.tone} strong`}>{abilities.text}</dd>
        </div>
      )}
      {volume !== '' && (
        <div class="field-wide">
          <dt>Messages a day</dt>
          <dd>{volume}</dd>
          {probe.warnings.map(({ text }) => (
            <dd key={text} class="tone-warn strong">
              {text}
            </dd>
          ))}
        </div>
      )}
      {probe.addresses.length > 0 && (
        <div class="field-wide">
          <dt>IP addresses</dt>
          <dd>{probe.addresses.join(', ')}</dd>
        </div>
      )}
      <div>
        <dt>Last seen</dt>
        <dd>
          <Age time={probe.last_seen_at} />
        </dd>
      </div>
      <div>
        <dt>Health</dt>
        <dd class={health.tone === 'good' || health.tone === 'idle' ? '' : `tone-${health.tone} strong`}>
          {health.text}
        </dd>
      </div>
      <div>
        <dt>Clock</dt>
        <dd class={clock.tone === 'good' || clock.tone === 'idle' ? 'num' : `num tone-${clock.tone} strong`}>
          {clock.text}
        </dd>
      </div>
    </dl>
  )
}
