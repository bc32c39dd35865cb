import type { Person } from './person.ts'

const laptopHeightPx = 800

/** Waits for a screen of the wizard, and checks it as it first appears. */
export async function seeQuestion(person: Person, title: string | RegExp, name: string): Promise<void> {
  const { page, faults } = person
  await page.getByRole('heading', { name: title }).waitFor({ timeout: 90_000 })
  await person.look(name)
  await page.setViewportSize({ width: 1280, height: laptopHeightPx })
  const heightPx = await page.evaluate<number>('document.documentElement.scrollHeight')
  const count = (selector: string) => page.locator(`main ${selector}`).filter({ visible: true }).count()
  if (heightPx > laptopHeightPx) faults.push(`${name}: ${heightPx} px high`)
  if ((await count('.button-primary')) !== 1) faults.push(`${name}: not one primary button`)
  if ((await count(':is([role=alert], .field-error)')) > 0) faults.push(`${name}: shows an error`)
}
