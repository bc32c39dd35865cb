/** The operator's checklist of what could prevent an alert, folded to one line. */
import { useRef } from 'preact/hooks'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Readiness, ReadinessItem } from '../api/resources.ts'
import { HelpLink } from '../help/help-link.tsx'
import { readinessHelpHref } from '../help/links.ts'
import { monitorHref, settingsHref } from '../links.ts'
import { CopyBlock } from '../parts/copy.tsx'
import { StateShape } from '../parts/mark.tsx'
import { TestSms } from '../parts/test-sms.tsx'
import { useLoad, useRound } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { readinessHeadline, readinessLine, readinessMark, suggestionMark } from '../text/readiness.ts'

/** Polled, so that a problem fixed elsewhere disappears without a manual reload. */
const reloadMs = 15_000

/** Null until it is loaded, and for a customer. */
export function useReadiness(): { readiness: Readiness | null; reload: () => void } {
  const { api, me } = useSession()
  const [loading, reload] = useLoad(
    () => api.get('/readiness'),
    me.customer_id === null ? '' : null,
    useRound(reloadMs),
  )
  // Keep the last list if loading fails. Another part of the page reports the lost connection.
  const known = useRef<Readiness | null>(null)
  if (loading.state === 'ready') known.current = loading.value
  return { readiness: known.current, reload }
}

export function ReadinessList({ readiness, onChange }: { readiness: Readiness; onChange: () => void }) {
  const { canSendAlerts, state } = useSession()
  const { status, items } = readiness
  const mark = readinessMark(status)
  const open = items.filter((item) => item.status !== 'ok')
  const listed = [...new Set([...open, ...items.filter((item) => item.suggestion)])]
  const passed = items.filter((item) => !listed.includes(item))
  const isDemo = status === 'ok' && !canSendAlerts
  return (
    <details class={`ready tone-${mark.tone}`} open={state.counts.monitors === 0 && status === 'failing'}>
      <summary>
        <StateShape shape={mark.shape} />
        <span>
          <strong>
            {isDemo ? 'Ready for a demo: SMS are printed in the terminal' : readinessHeadline(readiness)}
          </strong>
          <span class="ready-titles">{readinessLine(open, listed)}</span>
        </span>
      </summary>
      <ul class="ready-items">
        {listed.map((item) => (
          <OpenItem key={item.id} item={item} onChange={onChange} />
        ))}
      </ul>
      <details class="disclose">
        <summary>Passed checks ({passed.length})</summary>
        <PassedItems items={passed} />
      </details>
    </details>
  )
}

function PassedItems({ items }: { items: readonly ReadinessItem[] }) {
  return (
    <dl class="facts">
      {items.map(({ id, title, finding }) => (
        <div key={id}>
          <dt>
            <HelpLink href={readinessHelpHref(id)}>{title}</HelpLink>
          </dt>
          <dd>{finding}</dd>
        </div>
      ))}
    </dl>
  )
}

/** For each readiness item, the page where it can be fixed. */
const pages: Record<string, { href: string; text: string }> = {
  independent_probes: { href: '#/probes/new', text: 'Add a probe' },
  monitors: { href: '#/monitors/new', text: 'Add a monitor' },
  offline_probes: { href: '#/probes', text: 'Go to Probes, to replace a host' },
  public_url: { href: settingsHref('public-url'), text: 'Go to the public URL in Settings' },
  policies: { href: '#/escalation-policies', text: 'Go to escalation policies' },
  contacts: { href: '#/contacts', text: 'Go to contacts' },
  destinations: { href: '#/contacts', text: 'Go to contacts' },
  sms_gateways: { href: settingsHref('sms-gateways'), text: 'Go to the SMS gateways in Settings' },
  operator_phone: { href: settingsHref('destinations'), text: 'Go to the alerts about Mailscout' },
  heartbeat: { href: settingsHref('heartbeat'), text: 'Go to the alerts about Mailscout' },
  references: { href: settingsHref('references'), text: 'Go to the reference servers in Settings' },
  sms_per_day: { href: '#/service-levels', text: 'Go to service levels' },
}

function OpenItem({ item, onChange }: { item: ReadinessItem; onChange: () => void }) {
  const mark = item.suggestion ? suggestionMark : readinessMark(item.status)
  const page =
    item.concerns.first.some(({ id }) => id === builtInProbeId) &&
    ['outgoing_mail', 'inboxes'].includes(item.id)
      ? { href: settingsHref('mail-account'), text: 'Go to the account for test messages' }
      : pages[item.id]
  const monitors = item.concerns.first.filter(({ kind }) => kind === 'monitor')
  return (
    <li>
      <details class={`ready-item tone-${mark.tone}`}>
        <summary>
          <StateShape shape={mark.shape} />
          <span>
            <strong>{item.title}</strong>
            <span class="hidden"> ({mark.word})</span>
            <span class="ready-finding">{item.finding}</span>
          </span>
        </summary>
        <div class="ready-todo">
          {item.consequence !== null && <p>{item.consequence}</p>}
          {monitors.length > 0 && (
            <p class="ready-links">
              {monitors.map(({ id, name }) => (
                <a key={id} href={monitorHref(id)}>
                  {name}
                </a>
              ))}
            </p>
          )}
          {page && (
            <p>
              <a href={page.href}>{page.text}</a>
            </p>
          )}
          {item.testable.map((what) => (
            <div class="ready-test" key={what.name}>
              <span>{what.name}</span>
              <TestSms what={what} onChange={onChange} />
            </div>
          ))}
          <ol class="steps">
            {item.steps.map(({ text, label, code }) => (
              <li key={text}>
                {text}
                {code !== null && <CopyBlock text={code} label={label ?? ''} />}
              </li>
            ))}
          </ol>
          <p>
            <HelpLink href={readinessHelpHref(item.id)}>More about this check</HelpLink>
          </p>
        </div>
      </details>
    </li>
  )
}
