#!/bin/sh
# Moves money between the three accounts of setup.sql until it gets SIGTERM. After an error it goes
# on through the next node. It needs psql; on the demo, crdbsim will do.
set -u -f

export PGCONNECT_TIMEOUT=2

# run_sql URL STATEMENT
run_sql() {
  if command -v psql >/dev/null; then
    timeout 10 psql --no-psqlrc --no-password --quiet --command="$2" "$1"
  else
    address=${1#*@}
    timeout 10 crdbsim sql --insecure --host="${address%%/*}" -e "$2" >/dev/null
  fi
}

made=0
failed=0
trap 'echo "$made transfers were made, $failed failed"; exit 0' TERM

# One URL for each node.
# shellcheck disable=SC2086
set -- ${FAULTLINE_SQL_URLS:?run this with faultline run}

while :; do
  turn=$((made + failed))
  from=$((turn % 3 + 1))
  to=$((from % 3 + 1))
  amount=$((turn % 100 + 1))
  # One statement is one transaction: both accounts change, or neither.
  if run_sql "$1" "UPDATE bank.accounts
      SET balance = balance + CASE id WHEN $from THEN -$amount ELSE $amount END
      WHERE id IN ($from, $to)"; then
    made=$((made + 1))
  else
    failed=$((failed + 1))
    set -- "$@" "$1"
    shift
  fi
  # Money that nobody moves adds up too, and proves nothing.
  if [ "$made" -eq 0 ] && [ "$failed" -ge 5 ]; then
    echo "no transfer has worked; has setup.sql been run?"
    exit 1
  fi
  sleep 0.5
done
