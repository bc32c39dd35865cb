/** One mail server as its reporter sees it. */

import type { Reporter } from '../../contract/reporters/reporters.ts'
import { isCurrent } from '../../core/reporters/evidence.ts'
import { apiUrl } from '../api/routes.ts'
import { ConfirmDeletion } from '../parts/confirm-deletion.tsx'
import { LoadingPage } from '../parts/loading-page.tsx'
import { Page } from '../parts/page.tsx'
import { Empty } from '../parts/panel.tsx'
import { Age } from '../parts/time.tsx'
import { useLoad, useNow, useRound } from '../state/hooks.ts'
import { useCustomers } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { timeOf } from '../text/time.ts'
import { OpenWarnings } from '../views/open-warnings.tsx'
import { Providers } from './providers.tsx'
import { QueuePanel } from './queue-chart.tsx'
import { Deferrals, Figures, FindAccounts, Problems } from './server-state.tsx'
import './reporters.css'

/** A report has no event, so it is polled. */
const pollMs = 15_000
const systemNames = { postfix: 'Postfix', exim: 'Exim' }

export function ReporterPage({ id }: { id: string }) {
  const { api, hasOneCustomer, reload: reloadAll } = useSession()
  const customers = useCustomers()
  const path = apiUrl('/reporters/:id', { id })
  const [loading, reload] = useLoad(() => api.get(path), path, useRound(pollMs))
  if (loading.state !== 'ready') return <LoadingPage what="the reporter" loading={loading} onRetry={reload} />
  const reporter = loading.value
  const { name, state, customer_id, reported_at } = reporter
  const owner = customers.length > 1 && customers.find((customer) => customer.id === customer_id)?.name
  const revoke = async () => {
    await api.send('DELETE', path)
    location.replace('#/reporters')
    reloadAll()
  }
  return (
    <Page
      title={name}
      about={
        <>
          {customer_id === null ? !hasOneCustomer && 'The operator · ' : owner && `${owner} · `}
          {state && `${systemNames[state.system]} on ${state.host} · `}
          <LastReport reporter={reporter} />
        </>
      }
      tools={
        <ConfirmDeletion
          button="Revoke"
          title={`Revoke ${name}?`}
          preview={apiUrl('/reporters/:id/deletion', { id })}
          act={revoke}
        >
          <p>Its token stops working, and its history is deleted. The responder keeps replying.</p>
        </ConfirmDeletion>
      }
    >
      {state === null ? (
        <Empty title="Waiting for the first report.">
          <p>
            It arrives within a minute of the installation. If the command is lost, revoke this reporter and
            add another.
          </p>
        </Empty>
      ) : (
        <>
          <OpenWarnings of={{ reporter_id: id }} />
          <FindAccounts state={state} />
          <Problems state={state} reportedMs={timeOf(reported_at)} />
          <QueuePanel id={id} reportedAt={reported_at}>
            <Figures state={state} />
          </QueuePanel>
          <Deferrals queue={state.queue} />
          <Providers state={state} reportedMs={timeOf(reported_at)} />
        </>
      )}
    </Page>
  )
}

export function LastReport({ reporter: { reported_at } }: { reporter: Reporter }) {
  const now = useNow()
  if (reported_at === null) return 'No report yet'
  return (
    <span class={isCurrent(timeOf(reported_at), now) ? '' : 'tone-warn strong'}>
      Last report <Age time={reported_at} />
    </span>
  )
}
