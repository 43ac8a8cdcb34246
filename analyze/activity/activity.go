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
)

// Activity is one thing that an event reports. Texts are in lower case, except for a Linux command.
type Activity struct {
	Category Category

	Command       string // the command line; for Windows it is normalized like cmdline.Command.Text
	CommandSource string // process, script, service, task, wmi, autorun or sql
	// Disguises holds the obfuscation techniques that were found in the command.
	Disguises cmdline.Disguises

	// A program is a file name without its folder and without ".exe". OriginalProgram is the name in the file's version
	// information, which renaming does not change. TargetProgram is the program whose process was opened.
	Program, ParentProgram, OriginalProgram, TargetProgram string
	ProgramPath                                            string

	Service, Task string
	Key, Value    string // of a registry write; Key ends with the value's name, and Value is its data
	Share, Path   string
	Access        []string // the access rights, such as "read" and "write"
}

// Field appends the values of one of an activity's fields to a list.
type Field func(list []string, a *Activity) []string

var fields = map[string]Field{
	"Activity":        func(list []string, a *Activity) []string { return append(list, a.Category.String()) },
	"Command":         func(list []string, a *Activity) []string { return append(list, a.Command) },
	"CommandSource":   func(list []string, a *Activity) []string { return append(list, a.CommandSource) },
	"Disguises":       func(list []string, a *Activity) []string { return append(list, a.Disguises.Names()...) },
	"Program":         func(list []string, a *Activity) []string { return append(list, a.Program) },
	"ParentProgram":   func(list []string, a *Activity) []string { return append(list, a.ParentProgram) },
	"OriginalProgram": func(list []string, a *Activity) []string { return append(list, a.OriginalProgram) },
	"TargetProgram":   func(list []string, a *Activity) []string { return append(list, a.TargetProgram) },
	"ProgramPath":     func(list []string, a *Activity) []string { return append(list, a.ProgramPath) },
	"Service":         func(list []string, a *Activity) []string { return append(list, a.Service) },
	"Task":            func(list []string, a *Activity) []string { return append(list, a.Task) },
	"Key":             func(list []string, a *Activity) []string { return append(list, a.Key) },
	"Value":           func(list []string, a *Activity) []string { return append(list, a.Value) },
	"Share":           func(list []string, a *Activity) []string { return append(list, a.Share) },
	"Path":            func(list []string, a *Activity) []string { return append(list, a.Path) },
	"Access":          func(list []string, a *Activity) []string { return append(list, a.Access...) },
}

// actorFields describe the process that acted. Every category has them, as far as the event names that process.
var actorFields = []string{"Program", "ProgramPath", "ParentProgram", "OriginalProgram"}

// fieldNames lists the further fields of each category.
var fieldNames = map[Category][]string{
	Command:         {"Command", "CommandSource", "Disguises"},
	ProcessCreation: {"Command", "Disguises"},
	ServiceCreation: {"Service", "Command", "Disguises"},
	TaskCreation:    {"Task", "Command", "Disguises"},
	RegistryWrite:   {"Key", "Value"},
	ProcessOpen:     {"TargetProgram", "Access"},
	FileWrite:       {"Path"},
	ShareAccess:     {"Share", "Path", "Access"},
}

// categoryNames holds the names by which rules know the categories, in the order of their bits.
var categoryNames = []string{
	"command", "process_creation", "service_creation", "task_creation", "registry_write", "process_open", "file_write",
	"share_access", "activity",
}

// String returns the name of a single category, and "" for none.
func (c Category) String() string {
	if bit := bits.TrailingZeros16(uint16(c)); bit < len(categoryNames) {
		return categoryNames[bit]
	}
	return ""
}

// LookupCategory returns the category that a Sigma log source names, or 0 if it names none. Windows has all categories,
// and Linux has only Command.
func LookupCategory(product, name string) Category {
	bit := slices.Index(categoryNames, name)
	if bit < 0 {
		return 0
	}
	category := Category(1) << bit
	if product == "windows" || product == "linux" && category == Command {
		return category
	}
	return 0
}

// LookupField returns the Field with the given name, or nil if the category has no such field. Any has all fields.
func (c Category) LookupField(name string) Field {
	if c == Any || c != 0 && (slices.Contains(fieldNames[c], name) || slices.Contains(actorFields, name)) {
		return fields[name]
	}
	return nil
}
