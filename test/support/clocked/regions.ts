/** One monitor that three regions have been testing, of which two must agree. */
import type { Json } from '../coordinator/api.ts'
import type { Host } from './host.ts'
import { Story } from './story.ts'

export async function beginWithRegions(
  host: Host,
  settings: object = {},
  regions = ['Frankfurt', 'Oregon', 'Sydney'],
) {
  const story = await Story.begin(host, regions)
  const timing = { mode: 'seed', period_s: 180, retest_wait_s: 120, vantages: regions.length }
  const { monitors, customer } = await story.onboard('Acme', [
    { name: 'Mail', target: { host: 'mail.example' }, ...timing, ...settings },
  ])
  await story.pass(3, 3)
  const path = `monitors/${monitors[0].id}`
  const monitor = (): Promise<Json> => story.ask('GET', path)
  return {
    story,
    path,
    customer,
    monitor,
    server: story.serverOf('mail.example'),
    async passUntil(decision: string): Promise<void> {
      while ((await monitor()).decision !== decision) {
        if (story.minute > 120) throw new Error(`the monitor never became ${decision}`)
        await story.step(1)
      }
    },
  }
}
