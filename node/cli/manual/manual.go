package manual

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Command is what help knows of one command.
type Command struct{ Name, Args, Summary, Help string }

// Pages returns man pages by file name: the list of commands, one for each first word of them, and the configuration file.
func Pages(version string, commands []Command, configuration string) map[string]string {
	head := func(name string, section int, summary string) string {
		return fmt.Sprintf(".\\\" -*- coding: UTF-8 -*-\n.TH %s %d \"\" \"Fengsui %s\"\n.nh\n.ad l\n.SH NAME\n%s \\- %s\n", strings.ToUpper(name), section, version, name, summary)
	}
	pages := map[string]string{"fengsui.yaml.5": head("fengsui.yaml", 5, "configuration of a node") + ".SH DESCRIPTION\n.nf\n" + escape(configuration) + "\n.fi\n"}
	var index strings.Builder
	for _, c := range commands {
		word, _, _ := strings.Cut(c.Name, " ")
		file := "fengsui-" + word + ".1"
		if pages[file] == "" {
			pages[file] = head("fengsui-"+word, 1, "the commands that begin with "+word) + ".SH COMMANDS\n"
		}
		pages[file] += fmt.Sprintf(".SS %s: %s\n.B fengsui %[1]s\n%[3]s\n%s", c.Name, escape(c.Summary), escape(c.Args), paragraphs(c.Help))
		fmt.Fprintf(&index, ".TP\n.B %s\n%s; see\n.BR fengsui\\-%s (1)\n", c.Name, escape(c.Summary), word)
	}
	pages["fengsui.1"] = head("fengsui", 1, "security monitoring for government networks") + ".SH SYNOPSIS\n.B fengsui\nCOMMAND [\\-\\-json] …\n" +
		".SH COMMANDS\n" + index.String() + ".SH EXIT STATUS\n0 done, 1 failed, 2 wrong usage.\n.SH SEE ALSO\n.BR fengsui.yaml (5)\n"
	return pages
}

// paragraphs leaves those with indented lines, which are examples and tables, as they are laid out.
func paragraphs(help string) string {
	var b strings.Builder
	for p := range strings.SplitSeq(help, "\n\n") {
		if strings.Contains("\n"+p, "\n  ") {
			fmt.Fprintf(&b, ".PP\n.nf\n%s\n.fi\n", escape(p))
		} else {
			fmt.Fprintf(&b, ".PP\n%s\n", escape(p))
		}
	}
	return b.String()
}

func escape(s string) string {
	return `\&` + strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "\n.", "\n\\&.").Replace(s)
}

var flagName = regexp.MustCompile(`--[a-z][a-z0-9-]*`)

const bashScript = `_fengsui() {
	local word=${COMP_WORDS[COMP_CWORD]} before="${COMP_WORDS[*]:1:COMP_CWORD-1}" offers=
	if [[ $word == -* ]]; then
		case "$before " in
%s		esac
	else
		before=${before#help}
		case "${before# }" in
%s		esac
	fi
	mapfile -t COMPREPLY < <(compgen -W "$offers" -- "$word")
}
complete -o default -F _fengsui fengsui
`

// Bash returns a script that completes commands, the flags that their help names, and else files.
func Bash(commands []Command) string {
	next, flags := map[string][]string{}, map[string][]string{}
	for _, c := range commands {
		first, second, two := strings.Cut(c.Name, " ")
		if next[""] = append(next[""], first); two {
			next[first] = append(next[first], second)
		}
		flags[c.Name+" "] = flagName.FindAllString(c.Args+" "+c.Help+" --help", -1)
	}
	return fmt.Sprintf(bashScript, branches(flags, "*"), branches(next, ""))
}

// branches writes a case statement backwards, so that "upgrade status" is tried before "upgrade".
func branches(offers map[string][]string, rest string) string {
	var b strings.Builder
	for _, before := range slices.Backward(slices.Sorted(maps.Keys(offers))) {
		fmt.Fprintf(&b, "\t\t%q%s) offers=%q ;;\n", before, rest, strings.Join(slices.Compact(slices.Sorted(slices.Values(offers[before]))), " "))
	}
	return b.String()
}
