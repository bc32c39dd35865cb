import { expect, test } from 'vitest'
import { changedSettings } from '../../../bin/probe/host-settings.ts'
import { editEnvironmentFile, parseEnvironmentFile } from '../../../bin/services/environment-file.ts'

const link = 'wss://a.example/probe'
const ours = `MAILSCOUT_COORDINATORS=${link}\n`
const other = 'MAILSCOUT_COORDINATORS=ws://10.0.0.1/probe\n'
const cluster = `MAILSCOUT_COORDINATORS=wss://b.example/probe,${link}\n`

test.each([
  ['a new host gets the link', '', 'ID', 'A=1\n', `${ours}A=1\n`],
  [
    'enrolling replaces another link and drops a token',
    `${other}MAILSCOUT_ENROLMENT_TOKEN=x`,
    'ID',
    '',
    ours,
  ],
  ['enrolling keeps the list of a cluster', cluster, 'ID', '', cluster],
  ['an upgrade keeps any link', other, undefined, '', other],
  ['comments stay', `${ours}# A=0\nA="1\n2"\nB=2`, undefined, 'A=3', `${ours}# A=0\nB=2\nA=3\n`],
  ['an empty value removes a setting', `A=1\n${ours}A=2\n`, undefined, 'A=', ours],
])('%s', (_, before, probeId, given, after) => {
  const changes = changedSettings(parseEnvironmentFile(before).settings, { link, probeId, given })
  expect(editEnvironmentFile(before, changes)).toBe(after)
})

test.each([' a b ', `"'\\$\`#;%`, 'ü=\\'])('the value %s is read back as given', (A) => {
  expect(parseEnvironmentFile(editEnvironmentFile('', { A })).settings).toEqual({ A })
})
