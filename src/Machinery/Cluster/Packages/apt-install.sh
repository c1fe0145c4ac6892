#!/bin/sh
# apt-install.sh RECORD PACKAGE...: installs packages without starting or enabling their services.
# RECORD exists while dpkg works. Its first line names the new packages, and the others the links of the services that were enabled before.
# If it is still there, that installation was interrupted, and is finished first.
# shellcheck disable=SC2086 # Lists of packages are split into words.
record=$1
shift
# Debian's packages start their services unless systemd is offline and the run level has none.
export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 RUNLEVEL=1 NEEDRESTART_SUSPEND=1

apt_install() { apt-get install -y -qq --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 "$@"; }
enabled() { find /etc/systemd/system /etc/rc[2-5].d -type l \( -path '*.wants/*' -o -name 'S[0-9][0-9]*' \) 2>/dev/null; }
states() { [ -z "$packages" ] || dpkg-query --show --showformat='${db:Status-Status} ${binary:Package}\n' $packages 2>/dev/null; }

# Removes the links that enable the new services. Other links stay: another program may install something while apt waits for its lock.
disable() {
  units=$(dpkg-query --listfiles $packages 2>/dev/null | sed -nE 's,^(.*/systemd/system|/etc/init.d)/,,p')
  enabled | grep -vxF "$(sed 1d "$record")" | while read -r link; do
    echo "$units" | grep -qxF "$(basename "$(readlink "$link")")" || continue
    case $link in /etc/rc*) mv "$link" "${link%/*}/K${link##*/S}" ;; *) rm "$link" ;; esac
  done
}

# Runs a command. Even if it fails, disables the services, and deletes the record unless a package is still incomplete.
recorded() { # command...
  read -r packages <"$record"
  "$@"
  status=$?
  disable
  sync -f /etc /usr /var
  if ! states | grep -qvE '^(installed|not-installed|config-files) '; then rm "$record" && sync "${record%/*}"; fi
  return $status
}

finish_interrupted() {
  # This fails for packages whose dependencies are not unpacked yet, which apt then installs.
  dpkg --configure -a
  apt_install --fix-broken || return
  # What the scripts of the packages wrote may not have reached the disk.
  present=$(states | sed -n 's/^installed //p')
  apt_install --reinstall $present
}

[ ! -e "$record" ] || recorded finish_interrupted || exit
[ $# -gt 0 ] || exit 0
apt_install --download-only "$@" || exit
{
  apt-get install --simulate --no-install-recommends "$@" 2>/dev/null | sed -n 's/^Inst \([^ ]*\) (.*/\1/p' | xargs
  enabled
} >"$record"
# This includes apt's lists and downloads.
sync -f "$record" && recorded apt_install "$@"
