import { Type } from 'typebox'
import { steps } from '../../core/incidents/steps.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, orNull, Text } from '../schemas.ts'

const Step = oneOf(...steps)

export const Diagnosis = Type.Object({
  direction: field(
    Type.Union([oneOf('incoming', 'outgoing', 'both'), Type.Null()]),
    'Which mail is affected; null if that is not known',
    'incoming',
  ),
  step: field(Type.Union([Step, Type.Null()]), 'The step that fails; null if it is not known', 'queue'),
  suspects: field(Type.Array(Step), 'The steps that may fail. Empty if the probe may be at fault', ['queue']),
  passed: field(Type.Array(Step), 'The steps that the test message is known to have passed', ['dns', 'mx']),
  reason: field(
    Text,
    'The same as `cause.text`',
    'incoming mail is stuck in the queue on mx1 (214 messages): 127.0.0.1:10024 refuses connections',
  ),
  response: field(
    orNull(Text),
    "The server's own words; null if there are none",
    'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused',
  ),
  advice: field(Text, 'What to try next', 'Start or repair the content filter.'),
  source: field(
    oneOf('test', 'monitor', 'mx', 'reporter'),
    "The best evidence: the test, another monitor of the mail system, the MX's answer, or a reporter",
    'reporter',
  ),
  log_command: field(
    orNull(Text),
    'A shell command that finds the test message in the mail log; null if none was sent',
    'sudo grep -hF -e 4F1A2B /var/log/mail.log',
  ),
})

nameSchemas({ Diagnosis, DiagnosisStep: Step })
