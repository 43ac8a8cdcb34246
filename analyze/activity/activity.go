// Package activity derives from a log event the behaviours that it records, such as running a command, creating a
// service or writing a registry value. One rule over these activities covers every log that records the behaviour.
//
// One event may yield several activities. Starting "reg add" for a Run key yields a process creation, a command, a
// registry write, and the command that the key will run. Activities are derived on demand and are never stored.
package activity

import (
	"math/bits"
	"slices"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
)

// Category is a kind of activity, or a set of kinds.
type Category uint16

// The categories.
const (
	Command Category = 1 << iota
	ProcessCreation
	ServiceCreation
	TaskCreation
	RegistryWrite
	ProcessOpen
	FileWrite
	ShareAccess
	// Any is the category of rules that read activities of all kinds. No activity has it.
	Any
	RegistryDeletion
)

// Activity is one thing that an event reports. Texts are in lower case, except for a Linux command.
type Activity struct {
	Category Category

	Command       string // the command line; for Windows it is normalized like cmdline.Command.Text
	CommandSource string // process, script, service, task, wmi, autorun or sql
	// Disguises holds the obfuscation techniques that were found in the command.
	Disguises cmdline.Disguises
	Execution Execution
	// IsConditional is set for loaded code that stands in a branch, and not in a function that nothing calls.
	IsConditional bool
	// Script is the parsed command line or script. Call is set if the activity stands for one of its calls.
	Script *cmdline.Script
	Call   *cmdline.Call

	// A program is a file name without its folder and without ".exe". OriginalProgram is the name in the file's version
	// information, which renaming does not change. TargetProgram is the program whose process was opened.
	Program, ParentProgram, OriginalProgram, TargetProgram string
	ProgramPath                                            string
	ProgramKind, ParentKind, Origin                        program.Kind
	ProgramFolder, ParentFolder                            program.Folder
	// WriterPath is the program that has written the process's program or script. ElevatorPath is the one that has made
	// a Linux process root.
	WriterPath, ElevatorPath string

	Service, Task string
	Key, Value    string // of a registry write; Key ends with the value's name, and Value is its data
	DeletedKey    string // the registry key or value that was deleted, in the form of Key
	Share, Path   string
	PreviousPath  string   // of a file that was renamed
	Access        []string // the access rights, such as "read" and "write"
}

// Execution says how sure it is that a command has run. The values are written to alerts: do not change them.
type Execution string

// The values of Execution. An activity that does not come from a command has none.
const (
	Started  Execution = "started"  // a process was started with it
	Scripted Execution = "scripted" // it stands in a script, a definition or text that was not understood
	Loaded   Execution = "loaded"   // it stands in a function or a branch, which may never run
)

// categoryNames holds the names by which rules know the categories, in the order of their bits.
var categoryNames = []string{
	"command", "process_creation", "service_creation", "task_creation", "registry_write", "process_open", "file_write",
	"share_access", "activity", "registry_deletion",
}

// String returns the name of a single category, and "" for none.
func (c Category) String() string {
	if bit := bits.TrailingZeros16(uint16(c)); bit < len(categoryNames) {
		return categoryNames[bit]
	}
	return ""
}

// LookupCategory returns the category that a Sigma log source names, or 0 if it names none. Windows has all categories,
// and Linux has commands and file writes.
func LookupCategory(product, name string) Category {
	bit := slices.Index(categoryNames, name)
	if bit < 0 {
		return 0
	}
	category := Category(1) << bit
	if product == "windows" || product == "linux" && category&(Command|FileWrite|Any) != 0 {
		return category
	}
	return 0
}
