import { roleOf } from '../../core/access/roles.ts'
import { Role } from '../account/role-fields.tsx'
import type { ApiKey } from '../api/resources.ts'
import { Field } from '../forms/fields.tsx'
import { CopyBlock } from '../parts/copy.tsx'
import { Panel } from '../parts/panel.tsx'
import { Age, Moment } from '../parts/time.tsx'
import { useSession } from '../state/session.tsx'
import type { Collection } from './collection.tsx'

export const apiKeys: Collection<ApiKey> = {
  path: 'api-keys',
  title: 'API keys',
  one: 'API key',
  about: 'Keys give programs and wall displays access. Invite colleagues under Users.',
  owned: 'maybe',
  blank: ({ customer }) => ({ scope: 'read', customer_id: customer }),
  Fields: ({ isNew }) => (
    <>
      <Field name="name" hint="Who or what uses the key. The audit log shows it" />
      {isNew && <Role />}
    </>
  ),
  Summary: ({ item }) => (
    <>
      {useSession().me.key_id === item.id && 'Your key · '}
      {item.single_sign_on && 'Single sign-on · '}
      {roleOf(item, useSession().hasOneCustomer)} · last used <Age time={item.last_used_at} />
      {item.revoked_at && (
        <>
          {' '}
          · revoked <Moment time={item.revoked_at} />
        </>
      )}
    </>
  ),
  Created: ({ item }) => (
    <Panel
      title={
        item.key
          ? 'Copy the key now: it is shown only once'
          : 'The key was created, but the response was lost'
      }
    >
      {item.key ? <CopyBlock label="key" text={item.key} /> : <p>Revoke it and add another.</p>}
    </Panel>
  ),
  deletion: { verb: 'Revoke', isDone: ({ revoked_at }) => revoked_at !== null },
  DeleteWarning: ({ item }) => (
    <>
      <p>Within 5 seconds, API requests with this key are rejected. Its audit log entries are kept.</p>
      {useSession().me.key_id === item.id && (
        <p class="tone-bad strong">You are signed in with this key. Make sure you have another one.</p>
      )}
    </>
  ),
}
