/** The README's path on a booted host: a service with HTTPS, whose reboot is silent and whose death is not. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, type TestContext, test } from 'node:test'
import { chromiumPath, noChromium } from '../../../support/browser/chromium.ts'
import { noNtfy, ntfyPath } from '../../../support/servers/ntfy.ts'
import { useLab } from '../lab/current.ts'
import { hostName, password, startEmptyHost, topicUrl } from '../lab/empty-host.ts'
import { labNetwork } from '../lab/regions/world.ts'
import { until } from '../lab/until.ts'

const lab = useLab()
const skip = chromiumPath === undefined ? noChromium : ntfyPath === undefined && noNtfy
const patiently = { withinMs: 600_000, everyMs: 2000 }
const silence = /has been silent/
const curl = 'curl -sS --cacert /root/authority.pem'
const serial = `openssl s_client -connect ${hostName}:443 </dev/null 2>/dev/null | openssl x509 -noout -serial`
const mainPid = 'systemctl show -P MainPID mailscout'

describe('an empty host', { skip }, () => {
  let world: Awaited<ReturnType<typeof startEmptyHost>>
  before(async () => {
    world = await startEmptyHost(lab, { chromium: chromiumPath ?? '', ntfy: ntfyPath ?? '' })
  })
  after(() => world?.stop())

  let hasFailed = false
  const step = (name: string, work: (context: TestContext) => Promise<void>) =>
    test(name, async (context) => {
      assert.ok(!hasFailed, 'an earlier step has failed')
      await work(context).catch(async (error: unknown) => {
        hasFailed = true
        await world.anna.page.screenshot({ path: join(lab.directory, 'failure.png'), fullPage: true })
        throw new Error(`${name}; pushed: ${JSON.stringify(await world.pushes())}`, { cause: error })
      })
    })
  const matching = async (pattern: RegExp, scheduled = false) =>
    (await world.pushes({ scheduled })).filter(({ title, message }) => pattern.test(`${title}\n${message}`))
  async function pushed(pattern: RegExp, scheduled = false) {
    await until(
      `a push like ${pattern}`,
      async () => (await matching(pattern, scheduled)).length > 0,
      patiently,
    )
    return (await matching(pattern, scheduled))[0] ?? assert.fail()
  }

  step('three commands give a service, and a sign-in link with HTTPS', async (context) => {
    const { machine, asAnna, anna } = world
    machine.run(asAnna('npm run deb'))
    machine.apt('install /home/anna/mailscout/dist/mailscout_*.deb')
    const said = machine.run(asAnna(`sudo mailscout setup ${hostName}`))
    context.diagnostic(said)
    await anna.page.goto(new RegExp(`https://${hostName}/#link=\\w+`).exec(said)?.[0] ?? assert.fail(said))
    await anna.press('Sign in')
    const answer = (url: string) =>
      machine.run(`${curl} -o /dev/null -w '%{http_code} %{redirect_url}' ${url}`)
    assert.equal(answer(`https://${hostName}/readyz`), '200')
    assert.equal(answer(`https://${hostName}/metrics`), '404')
    assert.match(answer(`http://${hostName}/manual/`), new RegExp(`^30[178] https://${hostName}/manual/$`))
    const capabilities = machine.run(`grep CapEff /proc/$(${mainPid})/status`)
    assert.match(capabilities, /\s0+400$/)
  })

  step('the wizard ends with a forward that passes', async () => {
    const { anna, hosted } = world
    // The lab has only private addresses.
    await anna.fill({ 'Private networks to monitor (optional)': labNetwork })
    await anna.look('first-run')
    await anna.press('Continue')
    await anna.fill({ 'Domain or address': 'hosted.test' })
    await anna.press('Find services')
    await anna.see('port 25 seems to be blocked', 60_000)
    await anna.press('Next')
    await anna.choose('Mail system', 'cPanel')
    await anna.press('Next', 'Next')
    await anna.fill({ 'E-mail address': 'probe@outside.test' })
    await anna.press('Next')
    await anna.fill({ Password: password })
    await anna.press('Test and save')
    await anna.see('messages a day', 60_000)
    await anna.press('Next')
    await anna.fill({ 'Topic URL': topicUrl })
    await anna.press('Create monitors')
    await anna.isRefused('Allow 10.77.')
    await anna.page.getByRole('button', { name: /^Allow/ }).press('Enter')
    await anna.see('In cPanel, open Email > Forwarders', 60_000)
    hosted.addUser('scout', await anna.copy('address'))
    await anna.press('Copy address')
    await anna.see('All first tests passed', 180_000)
  })

  step('a drill is acknowledged over HTTPS, and readiness knows that a death would be reported', async () => {
    const { anna } = world
    await anna.press('Forward hosted.test')
    await anna.tab('Alerts')
    await anna.press('Run a drill', 'Start the drill')
    const { click = '' } = await pushed(/^TEST/)
    assert.ok(click.startsWith(`https://${hostName}/`), click)
    const phone = await world.newPhone()
    await phone.page.goto(click)
    await phone.press('Acknowledge')
    await anna.see(/acknowledged (by|after)/i)
    await anna.look('drill')
    await pushed(silence, true)
    await anna.press('Overview')
    await anna.see(/^Ready/, 90_000)
    await anna.look('overview')
    assert.deepEqual(anna.faults.splice(0), [])
  })

  step('after a reboot it still alerts, and renews its certificate without a restart', async () => {
    const { machine, hosted } = world
    await machine.reboot()
    await machine.until(`${curl} -f https://${hostName}/readyz`)
    const [pid, first] = [machine.run(mainPid), machine.run(serial)]
    await hosted.dovecot.stop()
    await pushed(/^DOWN/)
    await hosted.dovecot.start()
    await until('another certificate', async () => machine.run(serial) !== first, patiently)
    machine.run(`${curl} -f https://${hostName}/readyz`)
    assert.equal(machine.run(mainPid), pid)
    await pushed(/^UP/)
    assert.deepEqual([...(await matching(silence)), ...(await matching(/^MAILSCOUT/))], [])
  })

  step('switched off, it is reported, and its next start says how long it was away', async (context) => {
    const offMs = performance.now()
    await world.machine.crash(async () => {
      const { title, message } = await pushed(silence)
      context.diagnostic(`after ${Math.round((performance.now() - offMs) / 1000)} s: ${title}: ${message}`)
      await until('a gap worth mentioning', async () => performance.now() - offMs > 330_000, patiently)
    })
    const { title, message } = await pushed(/^MAILSCOUT WAS DOWN/)
    context.diagnostic(`${title}: ${message}`)
    assert.match(message, /\b[56] min/)
  })

  step('removing the package cancels the next report', async () => {
    const count = async (scheduled: boolean) => (await matching(silence, scheduled)).length
    await until('a new scheduled message', async () => (await count(true)) === 2, patiently)
    world.machine.apt('remove mailscout')
    assert.deepEqual([await count(false), await count(true)], [1, 1])
    assert.equal((await matching(/^MAILSCOUT WAS DOWN/)).length, 1)
  })
})
