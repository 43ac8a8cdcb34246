package activity

import (
	"path"
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
)

// Field appends the values of one of an activity's fields to a list.
type Field func(list []string, a *Activity) []string

var fields = map[string]Field{
	"Activity":        func(list []string, a *Activity) []string { return append(list, a.Category.String()) },
	"Command":         func(list []string, a *Activity) []string { return append(list, a.Command) },
	"CommandSource":   func(list []string, a *Activity) []string { return append(list, a.CommandSource) },
	"Disguises":       func(list []string, a *Activity) []string { return append(list, a.Disguises.Names()...) },
	"Execution":       func(list []string, a *Activity) []string { return append(list, string(a.Execution)) },
	"Program":         func(list []string, a *Activity) []string { return append(list, a.Program) },
	"ParentProgram":   func(list []string, a *Activity) []string { return append(list, a.ParentProgram) },
	"OriginalProgram": func(list []string, a *Activity) []string { return append(list, a.OriginalProgram) },
	"TargetProgram":   func(list []string, a *Activity) []string { return append(list, a.TargetProgram) },
	"ProgramPath":     func(list []string, a *Activity) []string { return append(list, a.ProgramPath) },
	"ProgramKind":     func(list []string, a *Activity) []string { return append(list, string(a.ProgramKind)) },
	"ProgramFolder":   func(list []string, a *Activity) []string { return a.ProgramFolder.AppendNames(list) },
	"ParentKind":      func(list []string, a *Activity) []string { return append(list, string(a.ParentKind)) },
	"ParentFolder":    func(list []string, a *Activity) []string { return a.ParentFolder.AppendNames(list) },
	"Origin":          func(list []string, a *Activity) []string { return append(list, string(a.Origin)) },
	"Writer":          func(list []string, a *Activity) []string { return appendProgram(list, a.WriterPath) },
	"Elevator":        func(list []string, a *Activity) []string { return appendProgram(list, a.ElevatorPath) },
	"Service":         func(list []string, a *Activity) []string { return append(list, a.Service) },
	"Task":            func(list []string, a *Activity) []string { return append(list, a.Task) },
	"Key":             func(list []string, a *Activity) []string { return append(list, a.Key) },
	"DeletedKey":      func(list []string, a *Activity) []string { return append(list, a.DeletedKey) },
	"Value":           func(list []string, a *Activity) []string { return append(list, a.Value) },
	"Share":           func(list []string, a *Activity) []string { return append(list, a.Share) },
	"Access":          func(list []string, a *Activity) []string { return append(list, a.Access...) },
	"Path":            appendPaths,
	"PathFolder":      appendPathFolders,
	"Output":          ofCall(func(list []string, c *cmdline.Call) []string { return append(list, c.Writes...) }),
	"OutputFolder":    appendPathFolders,
	"OutputMode":      ofCall(appendOutputMode),
	"AddedExtension":  appendAddedExtension,
	"Tools":           appendTools,
	"SearchPattern":   appendPatterns,
	"Tool":            ofCall(func(list []string, c *cmdline.Call) []string { return append(list, c.Program) }),
	"ToolKind": ofCall(func(list []string, c *cmdline.Call) []string {
		return append(list, string(program.Describe(c.Program).Kind))
	}),
	"ToolFolder": ofCall(func(list []string, c *cmdline.Call) []string {
		return program.Describe(c.Path).Folder.AppendNames(list)
	}),
	"Arguments":      ofCall(func(list []string, c *cmdline.Call) []string { return c.AppendTerms(list) }),
	"Input":          ofCall(func(list []string, c *cmdline.Call) []string { return append(list, c.Inputs...) }),
	"ArgumentFolder": ofCall(appendArgumentFolders),
	"Destination":    ofCall(appendDestinations),
	"PipedTo":        ofCall(appendConsumers),
}

// actorFields describe the process that acted. Every category has them, as far as the event names that process.
var actorFields = []string{
	"Program", "ProgramPath", "ProgramKind", "ProgramFolder", "OriginalProgram", "ParentProgram", "ParentKind",
	"ParentFolder", "Origin", "Writer", "Elevator",
}

var commandFields = []string{
	"Command", "Disguises", "Execution", "Tool", "ToolKind", "ToolFolder", "Tools", "Arguments", "ArgumentFolder",
	"Input", "PipedTo", "SearchPattern", "Destination",
}

