#!/bin/sh
# Answers Postfix's policy questions (SMTPD_POLICY_README) from files in the folder $1: from the one named
# after the recipient's local part, or else from `everyone`. Without a file the recipient is accepted. The
# files are read for each question, so a change takes effect at once.
user=
while IFS= read -r line; do
  case $line in
    recipient=*/*) user= ;;
    recipient=*) user=${line#recipient=} user=${user%%@*} ;;
    '')
      for file in "$1/$user" "$1/everyone" /dev/null; do
        [ -f "$file" ] && break
      done
      answer=$(cat "$file")
      printf 'action=%s\n\n' "${answer:-DUNNO}"
      user=
      ;;
  esac
done
