import type { Static } from 'typebox'
import { SignOut } from '../../contract/access/account.ts'
import {
  InvitedPerson,
  NewPerson,
  Person,
  PersonChange,
  PersonSessions,
} from '../../contract/access/people.ts'
import { query } from '../../contract/schemas.ts'
import { type Invited, invitePerson, issueInvitation } from '../../manage/access/accounts.ts'
import { ownerOfNewKey } from '../../manage/access/api-keys.ts'
import { changePerson, endSessions, lockedPerson } from '../../manage/access/people.ts'
import { found } from '../../manage/errors.ts'
import { findPerson, listPeople, type PersonRow } from '../../store/access/people.ts'
import { listSessions } from '../../store/access/sessions.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { isoOrNull } from '../views.ts'
import type { Identity } from './auth.ts'
import { registerOperatorAccess } from './operator-access.ts'
import { sessionsToEnd, showSessions } from './session-view.ts'

const show = (row: PersonRow): Static<typeof Person> =>
  withEtag(PersonChange, {
    ...row,
    invitation_expires_at: isoOrNull(row.invitation_expires_at),
    last_used_at: isoOrNull(row.last_used_at),
  })

export function registerPeople(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'people',
    name: 'person',
    plural: 'people',
    Shown: Person,
    stored: { table: 'api_keys', find: findPerson },
    view: () => show,
  })
  const after = (id: string) => context.authenticator.forget(id)
  const withLink = ({ person, token }: Invited) => ({
    ...show(person),
    url: `${context.setup.publicUrl}/#invitation=${token}`,
  })
  routes.list({ summary: 'List people', needs: 'write' }, listPeople)
  routes.show({ summary: 'Show a person', needs: 'write' }, findPerson)
  const description = 'A new role ends their sessions. Nobody can change their own.'
  routes.change({ summary: 'Change a person', description, body: PersonChange, after }, changePerson)

  registerOperatorAccess(app, context)

  const invite = {
    operationId: 'invitePerson',
    summary: 'Invite a person',
    description: 'No mail is sent: pass the link on yourself. It works once, within 7 days.',
    body: NewPerson,
    response: { 201: InvitedPerson },
  }
  routes.route<Static<typeof NewPerson>>('POST', '', invite, async (request, reply) => {
    const whose = ownerOfNewKey(request.identity, request.body)
    return change(context, { request, reply: reply.code(201), whose, secret: 'url' }, async (tx) =>
      withLink(await invitePerson(tx, request.identity, request.body)),
    )
  })
  const renew = {
    operationId: 'renewInvitation',
    summary: 'Create a new link for a person',
    description: 'Using it sets a new password, removes the second factor and ends all their sessions.',
    body: query({}),
    response: { 201: InvitedPerson },
  }
  routes.route('POST', '/:id/invitation', renew, (request, reply) =>
    change(context, { request, reply: reply.code(201), secret: 'url' }, async (tx) =>
      withLink(await issueInvitation(tx, request.identity, request.params)),
    ),
  )

  const list = {
    operationId: 'listPersonSessions',
    summary: "List a person's sessions",
    response: { 200: PersonSessions },
  }
  routes.route('GET', '/:id/sessions', { ...list, needs: 'write' }, ({ identity, params }) =>
    read(context, identity.customer_id, (sql) => sessionsOf(sql, identity, params.id)),
  )
  const signOut = {
    ...list,
    operationId: 'endPersonSessions',
    summary: "End a person's sessions",
    body: SignOut,
  }
  routes.route<Static<typeof SignOut>>('POST', '/:id/sign-out', signOut, async (request, reply) => {
    const { identity, params, body } = request
    const left = await change(context, { request, reply }, async (tx) => {
      await endSessions(
        tx,
        identity,
        await lockedPerson(tx, identity, params.id),
        sessionsToEnd(body, identity),
      )
      return await sessionsOf(tx.sql, identity, params.id)
    })
    after(params.id)
    return left
  })
}

async function sessionsOf(sql: Sql, identity: Identity, id: string): Promise<Static<typeof PersonSessions>> {
  found(await findPerson(sql, identity.customer_id, id), 'person')
  return { person_id: id, sessions: showSessions(await listSessions(sql, id), identity) }
}
