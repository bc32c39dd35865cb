# shellcheck disable=SC2012 # The names are numbers.
# Sieve never tries again. So a test mail that cannot be answered waits here for the next that can.
exec >/dev/null 2>&1
export PATH=/usr/bin:/bin
[ -w "$state" ] || state=$HOME/.mailscout-responder
waiting=$state/waiting
mail=$(head -c 262144; cat >/dev/null)
mkdir -p "$waiting" && find "$waiting" -type f -mtime +0 -exec rm {} +
if printf '%s\n' "$mail" | "$command"; then
  for name in $(ls -t "$waiting" | head -n 5); do
    mv "$waiting/$name" "$waiting/.$name" || continue
    "$command" <"$waiting/.$name" || exec mv "$waiting/.$name" "$waiting/$name"
    rm "$waiting/.$name"
  done
else
  # If this fails too, Sieve leaves the mail in the mailbox.
  [ "$(ls "$waiting" | wc -l)" -lt 500 ] && printf '%s\n' "$mail" >"$waiting/$(date +%s).$$"
fi
