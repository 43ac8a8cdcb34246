package program

import (
	"hash/maphash"
	"strings"
	"sync/atomic"
)

// Description is what follows from the path of a program alone.
type Description struct {
	Path      string // as it was given
	LowerPath string
	Name      string
	Kind      Kind
	Folder    Folder
}

// Hosts run the same few programs all day, so their descriptions are kept. A later one replaces an earlier in its slot.
const (
	descriptionSlots = 2048
	maxKeptPathBytes = 260
)

var (
	descriptionSeed = maphash.MakeSeed()
	descriptions    [descriptionSlots]atomic.Pointer[Description]
)

// Describe returns the description of a program, which the caller must not modify.
func Describe(path string) *Description {
	slot := &descriptions[maphash.String(descriptionSeed, path)%descriptionSlots]
	if kept := slot.Load(); kept != nil && kept.Path == path {
		return kept
	}
	path = strings.Clone(path) // it may be a part of a long command line
	d := &Description{Path: path, LowerPath: strings.ToLower(path), Name: Name(path), Kind: KindOf(path, "")}
	if strings.ContainsAny(path, `/\`) {
		d.Folder = FolderOf(path)
	}
	if len(path) <= maxKeptPathBytes {
		slot.Store(d)
	}
	return d
}

// KindWith returns the program's kind when it runs with a command line.
func (d *Description) KindWith(commandLine string) Kind {
	if commandLine != "" && (d.Kind == Application || d.Kind == Interpreter || d.Name == "svchost" || d.Name == "busybox") {
		return KindOf(d.Path, commandLine)
	}
	return d.Kind
}
