import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { ReplyUrls } from './reply-urls.tsx'
import type { FormProps, Section } from './section.ts'

export const smsReplies: Section = {
  path: 'sms-replies',
  member: 'sms_answers',
  title: 'SMS replies',
  about:
    'A reply with the alert’s code acknowledges it. So does “ack” or “ok”, if it is the only open alert to ' +
    'that number.',
  value: ({ sms_answers }) => (sms_answers ? 'Answered with a short SMS' : 'Not answered'),
  Form: RepliesForm,
}

function RepliesForm({ settings: { sms_answers, sms_gateways, etag }, onDone, beside }: FormProps) {
  return (
    <>
      <Form
        request="PATCH /settings"
        initial={{ sms_answers, etag }}
        submit="Save"
        onDone={onDone}
        beside={beside}
      >
        <Field
          name="sms_answers"
          label="Answer replies"
          hint={
            'Yes: a number that was alerted is told what its reply acknowledged, or why nothing was. ' +
            'Each answer costs one SMS.'
          }
        />
      </Form>
      {sms_gateways.length > 0 ? (
        <ReplyUrls />
      ) : (
        <p class="quiet">
          Replies need an <a href={settingsHref('sms-gateways')}>SMS gateway</a>, and there is none yet.
        </p>
      )}
    </>
  )
}
