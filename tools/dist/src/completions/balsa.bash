# Completes balsa, balsactl and balsautl: source this file, or install it under these names in bash-completion's directory.
# In zsh, first run: autoload -U +X bashcompinit && bashcompinit. Each shell reads the help of a command only once.

_balsa_flags() {
  [ -n "${_balsa_known:-}" ] || _balsa_known=$(balsa --help | sed -n 's/^  \(--[a-z0-9-]*\).*/\1/p')
  COMPREPLY=($(compgen -W "$_balsa_known" -- "${COMP_WORDS[COMP_CWORD]}"))
}

_balsautl_commands() {
  [ -n "${_balsautl_known:-}" ] || _balsautl_known=$(balsautl --help | sed -n 's/^  \([a-z][a-z-]*\)  .*/\1/p')
  [ "$COMP_CWORD" -ne 1 ] || COMPREPLY=($(compgen -W "$_balsautl_known" -- "${COMP_WORDS[1]}"))
}

# Loads balsactl's own completion, which replaces this function; status 124 makes the shell retry with it.
_balsactl_first() {
  . <(balsactl completion bash) && return 124
}

complete -o default -F _balsa_flags balsa
complete -o default -F _balsautl_commands balsautl
complete -F _balsactl_first balsactl
