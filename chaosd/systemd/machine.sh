# shellcheck shell=bash
# Everything that chaosd does on a machine. A root shell there reads these functions once, and then
# gets lines of the form `call NUMBER UNIT VERB ARGUMENT...`. No verb waits for a unit.
#
# A fault is a folder in /run/faultline, a transient timer that runs `undo`, and either a signal or
# a drop-in under /run. All of that is in memory, so a reboot leaves nothing behind.

shopt -s extglob nullglob

prepare() {
  export LC_ALL=C
  declare -gA is
  faults=/run/faultline
}

fail() { echo "$*" >&2; return 1; }
ctl() { timeout 15 systemctl --no-ask-password "$@"; }

# Sets `now` to the milliseconds since the boot. A step of the wall clock does not change them.
read_clock() {
  read -r now _ </proc/uptime
  now=$((10#${now/./} * 10))
}

# Fills `is` with the unit's properties. `run` names one run of its process, also after its end.
read_unit() {
  local line boot
  is=()
  while IFS= read -r line; do is[${line%%=*}]=${line#*=}; done < <(ctl show \
    -p LoadState,ActiveState,Result,Job,MainPID,ExecMainCode,ExecMainStatus,ExecStart,Restart \
    -p ExecMainStartTimestampMonotonic,ControlGroup,UnitFileState,NeedDaemonReload,WantedBy \
    -p RequiredBy,BoundBy,ConsistsOf,PrivateTmp,IPAddressAllow,CPUQuotaPerSecUSec,MemoryMax \
    -p TasksAccounting,MemoryCurrent \
    -p IOReadBandwidthMax,IOWriteBandwidthMax,IOReadIOPSMax,IOWriteIOPSMax -- "$unit")
  [[ ${is[ActiveState]} ]] || fail "systemd does not respond" || return
  read -r boot </proc/sys/kernel/random/boot_id
  run=${boot%%-*}/${is[ExecMainStartTimestampMonotonic]}
}

has_process() { [[ ${is[MainPID]:-0} != 0 ]]; }
is_frozen() { local stat; read -r stat <"/proc/$1/stat" && [[ ${stat##*) } == T* ]]; } 2>/dev/null
is_starting() { [[ ${is[ActiveState]} == activating || ${is[ActiveState]} != deactivating && ${is[Job]} ]]; }

# Sets `cgroup` to the unit's folder for one controller. Only cgroups v1 have a folder for each.
find_cgroup() {
  cgroup=/sys/fs/cgroup
  [[ -e $cgroup/cgroup.controllers ]] || cgroup+=/$1
  cgroup+=${is[ControlGroup]:-/none}
}

# ---- Looking ---------------------------------------------------------------------------------------

# Every reply ends with this.
look() {
  local name pid words word count=0 file
  read_unit || return
  read_clock
  for name in "${!is[@]}"; do echo "$name=${is[$name]}"; done
  printf '%s\n' "run=$run" "now=$now" "hostname=$HOSTNAME"
  ! is_starting || echo starting=yes
  for file in "$faults/$unit"/*/mark; do read -r word <"$file" && echo "fault=$word"; done
  has_process || return 0
  find_cgroup systemd
  while read -r pid && ((count++ < 64)); do
    words=running
    ! is_frozen "$pid" || words=paused
    while IFS= read -r -d '' word; do words+=$'\x1f'${word//$'\n'/ }; done <"/proc/$pid/cmdline"
    echo "process=$words"
  done <"$cgroup/cgroup.procs"
}

# describe HOST: what seldom changes. The node advertises HOST, which may be outside a NAT.
describe() {
  local word controller
  echo "systemd=$(ctl show --value -p Version)"
  echo "cpus=$(getconf _NPROCESSORS_ONLN)"
  echo "memory=$(($(getconf _PHYS_PAGES) * $(getconf PAGESIZE)))"
  for word in $(hostname -I) $(timeout 2 getent ahosts -- "$1" | cut -d' ' -f1); do echo "address=$word"; done
  if [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then
    for controller in unified $(</sys/fs/cgroup/cgroup.controllers); do echo "controller=$controller"; done
  else
    for controller in /sys/fs/cgroup/*/cgroup.procs; do controller=${controller%/*} && echo "controller=${controller##*/}"; done
  fi
}

# examine STORE...: what a plan must know. Each store may be relative to the node's folder.
examine() {
  local store other
  read_unit || return
  for store; do
    store=$(cd "/proc/${is[MainPID]}/cwd" && realpath -m -- "$store") || return
    echo "store=$store"
    echo "disk=$(findmnt -nvfo SOURCE -T "$store")"
  done
  echo "system_disk=$(findmnt -nvfo SOURCE -T /var/log)"
  for other in ${is[RequiredBy]} ${is[BoundBy]} ${is[ConsistsOf]}; do
    ! ctl is-active --quiet -- "$other" || echo "dependent=$other"
  done
}

# ---- Faults ----------------------------------------------------------------------------------------
# These have $id, and from the fault's folder $effect, $witness, $kill_at and $ours.

limit_files() {
  case $effect in
    cpu) find_cgroup cpu && files=("$cgroup"/cpu.@(max|cfs_quota_us)) ;;
    memory) find_cgroup memory && files=("$cgroup"/memory.@(max|limit_in_bytes)) ;;
    disk) find_cgroup blkio && files=("$cgroup"/@(io.max|blkio.throttle.*_device)) ;;
  esac
}

# Prints what the kernel has of the fault's drop-in. systemd goes on without a firewall or a limit
# that it cannot set up, so its own word proves nothing. The witness is an address on loopback.
kernel_shows() {
  if [[ $effect == network ]]; then
    find_cgroup unified
    (echo "$BASHPID" >"$cgroup/cgroup.procs" && echo >"/dev/udp/$witness/9") 2>&1 | grep -o 'not permitted'
  else
    limit_files
    grep -Hv '^max\|^-1' /dev/null "${files[@]}"
  fi
}

# Applies settings to the running unit, which a reload does not do in every version of systemd. The
# files of set-property are put back as they were, or they would go on overriding the unit file.
apply_now() {
  mkdir "$dir/saving" && { [[ ! -d $control ]] || cp -a "$control" "$dir/saving"; } && mv "$dir/saving" "$dir/saved" &&
    ctl set-property --runtime -- "$unit" "$@" && restore_control_files
}

restore_control_files() {
  rm -rf "$dir/saving"
  [[ -d $dir/saved ]] || return 0
  rm -rf "$control" && { [[ ! -d $dir/saved/$unit.d ]] || cp -a "$dir/saved/$unit.d" "$control"; } && rm -r "$dir/saved"
}

is_applied() { [[ -e $dir/during && $(kernel_shows) == "$(<"$dir/during")" ]]; }

# begin ID OWNER MARK EFFECT RUN NOT_AFTER ENDS_AT GRACE [SETTING...]. Times are as `now`.
begin() {
  local owner=$2 mark=$3 effect=$4 expected=$5 not_after=$6 ends_at=$7 grace=$8 witness seconds other shown
  shift 8
  [[ ! -d $dir ]] || return 0
  read_unit && read_clock || return
  ((now <= not_after)) || fail "the order arrived too late" || return
  has_process && [[ $run == "$expected" ]] || fail "$unit has stopped or restarted since the plan" || return
  for other in "$faults/$unit"/*/mark; do
    [[ $(<"$other") == "$owner "* ]] || fail "another chaosd has a fault on $unit" || return
  done

  witness=127.$((RANDOM % 254 + 1)).$((RANDOM % 256)).$((RANDOM % 254 + 1))
  mkdir -p "$dir" &&
    printf '%s=%q\n' effect "$effect" witness "$witness" kill_at $((now + grace)) >"$dir/facts" &&
    { shopt -p extglob nullglob && declare -f && printf 'prepare; unit=%q; until act undo %q; do sleep 1; done\n' "$unit" "$id"; } >"$dir/undo" &&
    echo "$owner $mark" >"$dir/mark" || return
  # A reload restarts the first clock of a timer, and a step of the time shifts the second.
  seconds=$(((ends_at - now) / 1000 + 1))
  timeout 15 systemd-run --quiet --collect --unit="faultline-$id" --description="Undo Faultline's fault on $unit" \
    --on-active="$((seconds < 1 ? 1 : seconds))" --on-calendar="$(date -ud "$((seconds + 1)) seconds" '+%F %T UTC')" \
    --timer-property=AccuracySec=100ms -p Restart=on-failure -p RestartSec=3 "$BASH" "$dir/undo" &&
    ctl is-active --quiet "faultline-$id.timer" || { rm -r "$dir"; fail "its timer could not be armed"; } || return

  case $effect in
    pause) echo "ours=$run" >>"$dir/facts" && ctl kill -s STOP -- "$unit" ;;
    stop | kill)
      [[ $effect == stop ]] || ctl kill -s KILL -- "$unit" 2>/dev/null
      # systemd restarts no unit that it was told to stop. A run that has slipped in is ours too.
      ctl stop --no-block -- "$unit" && read_unit && echo "ours=$run" >>"$dir/facts"
      ;;
    *)
      kernel_shows >"$dir/before"
      [[ $effect != network ]] || set -- "$@" "IPAddressDeny=$witness"
      mkdir -p "${drop_in%/*}" && printf '%s\n' '[Service]' "$@" >"$drop_in" && apply_now "$@" || return
      shown=$(kernel_shows)
      [[ ! $shown || $shown == "$(<"$dir/before")" ]] || echo "$shown" >"$dir/during"
      ;;
  esac
}

# systemd forgets the last run of a stopped unit that nothing refers to.
is_our_run() { [[ $run == "${ours:-$run}" || $run == */0 && ${is[ActiveState]} == inactive ]]; }

# Kills a node that has had its time to drain. The unit's own limit may be five minutes.
end_drain() {
  read_clock
  [[ $effect == @(stop|kill) && ${is[ActiveState]} == deactivating ]] && is_our_run && ((now >= ${kill_at:-0})) &&
    ctl kill -s KILL -- "$unit" 2>/dev/null
}

# check ID: prints `effect=seen`, `effect=awaited`, or why the effect is gone.
check() {
  read_unit || return
  if [[ ! -d $dir ]]; then
    echo "effect=its machine has undone it, or was rebooted"
  elif ! ctl is-active --quiet "faultline-$id.timer"; then
    echo "effect=the timer that undoes it is no longer armed"
  elif [[ $effect == @(stop|kill|pause) ]] && { ! is_our_run || [[ $effect != pause && ${is[ActiveState]} == activ* ]]; }; then
    echo "effect=someone else has started $unit"
  elif [[ $effect == @(stop|kill) ]]; then
    end_drain
    if has_process; then echo effect=awaited; else echo effect=seen; fi
  elif [[ $effect == pause ]]; then
    if is_frozen "${is[MainPID]}"; then echo effect=seen; else echo "effect=$unit is not paused"; fi
  elif ! has_process; then
    echo effect=awaited
  elif is_applied; then
    echo effect=seen
  else
    echo "effect=the kernel does not apply what systemd was told"
  fi
}

# systemd leaves the limits of a disk in place when their setting is gone.
restore_disk_limits() {
  local file limits none=0
  while IFS= read -r limits; do
    file=${limits%%:+([0-9]):*} limits=${limits#"$file":}
    [[ $file != *io.max ]] || none='rbps=max wbps=max riops=max wiops=max'
    echo "${limits%% *} $none" >"$file"
  done < <(kernel_shows)
  while IFS= read -r limits; do
    file=${limits%%:+([0-9]):*}
    echo "${limits#"$file":}" >"$file"
  done <"$dir/before"
}

remove_drop_in() {
  local nudge
  [[ $effect != disk ]] || restore_disk_limits 2>/dev/null
  rm -f "$drop_in"
  rmdir "${drop_in%/*}" 2>/dev/null
  restore_control_files && ctl daemon-reload && read_unit || return
  if has_process && { [[ ! -e $dir/during ]] || is_applied; }; then
    # Any setting makes systemd apply all of them again, but it leaves a firewall without rules alone.
    nudge=TasksAccounting=${is[TasksAccounting]}
    [[ $effect != network ]] || nudge=IPAddressDeny=0.0.0.1
    apply_now "$nudge" && ctl daemon-reload || return
    ! is_applied || fail "the kernel still applies it" || return
  fi
  rm "$dir/before"
}

# Whether the fault is why the node is down. What someone else has stopped is left alone.
is_down_by_fault() {
  case $effect in
    cpu | network) return 1 ;;
    stop | kill) ! is_our_run || return 0 ;;
    memory) [[ ${is[Result]} != signal ]] || return 0 ;;
  esac
  [[ ${is[ActiveState]} == failed && ${is[Result]} == @(exit-code|core-dump|oom-kill|start-limit-hit) ]] &&
    [[ $effect != @(stop|kill) || -e $dir/started ]]
}

