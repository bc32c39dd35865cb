# ---- panels and stacks that write the mail server's configuration anew -----------------------------------

# Sets `stack`, what it `rewrites`, and where its `forwards` are set up.
find_stack() {
  stack=''
  if [ -f "$prefix/etc/mailinabox.conf" ]; then
    stack=Mail-in-a-Box rewrites="Postfix's settings at each update" forwards='under Mail > Aliases'
  elif [ -e "$prefix/usr/local/cpanel/cpanel" ]; then
    stack=cPanel rewrites='/etc/exim.conf at each update' forwards='under Email > Forwarders'
  elif [ -e "$prefix/usr/local/directadmin/directadmin" ]; then
    stack=DirectAdmin rewrites='/etc/exim.conf when it rebuilds Exim' forwards='under E-mail Manager > Forwarders'
  elif [ -f "$prefix/usr/local/psa/version" ] || [ -f "$prefix/opt/psa/version" ]; then
    stack=Plesk rewrites="Postfix's settings when it updates or repairs them"
    forwards='under Mail, on the Forwarding tab of an address'
  elif [ -f "$prefix/opt/zimbra/conf/zmconfigd.cf" ]; then
    stack=Zimbra rewrites="the settings of its own Postfix from LDAP" forwards='as a distribution list'
  fi
}

# Scripts that were written for earlier versions keep working, so only a person is stopped.
check_stack() {
  find_stack
  [ -n "$stack" ] || return 0
  warning="this server is managed by $stack, which rewrites $rewrites.
The responder would then get no more mail, and Mailscout would report an outage.
Use a monitor of the type Forward instead. In $stack, you set up its forward $forwards."
  if is_attended && [ "$force $dry_run" = 'no no' ] && [ ! -s "$config" ]; then
    fail "$warning
Nothing was changed. To install anyway, add --force."
  fi
  say "warning: $warning" >&2
}

is_attended() { [ -t 0 ] || [ -t 1 ]; }
