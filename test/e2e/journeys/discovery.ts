/** Steps of the journey: monitors from a domain, and a location that is added later. */
import assert from 'node:assert/strict'
import { createSecureContext } from 'node:tls'
import { systemRuntime } from '../../../common/runtime.ts'
import { freePort } from '../../../demo/free-port.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { addProbe } from '../../support/samples/records.ts'
import { scriptServer } from '../../support/servers/smtp-script-server.ts'
import type { Steps } from './walk.ts'

const domain = 'xn--bcher-kva.example'
const host = `mail.${domain}`

export const discoverySteps: Steps = {
  async 'an address leads to monitors, which later get a quorum of two'({ ann, site }) {
    const tls = createSecureContext(selfSigned(host, systemRuntime))
    await using server = await scriptServer([
      { tls },
      { say: '220 ready' },
      { expect: /^EHLO/, say: '250 hello' },
    ])
    Object.assign(site.dns.zone, {
      [domain]: { MX: [`gone.${domain}`] },
      [host]: { A: ['127.0.0.1'] },
      [`_submissions._tcp.${domain}`]: { SRV: [[host, server.port]] },
      [`_imaps._tcp.${domain}`]: { SRV: [[host, await freePort()]] },
      [`_pop3s._tcp.${domain}`]: { SRV: [[host, await freePort()]] },
    })
    await ann.press('Overview', 'Add monitor')
    await ann.fill({ 'Domain or address': 'bücher' })
    await ann.press('Find services')
    await ann.isRefused('Domain or address must be a domain or a mail address')
    await ann.fill({ 'Domain or address': 'anna@Bücher.example' })
    await ann.press('Find services')
    await ann.field('Mail servers of bücher.example').press('Space')
    await ann.open('Other servers')
    await ann.field('Submission mail.bücher.example').press('Space')
    await ann.open('Also test a login')
    await ann.see(`mail.bücher.example (${host}), port ${server.port}, certificate not verified`)
    await ann.look('discovery')
    await ann.press('Next', 'Next')
    await ann.field('No delivery test').press('Space')
    await ann.press('Next', 'Create monitors')
    await ann.see('All first tests passed')
    await ann.look('discovery-created')
    assert.ok(!server.received.some((line) => line.startsWith('AUTH')))

    await ann.press('Submission mail.bücher.example', 'Edit monitor')
    await ann.open('Tested from 3 locations')
    await ann.fill({ Locations: '1' })
    await ann.press('Save', 'Save anyway')
    await ann.see('Uptime, 30 d')
    await ann.press('Edit monitor', 'Delete', 'Delete now')
    await ann.see('Acme mail is up')
  },

  async 'a limit of the provider is shown before saving, with the interval that fits'({ ann, site }) {
    const tenant = 'contoso.onmicrosoft.com'
    // Microsoft's servers have no address here, so nothing connects to them.
    site.dns.zone[tenant] = { MX: ['contoso.mail.protection.outlook.com'] }
    await ann.press('Overview', 'Add monitor')
    await ann.fill({ 'Domain or address': `anna@${tenant}` })
    await ann.press('Find services')
    await ann.open('Also test a login')
    await ann.see('IMAP and POP3 logins need OAuth')
    await ann.press('Next')
    await ann.field('Responder').press('Space')
    await ann.press('Next')
    await ann.see('100 outside recipients a day')
    await ann.look('discovery-quota')
    await ann.see('86 messages a day')

    await ann.press('Overview', 'Acme mail', 'Edit monitor')
    await ann.fill({ 'Test address': `scout@${tenant}` })
    await ann.see('100 outside recipients a day')
    await ann.look('monitor-quota')
  },

  async 'a later location lists the responder that must learn its domain'({ ann, site }) {
    const { id } = await addProbe(site.admin, 'sa', 'sa-1')
    await site.admin`update probes set health = (select health from probes where name = 'eu-1') where id = ${id}`
    await ann.press('Probes')
    await ann.see('needs sa.probe.example')
    assert.match(await ann.copy('responder setting'), /^"return_domains": \[.*"sa.probe.example"/)
    await ann.look('probes-rollout')
    await ann.press('sa-1')
    await ann.tab('Test messages')
    await ann.see('There is no MX record.')
    await ann.press('Retire', 'Retire now')
    await ann.see('Add probe')
  },
}
