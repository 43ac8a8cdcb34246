package activity

import (
	"cmp"
	"path"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/capture/event"
)

// shippedOriginalNames maps the Windows programs that ship under a name other than the OriginalFileName in their
// version information to that original name. These programs must not count as renamed.
var shippedOriginalNames = map[string]string{
	"magnify":    "screenmagnifier",
	"mavinject":  "mavinject64",
	"narrator":   "sr",
	"nbtstat":    "nbtinfo",
	"nltest":     "nltestrk",
	"schtasks":   "sctasks",
	"systeminfo": "sysinfo",
	"utilman":    "utilman2",
	"wmiadap":    "wmicookr",
}

// fileName returns the last element of a Windows path, in lower case.
func fileName(path string) string {
	return strings.ToLower(path[strings.LastIndexAny(path, `\/`)+1:])
}

func programName(path string) string { return strings.TrimSuffix(fileName(path), ".exe") }

// originalProgramName returns the program name in the OriginalFileName of a file's version information, or "" if there
// is none. Vendors also write names such as "pwsh.dll", "psexec.c" and "Cmd.Exe.MUI" there. program is the file's
// current name.
func originalProgramName(originalFileName, program string) string {
	name := strings.TrimSuffix(fileName(originalFileName), ".mui")
	for _, suffix := range []string{".exe", ".dll", ".c"} {
		name = strings.TrimSuffix(name, suffix)
	}
	switch name {
	case "", "?":
		return ""
	case shippedOriginalNames[program]:
		return program
	}
	return name
}

// setActor records the executable of the actor, the process that performs the event's activities. An activity is one
// behaviour that a log event records, such as running a command. A deriver collects the activities of one event.
func (d *deriver) setActor(path string) {
	d.actor.path = strings.ToLower(path)
	d.actor.program = programName(d.actor.path)
}

// isRenamed reports whether the name of the actor's executable differs from its original name. Trailing digits are
// ignored, so that a build such as procdump64 does not count as renamed.
func (a actor) isRenamed() bool {
	const buildSuffix = "0123456789"
	return a.original != "" && strings.TrimRight(a.original, buildSuffix) != strings.TrimRight(a.program, buildSuffix)
}

// readProcessStart derives the activities of a Windows process creation: the creation itself, its normalized command,
// and the effects of that command, which are the services, tasks and registry values that it creates.
func (d *deriver) readProcessStart() {
	// eventData returns a field of the event by its Windows name. sysmonText does the same, and also undoes Sysmon's
	// doubling of percent signs.
	d.setActor(d.eventData("Image"))
	line := d.sysmonText("CommandLine")
	programInLine, arguments := cmdline.CutProgram(line, fileName(d.actor.path))
	d.actor.program = cmp.Or(d.actor.program, programName(programInLine))
	d.actor.parent = programName(d.eventData("ParentImage"))
	d.actor.original = originalProgramName(d.eventData("OriginalFileName"), d.actor.program)
	// If the command line was not logged, report no command. Otherwise a rule would see a process without arguments.
	if line == "" {
		d.add(Activity{Category: ProcessCreation})
		return
	}
	command := cmdline.Normalize(cmp.Or(d.actor.original, d.actor.program) + " " + arguments)
	// Disguises records the obfuscation techniques that were found in the command. Renaming counts as one.
	if d.actor.isRenamed() {
		command.Disguises |= cmdline.Renamed
	}
	d.add(Activity{Category: ProcessCreation, Command: command.Text, Disguises: command.Disguises})
	d.addCommand("process", command)
	d.addEffects(command)
}

func (d *deriver) addCommand(source string, command cmdline.Command) {
	if command.Text != "" {
		d.add(Activity{Category: Command, CommandSource: source, Command: command.Text, Disguises: command.Disguises})
	}
}

func (d *deriver) readLinuxCommand() {
	command := cmdline.NormalizeUnix(d.event.Text(event.ProcessCommandLine))
	if command == "" {
		return
	}
	firstWord, _, _ := strings.Cut(command, " ")
	d.actor.path = d.event.Text(event.ProcessExecutable)
	d.actor.program = path.Base(cmp.Or(d.actor.path, firstWord))
	if parent := d.event.Text(event.ProcessParentExecutable); parent != "" {
		d.actor.parent = path.Base(parent)
	}
	d.add(Activity{Category: Command, CommandSource: "process", Command: command})
}
