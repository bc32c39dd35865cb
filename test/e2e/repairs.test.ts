/** The form that edits a monitor, on the real API. Set SCREENSHOTS to a folder to save the pages. */
import { expect, onTestFinished, test } from 'vitest'
import { webDirectory } from '../../scripts/build-web.ts'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { Person } from '../support/browser/person.ts'
import { type Json, startTestApi } from '../support/coordinator/api.ts'

test.skipIf(chromiumPath === undefined)(
  'a password is corrected once, and a name follows its host',
  async () => {
    const browser = await launchChromium(chromiumPath ?? '')
    onTestFinished(() => browser.close())
    const api = await startTestApi({ webRoot: webDirectory })
    onTestFinished(() => api.stop())
    const acme = await api.customer('Acme')
    const target = { host: 'mail.acme.example', auth: { user: 'scout', password: 'mistyped' } }
    const add = async (kind: string) =>
      (await acme.ask('POST', '/v1/monitors', { name: `${kind} mail.acme.example`, kind, target })).body.id
    const [id] = [await add('imap'), await add('pop3')]
    const edits = async () =>
      (await acme.ask('GET', '/v1/monitors')).body.data.map((one: Json) => [one.name, one.edit_generation])
    const { port } = new URL(await api.app.listen({ host: '127.0.0.1', port: 0 }))
    const ann = await Person.at(browser, Number(port), process.env.SCREENSHOTS)
    await ann.page.goto(`/#key=${api.operatorKey}`)
    await ann.see(/^Live$/)

    await ann.page.goto(`/#/monitors/${id}/settings`)
    await ann.fill({ User: 'boss', Password: 'right' })
    await ann.page.getByRole('checkbox', { name: 'pop3 mail.acme.example', checked: false }).waitFor()
    await ann.fill({ User: 'scout' })
    await ann.page.getByRole('checkbox', { name: 'pop3 mail.acme.example', checked: true }).waitFor()
    await ann.press('Save', 'Edit monitor')
    await ann.fill({ Host: '10.0.0.25', Password: 'another' })
    await ann.see('10.0.0.25 is private')
    await ann.page.getByRole('checkbox', { name: 'pop3 mail.acme.example', checked: false }).waitFor()
    await ann.press('Save')
    await ann.see('Waiting for the first test')
    await ann.see('10.0.0.25 is private')
    expect(await edits()).toEqual([
      ['pop3 mail.acme.example', 2],
      ['imap 10.0.0.25', 3],
    ])
    expect(ann.faults).toEqual([])
    await ann.page.close()
  },
)
