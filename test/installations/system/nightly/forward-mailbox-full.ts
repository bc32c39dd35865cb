import { testFailingMailbox } from '../lab/failing-mailbox.ts'

testFailingMailbox('full', 'throttled')
