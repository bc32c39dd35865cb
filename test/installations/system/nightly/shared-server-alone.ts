import { testSharedServer } from '../lab/shared-server.ts'

testSharedServer(['ams'])
