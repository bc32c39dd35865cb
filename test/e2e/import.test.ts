/** Importing a workbook whose columns need mapping. Set SCREENSHOTS to a folder to save the pages. */
import { chmodSync, utimesSync, writeFileSync } from 'node:fs'
import { writeXlsx } from 'hucre/xlsx'
import { expect, onTestFinished, test } from 'vitest'
import { chromiumPath, launchChromium } from '../support/browser/chromium.ts'
import { checkPage } from '../support/browser/page-checks.ts'
import { startServe } from '../support/coordinator/served.ts'
import { withPreparedDatabase } from '../support/database/prepared.ts'
import { temporaryDirectory } from '../support/probe/probe-parts.ts'

const acme = ['Acme', 'acme.example', 'mx.hosting.example', 'ann@else.example', '+49 151 12345678']
const rows = [
  ['Stand: Januar'],
  ['Debitor', 'Domäne', 'Server', 'E-Mail', 'Handy'],
  acme,
  ['Bolt', 'bolt.example', 'mx.hosting.example', '', 4915112345679],
  acme,
]

test.skipIf(chromiumPath === undefined)('a workbook is mapped, previewed and imported', async () => {
  const folder = temporaryDirectory()
  onTestFinished(() => folder.remove())
  // As root, the database runs as another user.
  chmodSync(folder.path, 0o755)
  const served = await startServe({
    DATA_DIR: withPreparedDatabase(`${folder.path}/data`),
    MAILSCOUT_DNS: '127.0.0.1:1',
    MAILSCOUT_BACKUP_KEEP: '0',
  })
  onTestFinished(async () => void (await served.stop()))
  await served.signIn()
  // Answers the first-run screen.
  await served.ask('PATCH', '/v1/settings', { monitored_networks: [] })
  const browser = await launchChromium(chromiumPath ?? '')
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const see = (text: string) => page.getByText(text).first().waitFor()
  const { SCREENSHOTS } = process.env
  const look = async (name: string) =>
    expect(await checkPage(page, SCREENSHOTS && `${SCREENSHOTS}/${name}`)).toEqual([])
  await page.goto(`${served.url}/${/#link=\S+/.exec(await served.command('sign-in'))}`)
  await page.getByRole('button', { name: 'Sign in' }).click()
  await page.getByRole('navigation').first().waitFor()
  await page.goto(`${served.url}/#/import`)

  const path = `${folder.path}/list.csv`
  writeFileSync(path, 'Customer,Domain\nAcme,acme.example')
  await page.getByLabel('Excel or CSV file').setInputFiles(path)
  await page.getByLabel('Domain', { exact: true }).waitFor()
  writeFileSync(path, 'Customer,Domain\nBolt,bolt.example\n')
  utimesSync(path, 1, 1)
  await page.getByRole('button', { name: 'Preview' }).click()
  await see('Choose it again')
  // A browser reports no change when the file that it holds is chosen again.
  expect(await page.getByLabel('Excel or CSV file').inputValue()).toBe('')

  const buffer = Buffer.from(
    await writeXlsx({
      sheets: [
        { name: 'Info', rows: [['Intern']] },
        { name: 'Liste', rows },
      ],
    }),
  )
  await page
    .getByLabel('Excel or CSV file')
    .setInputFiles({ name: 'kunden.xlsx', mimeType: 'application/zip', buffer })
  await see('No heading in row 2 names the customer')
  await look('import-columns')
  await page.getByLabel('Debitor').selectOption('Customer')
  await page.getByLabel('Delivery test for each domain').selectOption('recommended')
  await page.getByRole('button', { name: 'Preview' }).click()
  await see('Ready to create 2 customers and 6 monitors')
  await see('No probe can send test messages, so 2 monitors cannot be tested.')
  for (const text of ['Duplicate of row 3', 'SMS +4915112345678', 'gets no alerts']) await see(text)
  await look('import-preview')
  await page.getByRole('button', { name: 'Import 3 rows' }).click()
  await see('Created 2 customers and 6 monitors')
  expect(await page.getByRole('link', { name: 'Add a test' }).first().getAttribute('href')).toMatch(
    /customer=/,
  )
  await page.getByRole('link', { name: 'Show monitors' }).click()
  await page.getByRole('link', { name: 'bolt.example', exact: true }).waitFor()
  await look('import-overview')
  await page.getByRole('link', { name: 'Forward bolt.example' }).click()
  await look('import-forward')
})
