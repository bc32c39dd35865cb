/**
 * The probe's pasted commands. The coordinator is unpacked in /srv, so that the machine has nothing of a
 * package. It is behind nginx, below a path, with a private certificate authority.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shellWord } from '../../../../common/host/shell.ts'
import { uninstallCommand } from '../../../../coordinator/core/fleet/install-commands.ts'
import { addSettings, operatorKey, packages, request } from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

const unpacked = '/srv/usr/lib/mailscout'
const served = `${unpacked}/dist/lib/dist/probe`
const data = '/var/lib/mailscout/probe'
const hostSettings = 'MAILSCOUT_NTP=off MAILSCOUT_ALLOW_TARGETS=127.0.0.1'
const connected = /The probe \S+ is connected/
const rolledBack = /did not connect.*The old version is running again/s

const coordinatorUnit = `[Service]
Environment=DATABASE_URL=postgres://scout:secret@127.0.0.1/scout DATA_DIR=/srv/data
Environment=MAILSCOUT_OPERATOR_KEY=${operatorKey} PUBLIC_URL=https://acme.test/scout ${hostSettings}
ExecStart=${unpacked}/bin/mailscout coordinator
Restart=always
[Install]
WantedBy=multi-user.target`

/** A file in /srv/faults replaces the download of its name. `link` blocks WebSockets. */
const site = `server {
  listen 443 ssl;
  ssl_certificate /usr/local/share/ca-certificates/acme.crt;
  ssl_certificate_key /srv/acme.key;
  proxy_http_version 1.1;
  proxy_set_header Upgrade $http_upgrade;
  proxy_set_header Connection $http_connection;
  location /scout/ { proxy_pass http://127.0.0.1:8080/; }
  location = /scout/probe { if (-f /srv/faults/link) { return 400; } proxy_pass http://127.0.0.1:8080/probe; }
  location ~ ^/scout/probe/(.+) { root /srv/faults; try_files /$1 @real; }
  location @real { rewrite ^/scout(.*) $1 break; proxy_pass http://127.0.0.1:8080; }
}`

/** A version that migrates the store beyond what the old one reads, and never connects. */
const brokenProgram = `new (process.getBuiltinModule('node:sqlite').DatabaseSync)('${data}/probe.sqlite')
  .exec('DROP TABLE IF EXISTS spool; PRAGMA user_version = 99')
setInterval(() => {}, 1000)`

const firewalls = [
  {
    name: 'ufw',
    start:
      'sed -i s/^IPV6=.*/IPV6=no/ /etc/default/ufw; ufw logging off; ufw allow 2525/tcp; ufw --force enable',
    rules: 'ufw status',
    opened: /^25\/tcp +ALLOW/m,
  },
  {
    name: 'firewalld',
    start: 'systemctl start firewalld; firewall-cmd --state',
    rules: 'firewall-cmd --list-all',
    opened: /services:.* smtp/,
  },
]

async function startCoordinator(machine: Machine): Promise<void> {
  machine.apt('install --no-install-recommends postgresql nginx tinyproxy sqlite3 wget zsh')
  machine.run(`dpkg -x ${packages.server} /srv; cd /srv; mkdir faults; cp -r ${served} good
    runuser -u postgres -- psql -c "CREATE USER scout CREATEROLE PASSWORD 'secret'"
    runuser -u postgres -- createdb --owner scout scout
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=acme.test -addext subjectAltName=DNS:acme.test \\
      -keyout acme.key -out /usr/local/share/ca-certificates/acme.crt
    update-ca-certificates
    echo ${shellWord(site)} >/etc/nginx/sites-enabled/default
    echo ${shellWord(coordinatorUnit)} >/etc/systemd/system/centre.service
    systemctl restart nginx; systemctl enable --now centre
    useradd admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin

    mkdir -p broken/files; cd broken; tar -xzf ../good/*.gz -C files
    echo ${shellWord(brokenProgram)} >files/lib/main.js; tar -czf mailscout-probe.tar.gz -C files .
    sed "s/^archive_sha256=.*/archive_sha256=$(sha256sum <mailscout-probe.tar.gz | cut -c-64)/" \\
      ../good/install.sh >install.sh`)
  await machine.until(request('me', '.root_key'))
}

