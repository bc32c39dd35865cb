/** Debian's Nagios, Icinga 2 and Zabbix beside the coordinator, configured as the guide says. */
import assert from 'node:assert/strict'
import { chmodSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkout } from '../../../support/checkout.ts'
import type { Lab } from './lab.ts'
import { awaitPort, mustRunInside } from './processes.ts'

/** `program` is the installed `mailscout`. */
export type Access = { program: string; url: string; key: string }

function folderFor(lab: Lab, name: string): string {
  const folder = join(lab.directory, name)
  mkdirSync(folder)
  chmodSync(folder, 0o777)
  return folder
}

/** The guide's example that contains `words`. */
function example(words: string, { program, url, key }: Access): string {
  const guide = readFileSync(join(checkout, 'docs/providers/other-monitors.md'), 'utf8')
  const block = [...guide.matchAll(/^```\w*\n(.*?)^```/gms)].find(([, text]) => text?.includes(words))?.[1]
  assert.ok(block, `the guide has no example with ${words}`)
  return block
    .replaceAll('/usr/bin/mailscout', program)
    .replaceAll('https://mailscout.example', url)
    .replaceAll('msk_…', key)
}

/** Icinga keeps the line breaks of a plugin's output, so a record begins with its state and the plugin's. */
const lastRecordOf = (files: string[]): string =>
  files
    .flatMap((file) => readFileSync(file, 'utf8').split(/^(?=[A-Z]+ [A-Z]+ - )/m))
    .findLast(Boolean)
    ?.replaceAll('\n', ' ') ?? ''

/** Returns a function that gives the state, output and performance data of the last check. */
export function startNagios(lab: Lab, access: Access): () => string {
  const folder = folderFor(lab, 'nagios')
  const quiet = 'max_check_attempts 1\nnotifications_enabled 0'
  const objects = `${example('define service', access)}
define host {\nhost_name mail\naddress 127.0.0.1\n${quiet}\n}
define service {\nname generic-service\nregister 0\ncheck_interval 3\n${quiet}\n}
define command {\ncommand_name nothing\ncommand_line /bin/true\n}
define contact {\ncontact_name nobody\nservice_notification_commands nothing\nhost_notification_commands nothing\n}\n`
  writeFileSync(join(folder, 'objects.cfg'), objects)
  writeFileSync(join(folder, 'resource.cfg'), example('$USER10$=', access))
  const files = [
    'log_file',
    'object_cache_file',
    'status_file',
    'lock_file',
    'temp_file',
    'query_socket',
    'service_perfdata_file',
  ]
  const settings = [
    ...files.map((name) => `${name}=${folder}/${name}`),
    ...['temp_path', 'check_result_path'].map((name) => `${name}=${folder}`),
    `cfg_file=${folder}/objects.cfg`,
    `resource_file=${folder}/resource.cfg`,
    'service_perfdata_file_template=$SERVICESTATE$ $SERVICEOUTPUT$ | $SERVICEPERFDATA$',
    ...[
      'process_performance_data=1',
      'interval_length=1',
      'check_for_updates=0',
      'check_external_commands=0',
    ],
    ...['use_syslog=0', 'retain_state_information=0', 'nagios_user=nagios', 'nagios_group=nagios'],
  ]
  writeFileSync(join(folder, 'nagios.cfg'), `${settings.join('\n')}\n`)
  lab.programs.start({
    name: 'nagios',
    at: lab.host('coordinator'),
    command: ['nagios4', join(folder, 'nagios.cfg')],
  })
  return () => lastRecordOf(globSync(join(folder, 'service_perfdata_file')))
}

/** Like `startNagios`. */
export function startIcinga(lab: Lab, access: Access): () => string {
  const folder = folderFor(lab, 'icinga')
  writeFileSync(
    join(folder, 'icinga2.conf'),
    `include <itl>
object CheckerComponent "checker" {}
object PerfdataWriter "results" {
  host_temp_path = "${folder}/hosts"
  service_temp_path = "${folder}/open"
  service_perfdata_path = "${folder}/results"
  service_format_template = "$service.state$ $service.output$ | $service.perfdata$"
  rotation_interval = 2s
}
template Service "generic-service" { check_interval = 3s; retry_interval = 3s }
object Host "mail" { check_command = "dummy"; enable_perfdata = false }
${example('object CheckCommand', access)}`,
  )
  const folders = ['Data', 'Log', 'Cache', 'Spool', 'InitRun'].flatMap((name) => [
    '-D',
    `${name}Dir=${folder}`,
  ])
  const command = ['icinga2', 'daemon', '-c', join(folder, 'icinga2.conf'), ...folders]
  lab.programs.start({ name: 'icinga', at: lab.host('coordinator'), command })
  // It writes a file only when it rotates it.
  return () => lastRecordOf(globSync(join(folder, 'results.*')).sort())
}

