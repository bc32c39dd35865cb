/** An installation whose list of registries is a stand-in's. The check is still off. */
import { onTestFinished } from 'vitest'
import { registryQueue } from '../../../coordinator/features/registrations/flow/queue.ts'
import { scheduleLookUps } from '../../../coordinator/features/registrations/flow/schedule.ts'
import type { TestApi } from '../coordinator/api.ts'
import { contextOf, reviewWarningsNext, stepsOf } from '../coordinator/queues.ts'
import { startRdapServer } from '../servers/rdap-server.ts'

export async function rdapServerOfTest(...options: Parameters<typeof startRdapServer>) {
  const server = await startRdapServer(...options)
  onTestFinished(server.stop)
  return server
}

export async function registryScene(api: TestApi) {
  const registry = await rdapServerOfTest()
  const context = { ...contextOf(api.database), settings: api.context.settings }
  const set = async (settings: object) => {
    const { status, body } = await api.operator('PATCH', '/v1/settings', settings)
    if (status !== 200) throw new Error(JSON.stringify(body))
  }
  await set({
    rdap_enabled: false,
    rdap_bootstrap_url: registry.bootstrapUrl,
    destination_networks: ['127.0.0.1'],
  })
  const schedule = () => scheduleLookUps(context)
  await schedule()
  /** Each call acts as another coordinator. */
  const ask = () => stepsOf(context, registryQueue(context))()
  const skipGaps = () =>
    api.admin`update rdap_servers set free_at = now() where free_at < now() + interval '3 s'`
  async function work() {
    await schedule()
    do await skipGaps()
    while (await ask())
    await reviewWarningsNext(context)
  }
  async function lookAgain() {
    await api.admin`update registrations set due_at = now()`
    await work()
  }
  return { registry, set, schedule, ask, skipGaps, work, lookAgain }
}
