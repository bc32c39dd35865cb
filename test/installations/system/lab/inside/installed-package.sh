# In a box: an ordinary user runs the package that root has installed, backs it up, loses everything, restores
# it, and moves it to a PostgreSQL where he is no superuser.
#
#   installed-package.sh FOLDER NODE backup|restore
#
# With `backup` it ends after the backup.
set -eu
cd "$1"
exec 3>story >log 2>&1
mkdir -p /dev/shm && chmod 1777 /dev/shm
useradd --create-home hoster
export HOME=/home/hoster PATH="$1/prefix/bin:$PATH" MAILSCOUT_OPERATOR_KEY=0123456789+0123456789/0123456789=
mailscout="setpriv --reuid=hoster --regid=hoster --clear-groups mailscout"
data=$HOME/.local/share/mailscout/trial/coordinator
cd

api() {
  path=$1
  shift
  curl -fsS -H "authorization: Bearer $MAILSCOUT_OPERATOR_KEY" "http://127.0.0.1:8080/v1/$path" "$@"
}
first_id() { grep -o '"id":"[^"]*' | head -n 1 | cut -c 7-; }
await() { until "$@"; do kill -0 "$trial" && sleep 0.2 || { cat said && exit 1; }; done; }
has_samples() { curl -fsS http://127.0.0.1:8080/demo/bar | grep -q '"is_preparing":false'; }
start() {
  : >said
  $mailscout demo >said 2>&1 &
  trial=$!
  await grep -q 'is running' said
  await has_samples
}
stop() { kill "$trial" && wait "$trial"; }
# new_monitor NAME: waits until each of three regions has tested it by its timetable, which takes new orders.
new_monitor() {
  monitor=$(api monitors --json "{\"name\": \"$1\", \"kind\": \"roundtrip\", \"period_s\": 5, \"timeout_s\": 5,
    \"slow_s\": 4, \"customer_id\": \"$(api customers | first_id)\",
    $(api 'monitors?search=scout@customer.example' | grep -o '"target":{[^}]*}' | head -n 1)}" | first_id)
  await is_tested "$monitor"
  echo "$1: round trips from three regions" >&3
}
is_tested() {
  api "monitors/$1/results" | python3 -c 'import json, sys
results = json.load(sys.stdin)["data"]
sys.exit(len({r["region"] for r in results if (r["cause"], r["outcome"]) == ("slot", "ok")}) != 3)'
}

start
echo "monitors: $(api monitors/counts | grep -o '"monitors":[0-9]*' | head -n 1 | cut -d: -f2)" >&3
new_monitor installed
first=$monitor result=$(api "monitors/$monitor/results" | first_id)
for path in '' demo/bar.js demo/bar.css docs/ responder/install.sh responder/mailscout-responder.cjs responder/mailscout-responder.sh; do
  curl -fsSL -o /dev/null "http://127.0.0.1:8080/$path"
done
DATA_DIR=other $mailscout demo 2>&1 | grep -o 'PORT=.*' >&3
$mailscout mend
DATA_DIR=$data $mailscout backup nightly
if [ "$3" = backup ]; then
  stop
  exit
fi
new_monitor 'after the backup'
new_monitor 'and another'
stop

rm -r "$data"
DATA_DIR=$data $mailscout restore nightly
start
new_monitor restored
stop

bin=$(ls -d /usr/lib/postgresql/*/bin | head -n 1)
su postgres -c "cd /tmp && $bin/initdb -E UTF8 db && $bin/pg_ctl -D db -o '-k /tmp' -w start &&
  $bin/createuser -h /tmp --createrole hoster && $bin/createdb -h /tmp --owner hoster scout"
export DATABASE_URL=postgres://hoster@127.0.0.1/scout
DATA_DIR=$data $mailscout move
rm -r "$data/postgres"
start
new_monitor moved
echo "the result from before the backup: $(api "monitors/$first/results?limit=200" | grep -c "$result")" >&3
DATA_DIR=$data $mailscout backup nightly
stop
