import { expect, test } from 'vitest'
import { describeFailure } from '../../../common/host/failure.ts'
import { explain, type Refusal } from '../../../common/host/folders.ts'
import { restrictionAmong } from '../../../common/host/sandbox.ts'

const mountInfo = `1 0 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro
2 1 8:2 / /home rw,relatime - ext4 /dev/sda2 rw
3 2 0:9 /systemd/inaccessible/dir /home ro,nosuid - tmpfs tmpfs rw,mode=755
4 3 8:2 /ann/my\\040backups /home/ann/my\\040backups rw,relatime - ext4 /dev/sda2 rw
5 1 8:1 /tmp/systemd-private-1-mailscout.service-a/tmp /tmp rw,relatime - ext4 /dev/sda1 rw
6 1 8:1 /srv/allowed /srv/allowed rw,relatime - ext4 /dev/sda1 rw
7 1 8:3 / /mnt/broken ro,relatime - ext4 /dev/sdb1 ro
`

test.each([
  ['/srv/backup', 'read-only'],
  ['/srv/allowed', null],
  ['/srv/allowed/below', null],
  ['/srv/allowed-not', 'read-only'],
  ['/home/ann', 'hidden'],
  ['/home/ann/my backups', null],
  ['/tmp/backup', 'temporary'],
  ['/mnt/broken/backup', null],
])("the sandbox's restriction on %s is %s", (path, restriction) => {
  expect(restrictionAmong(mountInfo, path)).toBe(restriction)
})

const refusal: Refusal = {
  folder: '/srv/backup',
  use: 'backups',
  user: 'mailscout',
  unit: 'mailscout.service',
  restriction: 'read-only',
  isOurs: false,
}

test('a folder outside the sandbox gets the whole drop-in', () => {
  expect(explain(refusal).message).toBe(`/srv/backup is read-only in the sandbox of mailscout.service. \
To allow it, run:

  sudo mkdir -p /srv/backup &&
  sudo chown mailscout /srv/backup &&
  sudo mkdir -p /etc/systemd/system/mailscout.service.d &&
  printf '%s\\n' '[Service]' ReadWritePaths=-/srv/backup | sudo tee -a /etc/systemd/system/mailscout.service.d/paths.conf &&
  sudo systemctl daemon-reload &&
  sudo systemctl restart mailscout.service
`)
})

test('a name is quoted for both the shell and systemd', () => {
  const { message } = explain({ ...refusal, folder: "/srv/Ann's 100%" })
  expect(message).toContain(`chown mailscout '/srv/Ann'\\''s 100%'`)
  expect(message).toContain(`'ReadWritePaths="-/srv/Ann'\\''s 100%%"'`)
})

test("another program's spool keeps its owner", () => {
  const { commands } = explain({ ...refusal, folder: '/spool', use: 'spool', restriction: null, unit: null })
  expect(commands).toEqual(['sudo usermod -aG "$(stat -c %G /spool)" mailscout'])
})

test('only a bug gets a stack trace', () => {
  const ofDatabase = Object.assign(new Error('permission denied for table monitors'), { code: '42501' })
  expect(describeFailure(ofDatabase)).toBe('permission denied for table monitors')
  expect(describeFailure(new TypeError('x is undefined'))).toMatch(/\n +at /)
})
