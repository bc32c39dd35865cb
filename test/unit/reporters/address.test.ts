import { expect, test } from 'vitest'
import { whoCanReport } from '../../../coordinator/core/reporters/address.ts'

test.each([
  ['https://mailscout.example/scout', 'any_host'],
  ['http://192.168.1.5:8080', 'any_host'],
  ['http://[fd00::5]', 'any_host'],
  ['http://mailscout.lan', 'any_host'],
  ['http://localhost:8080', 'this_host'],
  ['http://172.32.0.1', 'nobody'],
  ['http://10.0.0.1.example', 'nobody'],
])('%s takes reports from %s', (url, who) => expect(whoCanReport(url)).toBe(who))
