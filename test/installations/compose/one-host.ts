/** The single container, as docs/start/install.md runs it. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { createApi } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { checkOutRelease } from '../../support/released.ts'
import { root as rootKey } from '../../support/responder/mails.ts'
import { folder, key, prefix, root, sh, soon } from './docker.ts'

type List = { data: { id: string; state?: string }[] }

const name = `${prefix}-serve`
const server = `${prefix}-server`
const image = 'mailscout-serve'
const oldImage = 'mailscout-serve:0.3'
const port = await freePort()
const api = createApi(`http://127.0.0.1:${port}`, key)

before(async () => {
  await sh(`docker build -q --target serve -t ${image} .`, root)
  await sh(`docker build -q --target serve -t ${oldImage} .`, checkOutRelease('0.3', join(folder, 'old')))
  const config = { root_keys: [rootKey.x], return_domains: ['probe.example'], state_dir: '/data' }
  await sh(`echo '${JSON.stringify(config)}' >responder.json; docker network create ${prefix}
    docker run -d --name ${server} --no-healthcheck --network ${prefix} \
      -v ${folder}/responder.json:/etc/mailscout/responder.json:ro ${image} sleep infinity`)
})
after(() => sh(`docker rm -fv ${server}; docker network rm ${prefix}; rm -r ${folder}`))

const startServer = () => sh(`docker exec -d ${server} mailscout responder sink --listen 0.0.0.0:2525`)
/** The container comes back without the server, and so refuses connections. */
const stopServer = () => sh(`docker restart -t 0 ${server}`)

async function run(from: string, options = ''): Promise<void> {
  await sh(`docker run -d --name ${name} ${options} --stop-timeout 25 -p 127.0.0.1:${port}:8080 -v ${name}:/data \
    --network ${prefix} --dns 127.0.0.1 -e MAILSCOUT_NTP=off -e MAILSCOUT_OPERATOR_KEY=${key} \
    -e MAILSCOUT_TRIAL=on -e MAILSCOUT_ALLOW_TARGETS=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16 ${from}`)
  await soon('the probe', async () => (await api.get<List>('/v1/probes')).data[0]?.state === 'connected')
}

async function addMonitor(): Promise<string> {
  const customer_id = (await api.get<List>('/v1/customers')).data[0]?.id
  const add = async (what: string, fields: object) =>
    (await api.post<{ id: string }>(`/v1/${what}`, { customer_id, name: 'Sink', ...fields })).id
  const contact = await add('contacts', { methods: [{ kind: 'sms', address: '+61491570156' }] })
  const steps = [{ after_s: 0, contact_ids: [contact] }]
  const escalation_policy_id = await add('escalation-policies', { steps, repeat: 0 })
  const host = await sh(
    `docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${server}`,
  )
  return await add('monitors', { kind: 'smtp', target: { host, port: 2525 }, escalation_policy_id })
}

/** Without a gateway, an SMS is printed. */
const alerts = async (): Promise<string[]> =>
  (await sh(`docker logs ${name} 2>&1`)).match(/\b(DOWN|UP)(?= .*Sink)/g) ?? []

for (const [title, first, change, expected] of [
  ['a restart', image, () => sh(`docker restart ${name}`), ['DOWN', 'UP']],
  [
    'an upgrade from 0.3',
    oldImage,
    () => sh(`docker stop ${name}; docker rm ${name}`).then(() => run(image)),
    ['UP'],
  ],
] as const)
  test(`a monitor alerts, and its history and open incident survive ${title}`, async (context) => {
    context.after(() => sh(`docker rm -f ${name}; docker volume rm ${name}`).then(stopServer))
    await startServer()
    await run(first)
    const monitor = `/v1/monitors/${await addMonitor()}`
    const results = async () => (await api.get<List>(`${monitor}/results`)).data.map(({ id }) => id)
    await soon('up', async () => (await api.get<{ decision: string }>(monitor)).decision === 'up')
    await stopServer()
    await soon('the alert', async () => (await alerts()).includes('DOWN'))
    const history = await results()

    await change()
    await startServer()
    await soon('the recovery', async () => (await alerts()).includes('UP'))
    assert.deepEqual(await alerts(), expected)
    assert.deepEqual((await results()).slice(-history.length), history)
    assert.match(await sh(`docker exec ${name} mailscout sign-in`), /http:/)
    await soon('health', () => sh(`docker inspect -f '{{.State.Health.Status}}' ${name} | grep -x healthy`))
  })

test('it starts under a user id without a name, and again after its volume was opened to a group', async (context) => {
  context.after(() => sh(`docker rm -f ${name}; docker volume rm ${name}`))
  await run(image, '--user 1026')
  const before = await api.get<{ root_key: string }>('/v1/me')
  // What Kubernetes does for `fsGroup: 2000`.
  const open = 'chgrp -Rh 2000 /data; chmod -R g+rwX /data; find /data -type d -exec chmod g+s {} +'
  await sh(`docker stop ${name}; docker rm ${name}
    docker run --rm --user 0 --network none -v ${name}:/data ${image} sh -ec '${open}'`)
  await run(image, '--user 1026 --group-add 2000')
  assert.equal((await api.get<{ root_key: string }>('/v1/me')).root_key, before.root_key)
  assert.match(await sh(`docker exec ${name} mailscout sign-in`), /http:/)
})
