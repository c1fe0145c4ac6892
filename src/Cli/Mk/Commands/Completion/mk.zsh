#compdef mk
# Completion of mk for zsh. To load it: source <(mk completion zsh)

_mk() {
  local answer program=${~words[1]}
  local -a candidates
  whence -p -- "$program" >/dev/null || program=mk
  for answer in "${(@f)$(MK_NO_BUILD=1 "$program" __complete "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)}"; do
    if [[ $answer == :files ]]; then
      compset -P '-*='
      _files
      return
    fi
    [[ -n $answer ]] && candidates+=("${${answer//:/\\:}/$'\t'/:}")
  done
  _describe mk candidates
}

if [[ $funcstack[1] == _mk ]]; then
  _mk "$@"
else
  compdef _mk mk
fi