// fieldNames lists the further fields of each category.
var fieldNames = map[Category][]string{
	Command:          append([]string{"CommandSource", "Output", "OutputFolder", "OutputMode"}, commandFields...),
	ProcessCreation:  commandFields,
	ServiceCreation:  append([]string{"Service"}, commandFields...),
	TaskCreation:     append([]string{"Task"}, commandFields...),
	RegistryWrite:    {"Key", "Value"},
	RegistryDeletion: {"DeletedKey"},
	ProcessOpen:      {"TargetProgram", "Access"},
	FileWrite:        {"Path", "PathFolder", "AddedExtension"},
	ShareAccess:      {"Share", "Path", "Access"},
}

// LookupField returns the Field with the given name, or nil if the category has no such field. Any has all fields.
func (c Category) LookupField(name string) Field {
	if c == Any || c != 0 && (slices.Contains(fieldNames[c], name) || slices.Contains(actorFields, name)) {
		return fields[name]
	}
	return nil
}

// ofCall returns a Field that has values only for the activity of a call.
func ofCall(appendValues func(list []string, c *cmdline.Call) []string) Field {
	return func(list []string, a *Activity) []string {
		if a.Call == nil {
			return list
		}
		return appendValues(list, a.Call)
	}
}

func appendFolder(list []string, path string) []string {
	return folderOf(path).AppendNames(list)
}

func folderOf(path string) program.Folder {
	// A switch such as /c is no path.
	if strings.IndexByte(path, '\\') < 0 && strings.LastIndexByte(path, '/') < 1 {
		return ""
	}
	return program.FolderOf(path)
}

// appendProgram appends the name, the kind and the folder of a program.
func appendProgram(list []string, path string) []string {
	if path == "" {
		return list
	}
	described := program.Describe(path)
	return described.Folder.AppendNames(append(list, described.Name, string(described.Kind)))
}

// appendPaths appends the file of a write or a share access, or the files that a call writes.
func appendPaths(list []string, a *Activity) []string {
	if a.Category == Command && a.Call != nil {
		return append(list, a.Call.Writes...)
	}
	return append(list, a.Path)
}

func appendPathFolders(list []string, a *Activity) []string {
	for _, path := range appendPaths(nil, a) {
		list = appendFolder(list, path)
	}
	return list
}

func appendOutputMode(list []string, c *cmdline.Call) []string {
	if c.IsAppending {
		return append(list, "append")
	}
	return append(list, "replace")
}

// appendAddedExtension appends what a rename has added to a name that already had an extension.
func appendAddedExtension(list []string, a *Activity) []string {
	if added, ok := strings.CutPrefix(a.Path, a.PreviousPath); ok && path.Ext(a.PreviousPath) != "" {
		return append(list, added)
	}
	return list
}

func appendArgumentFolders(list []string, c *cmdline.Call) []string {
	for _, argument := range c.Arguments {
		// A path may be the value of an option, and may be followed by the name of a function.
		if i := strings.Index(argument, `:\`); i > 1 {
			argument = argument[i-1:]
		}
		list = appendFolder(list, argument)
	}
	return list
}

// appendConsumers appends the programs that get a call's output, and "code" if one of them runs it.
func appendConsumers(list []string, c *cmdline.Call) []string {
	if c.IsOutputRun {
		list = append(list, "code")
	}
	return append(list, c.PipedTo...)
}

// withoutCommand are the categories that have no fields of a command, even if a script has caused them.
const withoutCommand = RegistryWrite | RegistryDeletion | FileWrite

// maxCallsForTools is the most calls that a script may have for each of them to list the programs of all.
const maxCallsForTools = 64

// appendTools appends the programs of all calls of the script.
func appendTools(list []string, a *Activity) []string {
	if a.Script == nil || a.Category&withoutCommand != 0 || a.Call != nil && len(a.Script.Calls) > maxCallsForTools {
		return list
	}
	for i := range a.Script.Calls {
		if call := &a.Script.Calls[i]; !call.IsLoaded || a.Execution == Loaded {
			list = append(list, call.Program)
		}
	}
	return list
}

func appendPatterns(list []string, a *Activity) []string {
	switch {
	case a.Call != nil:
		return append(list, a.Call.Patterns...)
	case a.Script != nil && a.Category&withoutCommand == 0:
		return append(list, a.Script.Patterns...)
	}
	return list
}
