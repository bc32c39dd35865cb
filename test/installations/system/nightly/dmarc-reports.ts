/** DMARC aggregate reports that Rspamd writes about real mail from two senders. It runs only when named. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import type {
  ReportDomain,
  ReportRecords,
} from '../../../../coordinator/features/aggregate-reports/contract/domains.ts'
import type { ReportMailboxStatus } from '../../../../coordinator/features/aggregate-reports/contract/mailbox.ts'
import type { ReportSummary } from '../../../../coordinator/features/aggregate-reports/contract/summary.ts'
import { useLab, useMailscout } from '../lab/current.ts'
import { startReporting } from '../lab/dmarc/reporting.ts'

const lab = useLab()
const mailboxPath = '/v1/settings/report-mailbox'

test('a service whose DKIM breaks is named in a warning, which clears once it is mended', async (t) => {
  const { customer, service, mailbox, askForReports, reportDay } = await startReporting(lab)
  const mailscout = await useMailscout()
  const { api } = mailscout
  const watched = await mailscout.watch('scout', { on: customer })
  t.after(() => mailscout.unwatch(watched))
  const { escalation_policy_id } = await api.get<{ escalation_policy_id: string }>(
    `/v1/monitors/${watched.id}`,
  )
  await api.patch(`/v1/escalation-policies/${escalation_policy_id}`, { warnings: 'all_channels' })
  // With two customers, only the address says whose a report is.
  await api.post('/v1/customers', { name: 'Another customer', service_level: 'standard' })

  const { address, user, password, host, authorityFile } = mailbox
  const ca = readFileSync(authorityFile, 'utf8')
  const saved = await api.call(mailboxPath, {
    method: 'PUT',
    body: { address, user, password, imap: { host }, ca },
  })
  assert.equal(saved.status, 200, saved.text)
  const [domain] = await api.list<{ id: string }>(`/v1/domains?monitor_id=${watched.id}`)
  const records = () => api.get<ReportRecords>(`/v1/domains/${domain?.id}/report-records`)
  await askForReports((await records()).address ?? '')
  assert.deepEqual(
    (await records()).records.map(({ purpose, status }) => `${purpose} ${status}`),
    ['dmarc ok', 'consent ok', 'tls missing'],
  )

  const summaryAfter = async (reports: number): Promise<ReportSummary> => {
    await api.post(`${mailboxPath}/read`, {})
    const { id } = await watched.until(`${reports} reports`, 60_000, async () => {
      const { reading } = await api.get<ReportMailboxStatus>(mailboxPath)
      const [found] = await api.list<ReportDomain>(`/v1/report-domains?domain_id=${domain?.id}`)
      return reading?.reports === reports && found?.reviewed && found
    })
    return await api.get<ReportSummary>(`/v1/report-domains/${id}/summary`)
  }
  const warnings = async () =>
    (
      await api.list<{ kind: string; text: string }>(`/v1/findings?monitor_id=${watched.id}&state=open`)
    ).filter(({ kind }) => kind === 'sender_failing')

  for (const daysAgo of [5, 4, 3]) await reportDay(daysAgo)
  const healthy = await summaryAfter(3)
  assert.deepEqual(
    healthy.senders.map(({ group, name, messages, failed }) => [group, name, messages, failed]).sort(),
    [
      ['own', 'invoicer.test', 60, 0],
      ['own', 'mail.acme.test', 60, 0],
    ],
  )
  assert.deepEqual(await warnings(), [])

  service.breakDkim()
  await reportDay(2)
  assert.equal((await summaryAfter(4)).groups.own.failed, 20)
  const [warning, second] = await watched.until('the warning', 30_000, async () => {
    const open = await warnings()
    return open.length > 0 && open
  })
  t.diagnostic(warning?.text ?? '')
  assert.match(warning?.text ?? '', /^Mail from invoicer\.test used to pass.*DKIM signatures are invalid/)
  assert.equal(second, undefined)
  const sms = await watched.until('its SMS', 30_000, () =>
    watched.sms().find(({ text }) => /invoicer\.test/.test(text)),
  )
  t.diagnostic(sms.text)

  service.mendDkim()
  await reportDay(1)
  await summaryAfter(5)
  await watched.until('the warning to clear', 30_000, async () => (await warnings()).length === 0)
})
