package exception

import "fengsui/analyze/program"

// These warnings say how an intruder could meet the conditions of an exception.
const (
	WarningWritable = "writable" // ordinary users may be able to put a program at the path
	WarningCommon   = "common"   // nothing but programs that any intruder uses is named
)

// ListWarnings returns the warnings about normalized conditions.
func (c Conditions) ListWarnings() (warnings []string) {
	isWritable := func(path string) bool { return path != "" && !program.FolderOf(path).IsProtected() }
	if isWritable(c.Program) || isWritable(c.Parent) {
		warnings = append(warnings, WarningWritable)
	}
	if c.Program+c.Parent != "" && c.Account == "" && !isSpecificProgram(c.Program) && !isSpecificProgram(c.Parent) {
		warnings = append(warnings, WarningCommon)
	}
	return warnings
}

func isSpecificProgram(path string) bool {
	kind := program.KindOf(path, "" /* commandLine */)
	return kind == program.Management || path != "" && kind == "" && program.FolderOf(path) != program.System
}