export default (release: Release) =>
  test("the probe's installer", async (t) => {
    const machine = await Machine.start(t, release, 'probe-installer')
    await startCoordinator(machine)
    const add = (name: string) => JSON.parse(machine.run(request('probes', '.', { name, region: name })))
    const sql = (text: string) => `cd /; runuser -u postgres -- psql -At scout -c "${text}"`
    const inStore = (text: string) => `runuser -u mailscout -- sqlite3 ${data}/probe.sqlite "${text}"`
    const ownKey = () => machine.run(`sha256sum ${data}/keys/probe.pem`)
    const hostState = () =>
      machine.run(`find /opt /etc /usr/local /var/lib/mailscout* /tmp ! -name 'probe.sqlite*' | sort | cksum
        cksum /etc/passwd /etc/mailscout/* || true; systemctl show -P MainPID mailscout-probe`)
    const changesNothing = (command: string, cause: RegExp) => {
      const before = hostState()
      assert.match(machine.fail(command), cause)
      assert.equal(hostState(), before)
    }
    const upgradeTo = (version: 'good' | 'broken') =>
      machine.run(`cp /srv/${version}/*.* ${served}; ${request('probe-installer', '.upgrade_command')}`)
    const asAdmin = (shell: string, command: string) =>
      `runuser -u admin -- env -u HOME ${shell} -c ${shellWord(`umask 077; ${command}`)}`
    const probe = add('eu')
    const install = `${probe.install_command} ${hostSettings}`

    /** Stops the probe with a result in its queue. Returns a function that waits for that result. */
    async function queueResult() {
      machine.run('touch /srv/faults/link; systemctl restart mailscout-probe')
      const id = await machine.until(inStore("select max(id) from spool where kind = 'result'"), /./)
      machine.run('systemctl stop mailscout-probe; rm /srv/faults/link')
      const count = sql(`select count(*) from results where id = '${id}'`)
      return () => machine.until(count, /^1$/)
    }

    for (const name of ['install.sh', 'mailscout-probe.tar.gz', `node-linux-${process.arch}.gz`, 'link'])
      await t.test(`a damaged ${name} changes nothing`, (t) => {
        t.after(() => machine.run('rm /srv/faults/*'))
        machine.run(`echo 'touch /opt/ran' ${name.endsWith('.gz') ? '| gzip' : ''} >/srv/faults/${name}`)
        changesNothing(install, name === 'link' ? /WebSocket request with HTTP 400/ : /is damaged/)
      })

    await t.test('an expired token changes nothing', () => {
      const { install_command } = add('late')
      machine.run(sql("update probes set enrolment_expires_at = now() where name = 'late'"))
      changesNothing(install_command, /token has expired/)
    })

    await t.test('a full disk and a missing systemd are named', () => {
      const withEmpty = (folder: string) =>
        `unshare --mount sh -c ${shellWord(`mount -t tmpfs -o size=9m none ${folder}; ${install}`)}`
      changesNothing(withEmpty('/opt'), /disk is too full: \/opt/)
      changesNothing(withEmpty('/run/systemd'), /systemd is not running/)
    })

    await t.test('a host that runs `serve` is refused', (t) => {
      machine.run('systemd-run --unit=mailscout sleep infinity')
      t.after(() => machine.run('systemctl stop mailscout'))
      changesNothing(install, /has a built-in probe/)
    })

    await t.test('it installs from zsh with sudo, wget, a proxy, umask 077 and noexec /tmp', (t) => {
      // As `sudo mailscout serve` leaves it.
      machine.run('mkdir -m 700 /var/lib/mailscout')
      machine.run('mount -o remount,noexec /tmp; mv /usr/bin/curl /srv')
      t.after(() => machine.run('mount -o remount,exec /tmp; mv /srv/curl /usr/bin'))
      const output = machine.run(asAdmin('zsh', `export https_proxy=http://127.0.0.1:8888; ${install}`))
      assert.match(output, /connected, and the doctor found no fault/)
      assert.equal(machine.run('ps -o user:9= -p $(systemctl show -P MainPID mailscout-probe)'), 'mailscout')
      machine.run('grep ^https_proxy= /etc/mailscout/probe.env')
      machine.fail(`journalctl | grep -rF ${probe.enrolment_token} - /etc /opt /var/log ${data}`)
      assert.match(machine.run('sudo mailscout doctor probe'), /settings: .*probe\.env/)
    })
    const firstKey = ownKey()

    await t.test("pasting it twice is harmless, and another probe's command is refused", () => {
      assert.match(machine.run(asAdmin('bash', install)), /already enrolled/)
      assert.equal(ownKey(), firstKey)
      changesNothing(add('us').install_command, /already has another probe/)
    })

    await t.test('a setting in the unit and a probe outside the service are not overridden', async () => {
      const unit = '/etc/systemd/system/mailscout-probe.service'
      machine.run(`sed -i '/^User=/a Environment=LOG_LEVEL=debug' ${unit}`)
      changesNothing(install, /has your own settings/)
      machine.run(`sed -i /LOG_LEVEL/d ${unit}; systemctl daemon-reload; systemctl stop mailscout-probe
        systemd-run --unit=other -p EnvironmentFile=/etc/mailscout/probe.env \\
          -E DATA_DIR=${data} mailscout probe`)
      await machine.until('mailscout health')
      changesNothing(install, /outside mailscout-probe/)
      machine.run('systemctl stop other; systemctl start mailscout-probe')
    })

    await t.test('libatomic is added where it is missing', () => {
      machine.apt('install --reinstall libatomic1')
      machine.run('dpkg --purge --force-depends libatomic1')
      assert.match(machine.run(install), /Installing libatomic.*already enrolled/s)
    })

    await t.test('an upgrade keeps identity, settings, Node and queued results', async () => {
      const customer_id = machine.run(request('customers', '.id', { name: 'Acme', service_level: 'premium' }))
      for (let port = 2001; port <= 2008; port++) {
        const target = { host: '127.0.0.1', port }
        machine.run(
          request('monitors', '.id', { customer_id, name: `${port}`, kind: 'smtp', target, period_s: 60 }),
        )
      }
      await machine.until('journalctl --unit=mailscout-probe | grep \'"assignments":8\'')
      const hasArrived = await queueResult()
      const output = machine.run(`${upgradeTo('good')} https_proxy=`)
      assert.match(output, connected)
      assert.doesNotMatch(output, /Downloading Node/)
      await hasArrived()
      assert.equal(ownKey(), firstKey)
      assert.equal(
        machine.run('cat /etc/mailscout/probe.env | xargs'),
        `MAILSCOUT_COORDINATORS=wss://acme.test/scout/probe ${hostSettings}`,
      )
    })

    await t.test('a version that does not connect is taken back, even after a power failure', async () => {
      const hasArrived = await queueResult()
      const releases = machine.run('ls /opt/mailscout-probe/releases')
      const earlier = upgradeTo('good')
      machine.run(`${upgradeTo('broken')} >/dev/null 2>&1 &`)
      await machine.until(inStore('pragma user_version'), /^99$/)
      assert.match(machine.fail(earlier), /Mailscout was upgraded/)
      assert.match(machine.fail(upgradeTo('good')), /Another installer is running/)
      await machine.crash()
      await hasArrived()
      assert.equal(machine.run('ls /opt/mailscout-probe/releases'), releases)
    })

    await t.test("Re-enroll's command replaces the key, and the probe survives a reboot", async () => {
      const command = machine.run(
        request(`probes/${probe.id}/enrolment-token`, '.install_command', { reset: true }),
      )
      assert.match(machine.run(command), connected)
      assert.notEqual(ownKey(), firstKey)
      await machine.reboot()
      await machine.until('sudo mailscout doctor probe')
    })

    const enrollAgain = () =>
      machine.run(request(`probes/${probe.id}/enrolment-token`, '.install_command', { reset: true }))

    for (const { name, start, rules, opened } of firewalls)
      await t.test(`${name} is named until its remedy has opened port 25`, (t) => {
        machine.apt(`install --no-install-recommends ${name}`)
        t.after(() => machine.apt(`purge ${name}`))
        machine.run(start)
        const before = machine.run(rules)
        const output = machine.run(enrollAgain())
        assert.match(output, new RegExp(`The firewall ${name} is on`))
        assert.equal(machine.run(rules), before)
        machine.run(/To open it, run:\n(.*)/.exec(output)?.[1] ?? 'false')
        assert.match(machine.run(rules), opened)
        assert.doesNotMatch(machine.run(enrollAgain()), /The firewall/)
      })

    await t.test('a sandbox that cannot be set up in a container is named, and not weakened', async () => {
      const dropIn = '/etc/systemd/system/mailscout-probe.service.d'
      // It ends the service with the same status as a container that forbids mounts.
      machine.run(`mkdir ${dropIn}; printf '[Service]\\nReadWritePaths=/missing\\n' >${dropIn}/fault.conf`)
      assert.match(machine.fail(enrollAgain()), /container that refuses the service's sandbox.*nesting=1/s)
      assert.equal(machine.run('systemctl show -P ProtectSystem mailscout-probe'), 'strict')
      machine.run(`rm -r ${dropIn}; systemctl daemon-reload`)
      await machine.until('mailscout health')
    })

    await t.test('an upgrade to an installed Node ends although its terminal is closed', async () => {
      const node = `${unpacked}/node_modules/node-linux-${process.arch}/bin/node`
      const command = shellWord(`${upgradeTo('good')} --node ${node}`)
      const terminal = machine.run(`script -qc ${command} /dev/null >/dev/null 2>&1 & echo $!`)
      await machine.until("pgrep -f 'cli.js [i]nstall'")
      machine.run(`kill -KILL ${terminal}; flock /run/mailscout-probe.lock true`)
      assert.equal(machine.run('readlink /opt/mailscout-probe/releases/*/bin/node'), node)
      assert.equal(machine.run('mailscout health; ls -A /opt'), 'mailscout-probe')
    })

    await t.test('it uninstalls without a coordinator', () => {
      machine.run(`${uninstallCommand} --keep-data`)
      assert.match(machine.run(upgradeTo('good')), connected)
      machine.run(`systemctl stop nginx; ${asAdmin('sh', uninstallCommand)}; systemctl start nginx`)
      assert.equal(machine.run("find /opt /etc /usr/local /var/lib -name '*mailscout*'"), '')
      machine.fail('pgrep -u mailscout')
    })

    await t.test("the upgrade takes over a released package's probe, or leaves it running", async () => {
      const { id, enrolment_token } = add('packaged')
      addSettings(machine, 'probe.env', [
        'MAILSCOUT_COORDINATORS=ws://127.0.0.1:8080/probe',
        `MAILSCOUT_ENROLMENT_TOKEN=${enrolment_token}`,
        'MAILSCOUT_NTP=off',
        'MAILSCOUT_RETURN_ADDRESS=rt@eu.probe.test',
        'MAILSCOUT_INBOX=smtp://0.0.0.0:25',
      ])
      machine.apt(`install ${packages.released}`)
      machine.run('systemctl enable --now mailscout-probe')
      await machine.until(request(`probes/${id}/summary`, '.reasons[0].code'), /^too_old$/)
      const greets = () => machine.until('curl -sS --max-time 5 -X NOOP smtp://127.0.0.1:25', /^250/)
      assert.match(machine.fail(upgradeTo('broken')), rolledBack)
      await greets()

      const output = machine.run(upgradeTo('good'))
      assert.match(output, connected)
      machine.run(/sudo apt remove .*/.exec(output)?.[0].replace('apt', 'apt -y') ?? 'false')
      await greets()
      assert.equal(machine.run(request(`probes/${id}`, '.version')), machine.run('mailscout --version'))
      // As purging 0.6.0 does. This older package would also delete the data.
      machine.run('rm /etc/systemd/system/multi-user.target.wants/mailscout-probe.service')
      await machine.reboot()
      await greets()
    })
  })
