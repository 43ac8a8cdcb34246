package normalize

import (
	"bytes"

	"fengsui/capture/event"
)

// DeriveNames fills the fields that are parts of a path, such as process.name from process.executable. A field that the
// event already has is kept.
func DeriveNames(e *event.Event) {
	deriveName(e, event.ProcessName, e.Find(event.ProcessExecutable))
	deriveName(e, event.ProcessParentName, e.Find(event.ProcessParentExecutable))
	f := e.Find(event.FilePath)
	if f == nil || f.InList() {
		return
	}
	directory, name := splitPath(e.Raw(f))
	addIfMissing(e, event.FileName, name)
	addIfMissing(e, event.FileDirectory, directory)
	// On Windows, the name of an alternate data stream follows a colon.
	if len(directory) > 0 && directory[0] != '/' {
		name, _, _ = bytes.Cut(name, []byte(":"))
	}
	if dot := bytes.LastIndexByte(name, '.'); dot > 0 {
		addIfMissing(e, event.FileExtension, name[dot+1:])
	}
}

// deriveName writes the last element of the path in f, which may be nil, to a field that is missing.
func deriveName(e *event.Event, field event.Name, f *event.Field) {
	if f != nil {
		_, name := splitPath(e.Raw(f))
		addIfMissing(e, field, name)
	}
}

// deriveWindowsProcessName fills process.name for the Windows events that have a name of their own for the path of the
// program that acted.
func deriveWindowsProcessName(e *event.Event) {
	if e.Find(event.ProcessName) != nil {
		return
	}
	fields := e.Fields()
	for i := range fields {
		switch e.NameOf(&fields[i]) {
		case "winlog.event_data.ProcessName", "winlog.event_data.CallerProcessName", "winlog.event_data.SourceImage",
			"winlog.event_data.Application":
			deriveName(e, event.ProcessName, &fields[i])
			return
		}
	}
}

// splitPath splits a path of Unix or Windows at its last separator. A placeholder, such as "-", has neither part.
func splitPath(path []byte) (directory, name []byte) {
	path = bytes.Trim(path, `" `)
	if len(path) == 0 || isPlaceholder(path) {
		return nil, nil
	}
	last := bytes.LastIndexByte(path, '/')
	if path[0] != '/' { // on Unix, a backslash is an ordinary character
		last = max(last, bytes.LastIndexByte(path, '\\'))
	}
	if last < 0 {
		return nil, path
	}
	end := last
	if last == 0 || path[last-1] == ':' { // a root keeps its separator
		end++
	}
	return path[:end], path[last+1:]
}

func addIfMissing(e *event.Event, name event.Name, v []byte) {
	if e.Find(name) == nil {
		e.Bytes(name, v)
	}
}
