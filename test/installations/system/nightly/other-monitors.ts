/** A smart host drops its mail. Mailscout alerts, and so do Nagios, Icinga 2 and Zabbix. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import { addMailProvider } from '../lab/mail-provider.ts'
import { startIcinga, startNagios, startZabbix } from '../lab/other-monitors.ts'
import { installPackage } from '../lab/package.ts'
import { mustRunInside } from '../lab/processes.ts'
import { until } from '../lab/until.ts'

const withinMs = 180_000

test('an outage of outgoing mail, its end and a stopped coordinator reach the other monitors', async (context) => {
  const lab = useLab()
  const folder = join(lab.directory, 'package')
  const [smartHost] = await Promise.all([
    addMailProvider(lab, 'smart', { apikey: 'secret' }),
    installPackage(folder),
  ])
  const mailscout = await useMailscout()
  const { api, coordinator, parts } = mailscout
  const target = {
    address: 'invoices@acme.example',
    host: smartHost.hostname,
    auth: { user: 'apikey', password: 'secret' },
  }
  const timing = { period_s: 20, timeout_s: 18, slow_s: 17 }
  const watched = await mailscout.watchService('invoices', smartHost, { kind: 'outgoing', target, ...timing })
  await watched.awaitUp()
  const { key } = await api.post<{ key: string }>('/v1/api-keys', {
    scope: 'read',
    customer_id: parts.customerId,
  })
  const access = { program: join(folder, 'prefix/bin/mailscout'), url: 'http://127.0.0.1:8080', key }
  const plugins = [startNagios(lab, access), startIcinga(lab, access)]
  const zabbix = await startZabbix(lab, access)
  const ofHost = { host: 'Mailscout', monitored: true }

  async function allSay(line: RegExp, problems: string[]): Promise<void> {
    const said = async () => {
      const firing = await zabbix<{ description: string }[]>('trigger.get', {
        ...ofHost,
        filter: { value: 1 },
      })
      return [...plugins.map((last) => last()), firing.map(({ description }) => description).join()]
    }
    const agrees = ([nagios = '', icinga = '', firing]: string[]) =>
      line.test(nagios) && line.test(icinga) && firing === problems.join()
    await until(String(line), async () => agrees(await said()), { withinMs, everyMs: 2000 }).catch(
      async (error) => {
        throw new Error((await said()).join('\n'), { cause: error })
      },
    )
    context.diagnostic((await said()).join('\n'))
  }
  const sendBy = async (transport: string) => {
    await mustRunInside(smartHost.host, ['postconf', `default_transport=${transport}`])
    await mustRunInside(smartHost.host, ['postfix', 'reload'])
  }

  await until(
    'a discovered test time in Zabbix',
    async () => {
      const [item] = await zabbix<{ lastvalue: string }[]>('item.get', {
        ...ofHost,
        search: { key_: 'mailscout.time' },
      })
      return Number(item?.lastvalue) > 0
    },
    { withinMs, everyMs: 2000 },
  )
  await allSay(/^OK OK - acme.example: 1 of 1 monitor OK.*\| ok=1/, [])

  await sendBy('discard')
  const [alert] = await watched.awaitSms(1, withinMs)
  context.diagnostic(alert?.text ?? '')
  assert.match(alert?.text ?? '', /^DOWN .*outgoing mail accepted, not received in 18 s/)
  const [incident] = await api.all<{ diagnosis: { direction: string; step: string } }>('/v1/incidents')
  assert.deepEqual([incident?.diagnosis.direction, incident?.diagnosis.step], ['outgoing', 'submission'])
  await allSay(/^CRITICAL CRITICAL - .*down: outgoing: mail accepted/, ['Lab, invoices: down'])

  await sendBy('smtp')
  await allSay(/^OK OK/, [])
  const [domain] = await api.all<{ name: string; summary: { check: string }[] }>('/v1/domains')
  context.diagnostic(JSON.stringify(domain?.summary))
  assert.ok(
    domain?.summary.some(({ check }) => check === 'message_dkim'),
    'the message was not checked',
  )

  await coordinator.stop()
  await allSay(/^UNKNOWN UNKNOWN - no response from/, ['Mailscout does not answer'])
})
