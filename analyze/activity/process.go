package activity

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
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
	described := program.Describe(path)
	d.actor.path = described.LowerPath
	d.actor.program = described.Name
	d.actor.kind = described.Kind
	d.actor.folder = described.Folder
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
	if d.actor.program == "" {
		d.actor.program = program.Name(programInLine)
		d.actor.kind = program.KindOf(programInLine, "" /* commandLine */)
	}
	d.setParent()
	d.actor.original = originalProgramName(d.eventData("OriginalFileName"), d.actor.program)
	// If the command line was not logged, report no command. Otherwise a rule would see a process without arguments.
	if line == "" {
		d.add(Activity{Category: ProcessCreation})
		return
	}
	name := cmp.Or(d.actor.original, d.actor.program)
	// A file's own version information shows what it is, wherever it lies.
	executable := cmp.Or(d.actor.path, programInLine)
	if d.actor.original != "" {
		executable = ""
	}
	script := cmdline.ParseWindowsProcess(name, executable, arguments)
	script.ResolvePaths(d.event.Text(event.ProcessWorkingDirectory))
	// Disguises records the obfuscation techniques that were found in the command. Renaming counts as one.
	if d.actor.isRenamed() {
		script.Disguises |= cmdline.Renamed
	}
	d.addDefinition(Activity{Category: ProcessCreation, Execution: Started}, &script)
	d.addCommand("process", &script)
	d.addEffects("process", &script)
}

// setParent records what the event says about the ancestors of its process.
func (d *deriver) setParent() {
	a := &d.actor
	parentPath := cmp.Or(d.event.Text(event.ProcessParentExecutable), d.event.Text(event.ProcessParentName))
	parent := program.Describe(strings.Trim(parentPath, "-?"))
	a.parent = parent.Name
	a.parentFolder = parent.Folder
	a.parentKind = parent.KindWith(d.event.Text(event.ProcessParentCommandLine))
	// An event that no tracker has seen, such as one of an earlier release, has no origin.
	a.origin = cmp.Or(a.origin, program.OriginOfChild(a.parentKind, ""))
	a.writerPath = d.event.Text(event.ProcessWrittenBy)
	a.elevatorPath = d.event.Text(event.ProcessElevatedBy)
}

// rank orders calls by how sure it is that they run. A rule reports only its first match, so the surest come first.
type rank uint8

const (
	directRank rank = iota
	scheduledRank
	conditionalRank
	dormantRank
)

var ranks = []rank{directRank, scheduledRank, conditionalRank, dormantRank}

func rankOf(call *cmdline.Call) rank {
	switch {
	case call.IsConditional:
		return conditionalRank
	case call.IsLoaded:
		return dormantRank
	case call.IsScheduled:
		return scheduledRank
	}
	return directRank
}

// execution returns how sure it is that code of this rank from a source has run.
func (r rank) execution(source string, script *cmdline.Script) Execution {
	switch {
	case r >= conditionalRank:
		return Loaded
	case r == scheduledRank || source != "process" || script.Unparsed:
		return Scripted
	}
	return Started
}

// isOnlyConditional reports whether all loaded calls of a script stand in branches.
func isOnlyConditional(script *cmdline.Script) bool {
	return !slices.ContainsFunc(script.Calls, func(call cmdline.Call) bool { return rankOf(&call) == dormantRank })
}

// addDefinition adds an activity that has a command line as a whole, with the first of its calls.
func (d *deriver) addDefinition(a Activity, script *cmdline.Script) {
	a.Command = script.Text
	a.Disguises = script.Disguises
	a.Script = script
	if len(script.Calls) > 0 {
		a.Call = &script.Calls[0]
	}
	d.add(a)
	if script.LoadedText != "" {
		a.Command = script.LoadedText
		a.Execution = Loaded
		a.IsConditional = isOnlyConditional(script)
		d.add(a)
	}
}

