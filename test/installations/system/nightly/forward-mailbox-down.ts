import { testFailingMailbox } from '../lab/failing-mailbox.ts'

testFailingMailbox('stopped', 'discarding')
