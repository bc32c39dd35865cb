import type { Static } from 'typebox'
import { Contact, ContactChange, NewContact } from '../../contract/alerting/contacts.ts'
import { teamId } from '../../core/access/team.ts'
import { customerOf } from '../../manage/actor.ts'
import {
  changeContact,
  createContact,
  readNumbers,
  removeContact,
  type SavedContact,
} from '../../manage/alerting/contacts.ts'
import type { TypedDestination } from '../../manage/notifications/destinations.ts'
import { shownMethods } from '../../manage/notifications/destinations.ts'
import { checkHostNames } from '../../manage/notifications/refused-urls.ts'
import { findContact, listContacts } from '../../store/alerting/contacts.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { etagOf } from '../etag.ts'
import { showDestination } from '../notifications/destination-view.ts'
import { resourceRoutes } from '../resource.ts'
import { appliesAtOnce } from './escalation-policies.ts'

export function registerContacts(app: ApiServer, context: ApiContext): void {
  const show = ({ methods, ...contact }: SavedContact): Static<typeof Contact> => ({
    ...contact,
    etag: etagOf([contact.name, contact.external_id, shownMethods(methods)]),
    methods: methods.map((method) => showDestination(method, context.settings)),
  })
  /** Only for the dashboard: a program may save a contact first, and allow its address afterwards. */
  const checkHosts = async (customerId: string, methods: readonly TypedDestination[]) => {
    const urls = methods.map(({ url, address }, index) => ({
      field: `methods.${index}.${url ? 'url' : 'address'}`,
      text: url || address,
    }))
    if (customerId !== teamId) await checkHostNames(urls, context.settings.network)
  }
  const routes = resourceRoutes(app, context, {
    path: 'contacts',
    name: 'contact',
    Shown: Contact,
    stored: { table: 'contacts', find: findContact },
    view: () => show,
  })
  routes.list({ summary: 'List contacts' }, listContacts)
  routes.show({ summary: 'Show a contact' }, findContact)
  routes.create(
    {
      summary: 'Create a contact',
      body: NewContact,
      async prepare(actor, { customer_id, methods }) {
        const whose = customerOf(actor, customer_id)
        await read(context, whose, (sql) => readNumbers(sql, whose, methods))
        if (actor.bySession) await checkHosts(whose, methods)
      },
    },
    createContact,
  )
  routes.change(
    {
      summary: 'Change a contact',
      description: `\`methods\` replaces all methods. ${appliesAtOnce}`,
      body: ContactChange,
      async prepare({ bySession, customer_id: whose }, { id, methods }) {
        if (!bySession || methods === undefined) return
        const contact = await read(context, whose, (sql) => findContact(sql, whose, id))
        if (contact !== undefined) await checkHosts(contact.customer_id, methods)
      },
    },
    changeContact,
  )
  routes.remove(
    { summary: 'Delete a contact', description: 'Rejected while an escalation policy uses the contact.' },
    removeContact,
  )
}
