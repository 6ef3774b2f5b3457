/** Generates completion scripts for bash, zsh and fish from the definitions of the commands. */

import type { Command } from 'commander';

/** Commands by full name, such as `zabra tree ls`. */
type Commands = ReadonlyMap<string, Command>;

export function completionScript(shell: 'bash' | 'zsh' | 'fish', commands: Commands): string {
  if (shell === 'fish') return fishScript(commands);
  const prelude = shell === 'zsh' ? 'autoload -U +X bashcompinit && bashcompinit\n' : '';
  return prelude + bashScript(commands);
}

function wordsOf(command: Command): string {
  const help = command.createHelp();
  return help
    .visibleCommands(command)
    .map((child) => child.name())
    .concat(command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []))
    .join(' ');
}

function optionsOf(command: Command): string {
  const options = command.createHelp().visibleOptions(command);
  return options.flatMap(({ long }) => long ?? []).join(' ');
}

/** Where no word matches, `-o default` completes file names. */
function bashScript(commands: Commands): string {
  const cases = [...commands].map(([name, command]) => {
    return `    '${name}') names='${wordsOf(command)}' flags='${optionsOf(command)}' ;;`;
  });
  return `_zabra_describe() {
  case $1 in
${cases.join('\n')}
    *) return 1 ;;
  esac
}
_zabra() {
  local found=zabra names flags index current=\${COMP_WORDS[COMP_CWORD]}
  _zabra_describe zabra
  for ((index = 1; index < COMP_CWORD; index++)); do
    _zabra_describe "$found \${COMP_WORDS[index]}" || break
    found="$found \${COMP_WORDS[index]}"
  done
  if [[ $current == -* ]]; then names=$flags; fi
  COMPREPLY=($(compgen -W "$names" -- "$current"))
}
complete -o default -F _zabra zabra
`;
}

function fishScript(commands: Commands): string {
  const cases = [...commands].map(([name, command]) => {
    const words = `${wordsOf(command)} ${optionsOf(command)}`.trim();
    return `    case '${name}'\n      printf '%s\\n' ${words || "''"}`;
  });
  return `function __zabra_describe
  switch $argv[1]
${cases.join('\n')}
    case '*'
      return 1
  end
end
function __zabra_words
  set -l found zabra
  for word in (commandline -opc)[2..-1]
    __zabra_describe "$found $word" >/dev/null; or break
    set found "$found $word"
  end
  __zabra_describe $found
end
complete -c zabra -a '(__zabra_words)'
`;
}
