# shellcheck shell=bash
# Completion of mk for bash. To load it: source <(mk completion bash)

_mk() {
  local line=${COMP_LINE:0:COMP_POINT} words answers answer
  # COMP_WORDS is not used, because bash also splits words at = and :.
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  local current=${words[-1]} program=${words[0]/#\~/$HOME}
  type -P "$program" >/dev/null || program=mk
  mapfile -t answers < <(MK_NO_BUILD=1 "$program" __complete "${words[@]:1}" 2>/dev/null)

  # Bash replaces only what follows the last of those characters.
  local kept=${current%"${current##*[=:]}"}
  COMPREPLY=()
  for answer in "${answers[@]}"; do
    case $answer in
      :files) compopt -o default 2>/dev/null ;;
      *)
        answer=${answer%%$'\t'*}
        printf -v answer %q "${answer#"$kept"}"
        COMPREPLY+=("$answer")
        ;;
    esac
  done
}

complete -F _mk mk
