package process

import (
	"strings"

	"fengsui/analyze/program"
)

// These are the values of event.ProcessRunBy.
const (
	RunBySiteScript    = "site_script" // see program.IsSiteScript
	RunByScript        = "script"
	RunBySignedProgram = "signed_program" // a known vendor's program in a folder that users can write to
	RunByStrayCode     = "stray_code"     // a program in a folder that users can write to, or a script where malware is dropped
)

// runner says what runs a process. A greater value overrides a lesser one.
type runner uint8

const (
	unknownRunner runner = iota
	siteScriptRunner
	scriptRunner
	signedRunner
	strayRunner
)

func (r runner) String() string {
	return [...]string{"", RunBySiteScript, RunByScript, RunBySignedProgram, RunByStrayCode}[r]
}

// findRunner returns what runs the process p that a record starts. parent may be nil.
func findRunner(r *record, p, parent *process) runner {
	found := runnerOfCommand(p.kind, &r.self, r.isWindows)
	if parent == nil {
		return found
	}
	// In a container, a script may be process 1. The children of a real init belong to no session.
	isUnnamed := parent.executable == "" && (p.session != nil || !parent.startsUnrelatedTrees())
	if !isUnnamed && (parent.startsUnrelatedTrees() || parent.kind == program.Person) {
		return found
	}
	if parent.runner == signedRunner && isInWritableFolder(parent.executable) {
		return max(found, signedRunner)
	}
	inherited := max(parent.runner, runnerOfCommand(parent.kind, &r.parent, r.isWindows))
	isApplication := parent.kind != program.Shell && !isUnnamed && program.Describe(parent.executable).Folder != program.System
	if isApplication && inherited != strayRunner {
		return found // what an application does is not the work of the script that has started it
	}
	return max(found, inherited)
}

// runnerOfCommand returns what the program and the command line of a process show.
func runnerOfCommand(kind program.Kind, id *identity, isWindows bool) runner {
	if id.executable == "" {
		return unknownRunner
	}
	if isInWritableFolder(id.executable) {
		return strayRunner
	}
	if kind != program.Shell {
		return unknownRunner
	}
	switch path := findScript(id.commandLine, isWindows); {
	case path == "":
		return unknownRunner
	case program.IsStrayScript(path):
		return strayRunner
	case program.IsSiteScript(path):
		return siteScriptRunner
	}
	return scriptRunner
}

// findScript returns the script file that a shell's command line runs, or "".
func findScript(line string, isWindows bool) string {
	const maxWords = 12
	_, rest := cutWord(line)
	previous := ""
	hasCode := false // a POSIX shell has the option -c
	for range maxWords {
		var word string
		word, rest = cutWord(rest)
		isOption := strings.HasPrefix(word, "-") || len(word) == 2 && word[0] == '/'
		// Only PowerShell's options -ExecutionPolicy and -WindowStyle commonly have a value before the script.
		isValue := len(previous) > 1 && strings.ContainsAny(previous[1:2], "eEwW") && !strings.ContainsAny(word, "./")
		switch {
		case isOption:
			previous = word
			hasCode = hasCode || !strings.HasPrefix(word, "--") && strings.Contains(word, "c")
		case isValue, word == "&", word == "call":
			previous = ""
		case isScriptName(word) && !strings.ContainsAny(rest, "&;|"):
			return word
		case !isWindows && !hasCode && strings.Contains(word, "/") && !strings.Contains(word, "/fd/") && word != "/dev/stdin":
			return word // on Linux, a script needs no extension
		default:
			return ""
		}
	}
	return ""
}

func isScriptName(word string) bool {
	dot := strings.LastIndexByte(word, '.')
	switch strings.ToLower(word[max(dot, 0):]) {
	case ".sh", ".bash", ".bat", ".cmd", ".ps1":
		return true
	}
	return false
}

// cutWord returns the first word of a command line without its quotes, and the rest.
func cutWord(line string) (word, rest string) {
	line = strings.TrimLeft(line, " ")
	end := " "
	if strings.HasPrefix(line, `"`) {
		end = `"`
	}
	word, rest, _ = strings.Cut(strings.TrimLeft(line, `"`), end)
	return word, rest
}
