/** The steps of the journey that are about deliverability. */
import type { Steps, World } from './walk.ts'

async function checkNow({ ann, site }: World, outcome: string | RegExp): Promise<void> {
  // Otherwise the check would be delayed until 30 s after the previous one.
  await site.admin`update domains set asked_at = null`
  await ann.press('Check now')
  // The check is still delayed if an earlier request has started one meanwhile.
  await ann.see(outcome, 90_000)
}

export const domainSteps: Steps = {
  async 'a blocklist is switched on, but not an allow list'({ ann }) {
    await ann.press('General', 'Edit Domain checks')
    await ann.open('Other lists')
    await ann.press('Add blocklist')
    await ann.fill({ Zone: 'list.dnswl.org' })
    await ann.press('Save')
    await ann.isRefused('Zone is an allow list')
    await ann.look('settings-blocklists')
    await ann.fill({ Zone: 'BL.example.' })
    await ann.page.getByLabel('SpamCop').check()
    await ann.page.getByLabel('Mailspike', { exact: true }).check()
    await ann.page.getByLabel('SpamCop').uncheck()
    await ann.press('Save')
    await ann.see(/Blocklists: bl\.example, bl\.mailspike\.net\s/)
  },

  async 'a second SPF record escalates until it is acknowledged, and clears when it is removed'(world) {
    const { ann, site } = world
    const { zone } = site.dns
    const publish = (mx: string, ...TXT: string[]) =>
      Object.assign(zone, { 'acme.example': { MX: [mx], TXT }, [mx]: { A: ['127.0.0.1'] } })
    const spf = 'v=spf1 mx -all'
    await ann.press('Escalation policies', 'Night shift')
    await ann.open('Reminders and warnings')
    await ann.field('Escalate severe warnings').check()
    await ann.press('Save')
    await ann.see('1 contact in 2 steps')

    publish('mx.acme.example', spf)
    await ann.press('Domains', 'acme.example', 'Deliverability')
    await checkNow(world, 'No working DMARC')
    publish('mx2.acme.example', spf, 'v=spf1 include:newsletter.example -all')
    await checkNow(world, /^Problem$/)
    await ann.see('Merge the records into one.')
    await ann.look('domain')
    await ann.press('History')
    await ann.see('10 mx2.acme.example')
    await ann.press('Domains')
    await ann.page.locator('[data-label=SPF]', { hasText: 'Problem' }).waitFor()
    await ann.look('domains')

    await ann.press('Warnings')
    await ann.see('escalating')
    await ann.look('warnings')
    await ann.press('Acknowledge')
    await ann.see('acknowledged by Ann Lee')
    publish('mx2.acme.example', spf)
    await ann.press('Domains', 'acme.example', 'Deliverability')
    await checkNow(world, 'No working DMARC')
  },
}
