package cmdline

import (
	"slices"
	"strings"
)

// shortOptions maps the long options of Linux programs to their short forms, as pairs of words.
var shortOptions = map[string][]string{
	"rm":     strings.Fields("--recursive -r -R -r --force -f"),
	"cp":     strings.Fields("--recursive -r -R -r"),
	"grep":   strings.Fields("--recursive -r -R -r"),
	"ln":     strings.Fields("--symbolic -s --force -f"),
	"sed":    strings.Fields("--in-place -i"),
	"base64": strings.Fields("--decode -d -D -d"),
	"touch":  strings.Fields("--reference -r --date -d"),
	"curl": strings.Fields("--output -o --upload-file -T --form -F --data -d --data-binary -d --user -u " +
		"--remote-name -O"),
	"wget":     strings.Fields("--output-document -O --directory-prefix -P"),
	"nc":       strings.Fields("--exec -e --sh-exec -c --listen -l"),
	"useradd":  strings.Fields("--uid -u --shell -s --groups -G"),
	"adduser":  strings.Fields("--uid -u --shell -s"),
	"usermod":  strings.Fields("--uid -u --shell -s --groups -G"),
	"chsh":     strings.Fields("--shell -s"),
	"install":  strings.Fields("--mode -m"),
	"iptables": strings.Fields("--flush -F --table -t"),
	"nsenter":  strings.Fields("--target -t"),
	"docker":   strings.Fields("--volume -v"),
	"podman":   strings.Fields("--volume -v"),
	"nerdctl":  strings.Fields("--volume -v"),
	"mount":    strings.Fields("-B --bind --options -o"),
	"sudo":     strings.Fields("--user -u --chroot -R"),
}

// AppendTerms appends the call's arguments in a form that does not depend on their order or spelling:
//
//   - An operand is a term as it is.
//   - An option begins with a dash, also where Windows has a slash. Letters that are written together, as in -rf, are
//     terms of their own too. A well-known long option also gives its short form.
//   - An option that is followed by a value also gives "-option=value", however the two are joined.
func (c *Call) AppendTerms(terms []string) []string {
	for i, argument := range c.Arguments {
		// What follows a script's name belongs to that script.
		if c.Program == "powershell" && i > 1 && c.Arguments[i-2] == "-file" {
			return append(terms, c.Arguments[i:]...)
		}
		next := ""
		if i+1 < len(c.Arguments) && !c.isOption(c.Arguments[i+1]) {
			next = c.Arguments[i+1]
		}
		switch {
		case !c.isOption(argument):
			terms = append(terms, argument)
			if !c.isPOSIX && strings.HasSuffix(argument, "=") { // as in "sc create x binpath= y"
				terms = append(terms, argument+next)
			}
		case c.hasPOSIXOptions():
			terms = c.appendPOSIXOption(terms, argument, next)
		default:
			terms = appendWindowsOption(terms, argument, next)
		}
	}
	return terms
}

func (c *Call) hasPOSIXOptions() bool { return c.isPOSIX || c.Program == "curl" || c.Program == "ssh" }

func (c *Call) isOption(argument string) bool {
	return len(argument) > 1 && (argument[0] == '-' || argument[0] == '/' && !c.hasPOSIXOptions())
}

// appendOption appends an option and, unless value is empty, the option with its value.
func appendOption(terms []string, option, value string) []string {
	if value == "" {
		return append(terms, option)
	}
	return append(terms, option, option+"="+value)
}

func appendWindowsOption(terms []string, argument, next string) []string {
	if end := strings.IndexAny(argument, ":="); end > 0 {
		value := argument[end+1:]
		switch {
		case value == "":
			return appendOption(terms, withDash(argument[:end]), next)
		case argument[0] == '-' && argument[end] == '=': // it has its form already
			return append(terms, argument[:end], argument, value)
		}
		return append(appendOption(terms, withDash(argument[:end]), value), value)
	}
	// Switches may be written together, as in /s/q.
	if argument[0] == '/' && strings.Contains(argument[1:], "/") {
		for name := range strings.SplitSeq(argument[1:], "/") {
			terms = append(terms, "-"+name)
		}
		return terms
	}
	return appendOption(terms, withDash(argument), next)
}

func withDash(option string) string {
	if option[0] == '-' {
		return option
	}
	return "-" + option[1:]
}

// maxClusterLetters is the most options that are taken to be written together. A longer word is one option.
const maxClusterLetters = 6

func (c *Call) appendPOSIXOption(terms []string, argument, next string) []string {
	add := func(option, value string) {
		terms = appendOption(terms, option, value)
		pairs := shortOptions[c.Program]
		if i := slices.Index(pairs, option); i >= 0 && i%2 == 0 {
			terms = appendOption(terms, pairs[i+1], value)
		}
	}
	option, value, hasValue := strings.Cut(argument, "=")
	if hasValue {
		add(option, value)
		terms = append(terms, value)
	} else {
		add(option, next)
	}
	end := 1
	for isLetter(byteAt(argument, end)) {
		end++
	}
	if end == 1 || end > maxClusterLetters+1 || len(argument) == 2 {
		return terms
	}
	for i := 1; i < end-1; i++ {
		add("-"+argument[i:i+1], "")
	}
	// The last letter has the value, which may be attached, as in -e/bin/sh.
	if end < len(argument) {
		next = strings.TrimPrefix(argument[end:], "=")
	}
	add("-"+argument[end-1:end], next)
	return terms
}

// slashSwitchPrograms are the programs of Windows whose switches may begin with a slash or a dash, and whose arguments hold no
// other program's options.
var slashSwitchPrograms = newSet("net ipconfig whoami dnscmd mavinject mstsc dsacls netdom auditpol gpresult cmdkey tscon wusa " +
	"appcmd bcdedit wevtutil taskkill tasklist icacls takeown nltest vssadmin cipher regedit")

// spellWithSlashes writes the switches of Windows's own programs as their manuals do.
func (c *command) spellWithSlashes(name string) {
	if c.syntax == posixSyntax || !slashSwitchPrograms[name] {
		return
	}
	c.words = slices.Clone(c.words)
	for i := 1; i < len(c.words); i++ {
		if w := &c.words[i]; byteAt(w.raw, 0) == '-' && isLetter(byteAt(w.raw, 1)) && byteAt(w.text, 0) == '-' {
			w.raw = "/" + w.raw[1:]
			w.text = "/" + w.text[1:]
		}
	}
}

// withoutErrorRedirection removes a trailing 2>&1 from the arguments of a process. Web shells append it to every
// command, also where no shell reads it.
func withoutErrorRedirection(words []word) []word {
	last := len(words) - 1
	if last < 1 || !strings.HasPrefix(words[last].raw, "2>") {
		return words
	}
	if slices.Contains([]string{"2>&1", "2>nul", "2>/dev/null"}, strings.ToLower(words[last].raw)) {
		return words[:last]
	}
	return words
}