# undo ID: takes the next step, and succeeds once the node is whole. The folder and the timer stay
# until then. It fails with 2 if it only has to be called again.
undo() {
  [[ -d $dir ]] || return 0
  read_unit && read_clock || return
  [[ ! -e $dir/before ]] || remove_drop_in || return
  if [[ $effect == pause ]] && is_our_run && is_frozen "${is[MainPID]}"; then
    ctl kill -s CONT -- "$unit" || return
    # A node that wakes may take the pause for a stalled disk, and exit.
    [[ ${is[Restart]} == @(always|on-failure) ]] || echo "watch_until=$((now + 3000))" >>"$dir/facts"
    fail "$unit is waking" || return 2
  elif [[ $effect == @(stop|kill) && ${is[ActiveState]} == deactivating ]] && is_our_run; then
    end_drain
    fail "$unit is still stopping" || return 2
  elif ! has_process && is_starting && [[ $effect != @(cpu|network) ]]; then
    fail "$unit is starting" || return 2
  elif ! has_process && is_down_by_fault; then
    : >"$dir/started"
    start || return
    fail "$unit is starting" || return 2
  elif has_process && ((now < ${watch_until:-0})); then
    fail "$unit has just woken" || return 2
  fi
  ctl stop "faultline-$id.timer" 2>/dev/null
  rm -r "$dir"
  rmdir "${dir%/*}" 2>/dev/null || true
}

# With Type=notify a start would wait for a quorum, which may need the next machine's start.
start() {
  ctl reset-failed -- "$unit" 2>/dev/null
  ctl start --no-block -- "$unit"
}

wake() { ctl kill -s CONT -- "$unit"; }

# act VERB ID ARGUMENT...: runs a verb for one fault, while neither chaosd nor a timer runs another.
act() (
  id=$2
  dir=$faults/$unit/$id
  drop_in=/run/systemd/system/$unit.d/zz-faultline-$id.conf
  control=/run/systemd/system.control/$unit.d
  [[ -d $faults ]] || mkdir -m 700 "$faults"
  exec 9<"$faults" && flock -w 15 9 || exit
  # shellcheck disable=SC1091  # `begin` writes it.
  [[ ! -e $dir/facts ]] || source "$dir/facts"
  "$@"
)

call() {
  local number=$1 unit=$2 said status
  shift 2
  { said=$("$@" 2>&1 >&3 </dev/null); } 3>&1
  status=$?
  look 2>/dev/null </dev/null
  printf '%s\n' "said=${said//$'\n'/ }" "status=$status" "end=$number"
}

prepare
