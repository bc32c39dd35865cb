/** The log of other people's mail, as Postfix or Exim writes it. Everything private is about Zelda. */
export type System = 'postfix' | 'exim'
export const systems = ['postfix', 'exim'] as const

export const exchangers = {
  google: 'gmail-smtp-in.l.google.com',
  outlook: 'hotmail-com.olc.protection.outlook.com',
  microsoft_365: 'zelda-example.mail.protection.outlook.com',
  yahoo: 'mta5.am0.yahoodns.net',
  apple: 'mx01.mail.icloud.com',
  gmx: 'mx-ha03.web.de',
  t_online: 'mx00.t-online.de',
  orange: 'smtp-in.orange.fr',
  comcast: 'mx1a1.comcast.net',
  proofpoint: 'mxa-001.gslb.pphosted.com',
  mimecast: 'eu-smtp-inbound-1.mimecast.com',
  other: 'mx.zelda-google.com',
}
export type Provider = keyof typeof exchangers

export type Attempt = {
  provider?: Provider
  to?: string
  /** The address that is forwarded to `to`. */
  alias?: string
  reply?: string
  stage?: 'greeting' | 'MAIL FROM' | 'RCPT TO' | 'end of DATA'
}
export type Arrival = {
  login?: string
  uid?: number
  client?: string
  from?: string
  messageId?: string
  recipients?: number
  filter?: 'open' | 'closed'
}

const tls = 'X=TLS1.3:ECDHE_X25519__RSA_PSS_RSAE_SHA256__AES_256_GCM:256 CV=no'

export class MailLog {
  readonly system: System
  nowS: number
  #lines: string[] = []
  #messages = 0

  constructor(system: System, nowS: number) {
    this.system = system
    this.nowS = nowS
  }

  /** What was written since the last call. */
  take(): string {
    return this.#lines.splice(0).join('')
  }

  postfix(daemon: string, text: string): void {
    if (this.system !== 'postfix') return
    this.#lines.push(`${this.#time()}.000000+00:00 mx1 postfix/${daemon}[77]: ${text}\n`)
  }

  exim(text: string): void {
    if (this.system === 'exim') this.#lines.push(`${this.#time().replace('T', ' ')} +0000 ${text}\n`)
  }

  #time(): string {
    return new Date(this.nowS * 1000).toISOString().slice(0, 19)
  }

  /** Returns the queue id. */
  arrive(arrival: Arrival = {}): string {
    const { login, uid, filter, client = '198.51.100.1', from = 'zelda@acme.example' } = arrival
    const serial = String(++this.#messages).padStart(6, '0')
    const id = this.system === 'exim' ? `1vAbCd-${serial}-00` : `4E${serial}`
    const { messageId = `zelda.${serial}@acme.example`, recipients = 1 } = arrival
    const peer = `zelda.example[${client}]`
    if (uid === undefined) this.postfix('smtpd', `connect from ${peer}`)
    if (filter) {
      this.postfix('smtpd', 'warning: connect to Milter service inet:localhost:11332: Connection refused')
      this.exim(`${id} spam acl condition: all spamd servers failed`)
    }
    if (filter === 'closed') return id
    const sasl = login ? `, sasl_method=PLAIN, sasl_username=${login}` : ''
    if (uid === undefined) this.postfix('smtpd', `${id}: client=${peer}${sasl}`)
    else this.postfix('pickup', `${id}: uid=${uid} from=<zelda>`)
    this.postfix('cleanup', `${id}: message-id=<${messageId}>`)
    this.postfix('qmgr', `${id}: from=<${from}>, size=900, nrcpt=${recipients} (queue active)`)
    if (uid === undefined) this.postfix('smtpd', `disconnect from ${peer} ehlo=1 mail=1 data=1 quit=1`)
    const remote = `H=([10.0.0.9]) [${client}] ${login ? `P=esmtpsa ${tls} A=plain:${login}` : 'P=esmtp'}`
    const origin = uid === undefined ? remote : `U=zelda${uid} P=local`
    this.exim(`${id} <= ${from || '<>'} ${origin} S=900 id=${messageId} T="Zelda A=x:y"`)
    return id
  }

  attempt(id: string, attempt: Attempt = {}): void {
    const { provider = 'google', to = `zelda${id}@zelda.example`, reply, stage = 'RCPT TO' } = attempt
    const host = `${exchangers[provider]}[192.0.2.1]`
    const [original, parent] = attempt.alias
      ? [` orig_to=<${attempt.alias}>,`, ` <${attempt.alias}>`]
      : ['', '']
    const head = `${id}: to=<${to}>,${original} relay=${host}:25, delay=1, delays=0/0/0.5/0.5`
    const route = `${to}${parent} R=dnslookup T=remote_smtp`
    const peer = `H=${host.replace('[', ' [')} ${tls}`
    if (reply === undefined) {
      this.postfix('smtp', `${head}, dsn=2.0.0, status=sent (250 2.0.0 OK)`)
      this.exim(`${id} => ${route} ${peer} C="250 2.0.0 OK"`)
      return
    }
    const [isGreeting, isTemporary] = [stage === 'greeting', reply.startsWith('4')]
    const said = isGreeting
      ? `refused to talk to me: ${reply}`
      : `said: ${reply} (in reply to ${stage} command)`
    const status = isGreeting || isTemporary ? '4.0.0, status=deferred' : '5.0.0, status=bounced'
    this.postfix('smtp', `${head}, dsn=${status} (host ${host} ${said.replaceAll('\n', ' ')})`)
    const after = {
      greeting: 'initial connection',
      'MAIL FROM': 'pipelined MAIL FROM:<zelda@acme.example> SIZE=1900',
      'RCPT TO': `RCPT TO:<${to}>`,
      'end of DATA': 'end of data',
    }[stage]
    const error = `SMTP error from remote mail server after ${after}: ${reply.replaceAll('\n', '\\n')}`
    this.exim(`${id} ${isTemporary ? `== ${route} defer (-44)` : `** ${route}`} ${peer}: ${error}`)
  }

  remove(id: string): void {
    this.postfix('qmgr', `${id}: removed`)
    this.exim(`${id} Completed`)
  }

  /** A message from its arrival to its end. */
  send(message: Arrival & Attempt = {}): string {
    const id = this.arrive(message)
    for (let at = 0; at < (message.recipients ?? 1); at++)
      this.attempt(id, { to: `zelda${at}.${id}@zelda.example`, ...message })
    this.remove(id)
    return id
  }

  /** A blocklist turns a client away. */
  block(client: string, text: string, list = 'zen.spamhaus.org', name = 'zelda.example'): void {
    const reply = `554 5.7.1 Service unavailable; Client host [${client}] blocked using ${list}; ${text}`
    const envelope = 'from=<zelda@far.example> to=<zelda@acme.example> proto=ESMTP helo=<127.255.255.254>'
    this.postfix('smtpd', `NOQUEUE: reject: RCPT from ${name}[${client}]: ${reply}; ${envelope}`)
    const refusal = `rejected RCPT <zelda@acme.example>: ${client} is in a black list at ${list}: ${text}`
    this.exim(`H=${name} (127.255.255.254) [${client}] F=<zelda@far.example> ${refusal}`)
  }
}
