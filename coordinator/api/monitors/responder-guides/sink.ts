/** Guide to running the responder as its own SMTP server, for mail systems that cannot run programs. */
import {
  afterDownload,
  configFile,
  configPath,
  type Guide,
  type GuideInput,
  lastStep,
  programSource,
  senderSteps,
  unitFile,
  writeCommands,
} from './guide.ts'

const port = 2525

export function sinkGuide(input: GuideInput): Guide {
  const files = [
    // The unit's sandbox prevents a local sendmail from queuing mail.
    configFile(input, { submit: { host: '127.0.0.1', port: 25 } }),
    unitFile(`sink --listen 127.0.0.1:${port}`, 'DynamicUser=yes'),
  ]
  return {
    install: afterDownload(input, [writeCommands(files), 'systemctl enable --now mailscout-responder\n']),
    files,
    steps: [
      'Install Node.js 18 or later on the mail server; nothing else is needed.',
      'Run the commands under "install" there as root. They start the responder as a service after ' +
        `downloading ${programSource(input)}.`,
      `Configure your mail server to deliver ${input.address} by SMTP or LMTP to 127.0.0.1 port ` +
        `${port}. For Postfix, add this line to a table in transport_maps: ${input.address} ` +
        `smtp:[127.0.0.1]:${port}`,
      'Replies are sent through port 25 on the same host. To use another server, change "submit" in ' +
        `${configPath} and restart the service.`,
      ...senderSteps(input),
      lastStep,
    ],
  }
}
