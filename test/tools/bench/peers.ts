/** The Debian packages of the programs that rows are compared with. */
import type { Wanted } from '../../installations/system/lab/install.ts'

export const nagiosPlugin = '/usr/lib/nagios/plugins/check_email_delivery'
export const exporter = '/usr/bin/prometheus-blackbox-exporter'

export const peerPackages: Record<'nagios' | 'exporter', readonly Wanted[]> = {
  nagios: [
    ['monitoring-plugins-contrib', nagiosPlugin],
    ['libmail-imapclient-perl', '/usr/share/perl5/Mail/IMAPClient.pm'],
    ['libio-socket-ssl-perl', '/usr/share/perl5/IO/Socket/SSL.pm'],
  ],
  exporter: [['prometheus-blackbox-exporter', exporter]],
}