// addCommand adds an activity for each call of a script, and for the script as a whole. What has surely run comes first.
func (d *deriver) addCommand(source string, script *cmdline.Script) {
	if !d.wants(Command) {
		return
	}
	// The parser limits the calls, so they need no further limit.
	d.limit += len(script.Calls)
	for _, rank := range ranks {
		a := Activity{
			Category:      Command,
			CommandSource: source,
			Disguises:     script.Disguises,
			Execution:     rank.execution(source, script),
			IsConditional: rank == conditionalRank,
			Script:        script,
		}
		whole := ""
		if rank == directRank {
			whole = script.Text
		} else if rank == dormantRank && script.LoadedText != "" {
			whole = script.LoadedText
			a.IsConditional = isOnlyConditional(script)
		}
		for i := range script.Calls {
			if a.Call = &script.Calls[i]; rankOf(a.Call) == rank {
				a.Command = a.Call.Text
				d.add(a)
			}
		}
		// The first call often has the whole text already, as that of cmd /c does.
		isCovered := len(script.Calls) > 0 && whole == script.Calls[0].Text && len(script.Patterns) == len(script.Calls[0].Patterns)
		if whole != "" && !isCovered {
			a.Command = whole
			a.Call = nil
			d.add(a)
		}
	}
}

// addCommandLine is addCommand for a line that Windows will run.
func (d *deriver) addCommandLine(source, line string) {
	if line != "" && d.wants(Command) {
		script := cmdline.ParseWindowsLine(line)
		d.addCommand(source, &script)
	}
}

func (d *deriver) setLinuxActor() {
	d.actor.path = d.event.Text(event.ProcessExecutable)
	if d.actor.path != "" {
		described := program.Describe(d.actor.path)
		d.actor.program = path.Base(d.actor.path)
		d.actor.kind = described.Kind
		d.actor.folder = described.Folder
	}
	d.setParent()
}

func (d *deriver) readLinuxCommand() {
	line := strings.TrimSpace(d.event.Text(event.ProcessCommandLine))
	// Some exploits start a program without any argument, not even its name.
	if line == "" && d.event.Text(event.LogsourceCategory) == "process_creation" {
		line = d.event.Text(event.ProcessExecutable)
	}
	if line == "" {
		return
	}
	d.setLinuxActor()
	var script cmdline.Script
	source := "process"
	service := d.event.Text(event.LogsourceService)
	switch arguments := d.listArguments(); {
	case service == "inventory": // the command is set to start by itself, and may never have run
		source = "autorun"
		script = cmdline.ParseShell(line)
	case len(arguments) > 0:
		script = cmdline.ParseLinuxProcess(d.actor.path, arguments)
	case service == "cron", service == "history":
		script = cmdline.ParseShell(line)
	default:
		script = cmdline.ParseLinuxLine(d.actor.path, line)
	}
	if len(script.Calls) > 0 && d.actor.program == "" {
		d.actor.program = path.Base(cmdline.NormalizeUnix(script.Calls[0].Path))
		d.actor.kind = program.KindOf(d.actor.program, "" /* commandLine */)
	}
	script.ResolvePaths(d.event.Text(event.ProcessWorkingDirectory))
	d.addCommand(source, &script)
	// The process tracker rebuilds a pipeline whose elements were logged as separate processes.
	if line := d.event.TextOf("fengsui.process.pipeline"); line != "" {
		pipeline := cmdline.ParseShell(line)
		d.addCommand("script", &pipeline)
	}
}

// listArguments returns the arguments of the event's process, if the log has kept them apart.
func (d *deriver) listArguments() (arguments []string) {
	all := d.event.Fields()
	for i := range all {
		if all[i].Name() == event.ProcessArgs {
			arguments = append(arguments, string(d.event.Raw(&all[i])))
		}
	}
	return arguments
}

func (d *deriver) readLinuxFile() {
	if d.event.Text(event.EventAction) == "file-deleted" {
		return
	}
	d.setLinuxActor()
	d.add(Activity{
		Category:     FileWrite,
		Path:         d.event.Text(event.FilePath),
		PreviousPath: d.event.Text(event.FilePreviousPath),
	})
}
