/** Setup guides for the mailbox agent, which runs on any computer that can reach the mail system. */
import {
  afterDownload,
  configFile,
  type Guide,
  type GuideInput,
  lastStep,
  programPath,
  programSource,
  quoted,
  unitFile,
  writeCommands,
} from './guide.ts'
import { windowsAgentGuide } from './windows.ts'

const accountsPath = '/etc/mailscout/agent.json'
const user = 'mailscout-agent'
const byPassword = { imap: { host: '', port: 993 }, smtp: { host: '', port: 587 }, password: '' }
const fillInPassword =
  'the IMAP and SMTP servers and the password. Add "user" if the login name is not the address, and ' +
  '"ca_file" if the certificates come from a private CA'

export const mailboxGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [`Create a mailbox for ${input.address} with IMAP and SMTP access.`],
    account: byPassword,
    fillIn: fillInPassword,
  })

/** Port 465, because Mailu does not open 587 by default. */
const inContainers = {
  account: { ...byPassword, smtp: { host: '', port: 465 } },
  fillIn:
    "the server's public host name twice (not localhost: it must match the certificate), and the password",
}

export const mailcowGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      `In the mailcow UI, add the mailbox ${input.address} under "Mailboxes", with IMAP and SMTP allowed.`,
      'If the mailbox or its domain has a rate limit, make sure that it allows the messages a day shown on ' +
        "the monitor's page.",
    ],
    ...inContainers,
  })

export const mailuGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      `In Mailu's administration interface, add the user ${input.address} with IMAP access.`,
      'By default Mailu lets a user send 200 messages a day, fewer than three locations need. Add the ' +
        'address to this setting in mailu.env, then run "docker compose up -d":\n' +
        `MESSAGE_RATELIMIT_EXEMPTION=${input.address}`,
    ],
    ...inContainers,
  })

export const dockerMailserverGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      'Create the mailbox. The command asks for its password:\n' +
        `docker exec -ti mailserver setup email add ${quoted(input.address)}`,
      'Make sure that SSL_TYPE is set, and that the container publishes ports 465 and 993.',
    ],
    ...inContainers,
  })

export const exchangeGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      `Create a mailbox for ${input.address} with a password that does not expire.`,
      'The agent rejects the self-signed certificate of Exchange. Unless IMAP and port 587 already use a ' +
        'trusted one, assign it in the Exchange Management Shell. Get-ExchangeCertificate lists the ' +
        'thumbprints, and HOST is the name that the agent connects to. Before Exchange 2013, run only the ' +
        'first command:\nSet-ImapSettings -X509CertificateName HOST\n' +
        '$c = Get-ExchangeCertificate -Thumbprint THUMBPRINT\n' +
        'Set-ReceiveConnector "Client Frontend $env:COMPUTERNAME" ' +
        '-TlsCertificateName "<I>$($c.Issuer)<S>$($c.Subject)"',
      'Start IMAP, in the Exchange Management Shell:\nGet-Service MSExchangeIMAP4* | ' +
        'Set-Service -StartupType Automatic -PassThru | Restart-Service\n' +
        `Set-CASMailbox ${inQuotes(input.address)} -ImapEnabled $true`,
      'On port 587, Exchange accepts five messages a minute from each user, and every test needs one ' +
        'reply. If all locations together test more often, choose a longer interval, or raise the limit ' +
        'for all users:\nGet-ReceiveConnector "$env:COMPUTERNAME\\Client*" | ' +
        'Set-ReceiveConnector -MessageRateLimit 30',
    ],
    account: byPassword,
    fillIn: fillInPassword,
  })

export const microsoft365Guide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      `Create a mailbox for ${input.address}. A shared mailbox is enough.`,
      'In the Microsoft Entra admin center, register an application and create a client secret. Note ' +
        'its expiry date. Do not grant API permissions there: they would apply to every mailbox.',
      'Grant it access to this mailbox in Exchange Online PowerShell. Use the two IDs that "Enterprise ' +
        'applications" shows:\nNew-ServicePrincipal -AppId APPLICATION-ID -ObjectId OBJECT-ID\n' +
        'New-ManagementScope -Name Mailscout -RecipientRestrictionFilter ' +
        `${inQuotes(`PrimarySmtpAddress -eq "${input.address}"`)}\n` +
        "'Application Mail.ReadWrite', 'Application Mail.Send' | ForEach-Object {\n  " +
        'New-ManagementRoleAssignment -App APPLICATION-ID -Role $_ -CustomResourceScope Mailscout }',
    ],
    account: { graph: { tenant: '', client_id: '', client_secret: '' } },
    fillIn:
      'the directory (tenant) ID, the application (client) ID and the secret value. New permissions can ' +
      'take up to two hours to apply',
  })

export const googleGuide = (input: GuideInput): Guide =>
  agentGuide(input, {
    prepare: [
      `Create the user ${input.address} and enable IMAP for it in the Admin console.`,
      'In the Google Cloud console, create a service account and download its JSON key. Organizations ' +
        'created since May 2024 block such keys by default: an Organization Policy Administrator must turn ' +
        'off "Disable service account key creation" for the project, or you use an app password.',
      'In the Admin console, under "Domain-wide delegation", grant its client ID the scope ' +
        'https://mail.google.com/. This key can access every mailbox in your domain. To avoid that, ' +
        'create an app password for the user and set "password" instead of "service_account".',
    ],
    account: { imap: { host: 'imap.gmail.com' }, smtp: { host: 'smtp.gmail.com' }, service_account: {} },
    fillIn: 'replace {} with the contents of the key file',
  })

/** `prepare` lists the steps to take in the mail system. `fillIn` describes the empty fields of `account`. */
type System = { prepare: string[]; account: object; fillIn: string }

function agentGuide(input: GuideInput, { prepare, account, fillIn }: System): Guide {
  const content = `${JSON.stringify({ mailboxes: [{ address: input.address, ...account }] }, null, 2)}\n`
  if (input.platform === 'windows') return windowsAgentGuide(input, { prepare, content, fillIn })
  const accounts = { path: accountsPath, mode: '0600', content }
  const config = configFile(input)
  const unit = unitFile('agent', `User=${user}`)
  return {
    install: afterDownload(input, [
      writeCommands([config, unit]),
      `[ -e ${accountsPath} ] || ${writeCommands([accounts])}`,
      `id ${user} 2>/dev/null || useradd --system -m -d /var/lib/mailscout-responder ${user}\n`,
      `chown ${user} ${accountsPath}\n`,
    ]),
    files: [config, accounts, unit],
    steps: [
      ...prepare,
      'On any Linux host with Node.js 18 or later, run the commands under "install" as root. They write ' +
        `the files shown and download ${programSource(input)}.`,
      `Fill in ${accountsPath}: ${fillIn}.`,
      `Check that the agent can read the mailbox:\nrunuser -u ${user} -- ${programPath} agent --once`,
      'Start the agent:\nsystemctl enable --now mailscout-responder',
      lastStep,
    ],
  }
}

const inQuotes = (text: string): string => `'${text.replaceAll("'", "''")}'`
