import assert from 'node:assert/strict'

/** The settings that the dashboard's command gives a probe, for tests that have no systemd to run it with. */
export function settingsIn(command: string) {
  const [origin] = /https?:\/\/[^/\s]+/.exec(command) ?? assert.fail(`no URL in ${command}`)
  const [token] = /mse1\.[\w.-]+/.exec(command) ?? assert.fail(`no token in ${command}`)
  return { MAILSCOUT_COORDINATORS: `${origin.replace('http', 'ws')}/probe`, MAILSCOUT_ENROLMENT_TOKEN: token }
}