/** Imports the template and adds a host with it. Returns a function that calls the API. */
export async function startZabbix(lab: Lab, { url, key }: Access) {
  const at = lab.host('coordinator')
  const folder = folderFor(lab, 'zabbix')
  await lab.database.query("create role zabbix login password 'lab'")
  await lab.database.query('create database zabbix owner zabbix')
  const schema = ['schema', 'images', 'data'].map((name) => `/usr/share/zabbix-server-pgsql/${name}.sql.gz`)
  const psql = 'psql -q -v ON_ERROR_STOP=1 postgres://zabbix:lab@127.0.0.1/zabbix'
  await mustRunInside(at, ['sh', '-c', `zcat ${schema.join(' ')} | ${psql}`], { timeoutMs: 600_000 })
  const database = {
    TYPE: 'POSTGRESQL',
    SERVER: '127.0.0.1',
    DATABASE: 'zabbix',
    USER: 'zabbix',
    PASSWORD: 'lab',
  }
  const assignments = Object.entries(database).map(([name, value]) => `$DB['${name}'] = '${value}';`)
  mkdirSync(join(at.etc, 'zabbix'))
  writeFileSync(
    join(at.etc, 'zabbix/zabbix.conf.php'),
    `<?php ${assignments.join(' ')} $DB['DOUBLE_IEEE754'] = true;`,
  )
  lab.programs.start({
    name: 'zabbix-api',
    at,
    command: ['php', '-S', '127.0.0.1:8090', '-t', '/usr/share/zabbix'],
  })
  await awaitPort(at, 8090)
  let auth: string | undefined
  async function call<T>(method: string, params: object): Promise<T> {
    const curl = [
      'curl',
      '-sS',
      '-H',
      'Content-Type: application/json',
      '-d',
      '@-',
      'http://127.0.0.1:8090/api_jsonrpc.php',
    ]
    const input = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params, auth })
    const { result, error } = JSON.parse(await mustRunInside(at, curl, { input }))
    assert.equal(error, undefined, JSON.stringify(error))
    return result
  }
  auth = await call('user.login', { username: 'Admin', password: 'zabbix' })
  const parts = ['groups', 'templates', 'items', 'discoveryRules', 'triggers', 'valueMaps']
  await call('configuration.import', {
    format: 'yaml',
    source: readFileSync(join(checkout, 'deploy/zabbix-template.yaml'), 'utf8'),
    rules: Object.fromEntries(parts.map((part) => [part, { createMissing: true }])),
  })
  const templates = await call('template.get', {
    output: ['templateid'],
    filter: { host: 'Mailscout by HTTP' },
  })
  const macros = Object.entries({ URL: url, KEY: key, INTERVAL: '5s', SILENCE: '30s' })
  await call('host.create', {
    host: 'Mailscout',
    groups: await call('hostgroup.get', { output: ['groupid'], filter: { name: 'Linux servers' } }),
    templates,
    macros: macros.map(([name, value]) => ({ macro: `{$MAILSCOUT.${name}}`, value })),
  })
  const settings = [
    'LogType=console',
    `PidFile=${folder}/pid`,
    `SocketDir=${folder}`,
    'CacheUpdateFrequency=5',
  ]
  const login = ['DBHost=127.0.0.1', 'DBName=zabbix', 'DBUser=zabbix', 'DBPassword=lab']
  writeFileSync(join(folder, 'server.conf'), [...settings, ...login, ''].join('\n'))
  lab.programs.start({
    name: 'zabbix',
    at,
    command: ['zabbix_server', '-f', '-c', join(folder, 'server.conf')],
  })
  return call
}
