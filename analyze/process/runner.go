package process

import (
	"strings"
	"time"

	"fengsui/analyze/program"
)

// These are the values of event.ProcessRunBy.
const (
	RunByScript    = "script"
	RunByStrayCode = "stray_code" // a program in a folder that users can write to, or a script where malware is dropped
)

// Logs often lack the start of a script. A shell is also taken to run one once it has started minQuickStarts programs in
// a row, each within maxScriptPause of the one before.
const (
	minQuickStarts = 3
	maxScriptPause = 3 * time.Second
)

// runner says what runs a process. A greater value overrides a lesser one.
type runner uint8

const (
	unknownRunner runner = iota
	scriptRunner
	strayRunner
)

func (r runner) String() string { return [...]string{"", RunByScript, RunByStrayCode}[r] }

// pace describes how quickly a process starts others.
type pace struct {
	lastStart   uint32 // in seconds; only differences are used
	quickStarts uint8
}

func (p *pace) addStart(at int64) {
	seconds := uint32(at / int64(time.Second))
	if pause := time.Duration(int32(seconds-p.lastStart)) * time.Second; pause.Abs() > maxScriptPause {
		p.quickStarts = 0
	}
	p.lastStart = seconds
	p.quickStarts = min(p.quickStarts+1, minQuickStarts+1)
}

// findRunner returns what runs the process p that a record starts. parent may be nil. isRepeat is set if the start has
// been counted already, as when two logs report it.
func findRunner(r *record, p, parent *process, isRepeat bool) runner {
	found := runnerOfCommand(p.kind, &r.self, r.isWindows)
	if parent == nil {
		return found
	}
	// In a container, a script may be process 1. The children of a real init belong to no session.
	isUnnamed := parent.executable == "" && (p.session != nil || !parent.startsUnrelatedTrees())
	if !isUnnamed && (parent.startsUnrelatedTrees() || parent.kind == program.Person) {
		return found
	}
	inherited := max(parent.runner, runnerOfCommand(parent.kind, &r.parent, r.isWindows))
	if parent.kind == program.Shell || isUnnamed {
		// Implants in PowerShell are as quick as scripts, and PowerShell logs its scripts itself.
		if !isRepeat && (!r.isWindows || isUnnamed || program.Describe(parent.executable).Name == "cmd") {
			parent.pace.addStart(r.time)
		}
		if parent.pace.quickStarts > minQuickStarts {
			inherited = max(inherited, scriptRunner)
		}
	} else if inherited == scriptRunner && program.Describe(parent.executable).Folder != program.System {
		return found // what an application does is not the work of the script that has started it
	}
	return max(found, inherited)
}

// runnerOfCommand returns what the program and the command line of a process show.
func runnerOfCommand(kind program.Kind, id *identity, isWindows bool) runner {
	if id.executable == "" {
		return unknownRunner
	}
	if folder := program.Describe(id.executable).Folder; folder != "" && !folder.IsProtected() {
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
