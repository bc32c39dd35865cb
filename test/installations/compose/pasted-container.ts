/** The probe's commands with `--container`, downloading from the image for one host. */
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { createApi } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { folder, key, prefix, root, sh, soon } from './docker.ts'

type Enrolling = { id: string; enrolment_token: string; container_command: string }

const centre = `${prefix}-centre`
const gateway = await sh("docker network inspect bridge -f '{{(index .IPAM.Config 0).Gateway}}'")
const address = `${gateway}:${await freePort()}`
const api = createApi(`http://${address}`, key)
const settings = 'MAILSCOUT_NTP=off MAILSCOUT_DNS=127.0.0.1:1'
const connected = /The probe \S+ is connected/

const ofProbe = (list: string) =>
  sh(`docker ${list} | grep -E '(^| )mailscout-probe' | grep -v latest || true`)
const everything = async () => (await Promise.all(['ps -a', 'volume ls', 'images'].map(ofProbe))).join('')
const ownKey = () => sh('docker exec mailscout-probe sha256sum /data/keys/probe.pem')
const add = (name: string) => api.post<Enrolling>('/v1/probes', { name, region: name })
const upgrade = async () =>
  sh((await api.get<{ container_upgrade_command: string }>('/v1/probe-installer')).container_upgrade_command)

// The names are fixed, and the clean-up must not remove a real probe.
assert.equal(await everything(), '', 'This Docker already has a probe')

before(async () => {
  await sh('docker build -q --target serve -t mailscout-serve .', root)
  await sh(`docker run -d --name ${centre} -p ${address}:8080 --dns 127.0.0.1 -e MAILSCOUT_NTP=off \
    -e MAILSCOUT_OPERATOR_KEY=${key} -e PUBLIC_URL=http://${address} mailscout-serve`)
  await soon('the API', () => api.get('/v1/me'))
})
after(() =>
  sh(`image=$(docker container inspect -f '{{.Config.Image}}' mailscout-probe) || true
    docker rm -fv ${centre} mailscout-probe; docker volume rm -f mailscout-probe; rm -r ${folder}
    docker rmi $image`),
)

test('a replaced token leaves no container, volume or image', async () => {
  const { id, container_command } = await add('late')
  await api.post(`/v1/probes/${id}/enrolment-token`, {})
  await assert.rejects(sh(`${container_command} ${settings}`), /rejected the enrollment/)
  assert.equal(await everything(), '')
})

test('it installs, twice, and does not keep the token', async () => {
  const { container_command, enrolment_token } = await add('eu')
  assert.match(await sh(`${container_command} ${settings}`), connected)
  assert.match(await sh(container_command), /already enrolled/)
  assert.ok(!(await sh('docker container inspect mailscout-probe')).includes(enrolment_token))
  await sh('docker exec mailscout-probe mailscout health')
})

test('an upgrade keeps identity and settings, and one image', async () => {
  const keyBefore = await ownKey()
  const output = await upgrade()
  assert.match(output, connected)
  assert.doesNotMatch(output, /Downloading Node/)
  assert.equal(await ownKey(), keyBefore)
  assert.equal(await sh('docker exec mailscout-probe printenv MAILSCOUT_NTP'), 'off')
  assert.equal((await ofProbe('images')).split('\n').length, 1)
})

test('a version that ruins the data and does not connect is taken back', async () => {
  await sh(`docker cp ${centre}:/app/dist/probe .; cd probe; mkdir files; tar -xzf *.gz -C files
    echo 'process.getBuiltinModule("fs").writeFileSync("/data/identity.json", "")' >files/lib/main.js
    tar -czf mailscout-probe.tar.gz -C files .
    sed -i "s/^archive_sha256=.*/archive_sha256=$(sha256sum *.gz | cut -c-64)/" install.sh
    docker cp . ${centre}:/app/dist/probe`)
  await assert.rejects(upgrade(), /The old version is running again/)
  await soon('the old version', () => sh('docker exec mailscout-probe mailscout health'))
})
