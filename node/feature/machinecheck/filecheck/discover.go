package filecheck

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/node/feature/machinecheck/collect/layout"
	"fengsui/node/feature/machinecheck/collect/rootfs"
	"fengsui/node/feature/machinecheck/collect/winautostart"
	"fengsui/node/feature/machinecheck/evidencefile"
)

// headBytes is enough to recognize a file.
const headBytes = 1024

// discovery turns the files and folders that the user has given into inputs. It runs the collector over each copy of a
// machine among them.
type discovery struct {
	ctx     context.Context
	checker *checker
	inputs  []*input
	// windowsFiles holds the hives, tasks and shortcuts that were copied without their folders, by their machine's folder.
	windowsFiles map[string][]*input
	windowsCount int
	isCollected  map[string]bool // by the name of a copy
}

// tree is a folder that the user has given, or an unpacked archive.
type tree struct {
	rootfs.Source
	name    string
	nesting int // the number of archives around its files
}

func (t tree) nameFile(name string) string { return filepath.Join(t.name, name) }

func (c *checker) newDiscovery(ctx context.Context) *discovery {
	return &discovery{ctx: ctx, checker: c, windowsFiles: map[string][]*input{}, isCollected: map[string]bool{}}
}

// finish returns the inputs.
func (d *discovery) finish() []*input {
	d.collectWindowsFiles()
	for _, in := range d.inputs {
		d.checker.bytesSeen += in.size
	}
	return d.inputs
}

func (d *discovery) isStopped() bool { return len(d.inputs) > maxFiles || d.ctx.Err() != nil }

// addPaths adds the user's arguments. Folders such as etc and var that are given one by one form one copy.
func (d *discovery) addPaths(names []string) {
	parts := map[string][]string{} // by their folder
	for _, name := range names {
		parent, base := filepath.Split(filepath.Clean(name))
		if info, err := os.Lstat(filepath.Clean(name)); err == nil && (info.IsDir() && filepath.IsLocal(base) || base == "uac.log") {
			parts[parent] = append(parts[parent], base)
		}
	}
	for _, parent := range slices.Sorted(maps.Keys(parts)) {
		t := tree{Source: selection{rootfs.Folder(filepath.Clean(parent)), parts[parent]}, name: parent}
		if machine, ok := layout.Recognize(t.Source, "."); ok {
			d.addCopy(t, ".", machine, ".")
		} else {
			delete(parts, parent)
		}
	}
	for _, name := range names {
		if parent, base := filepath.Split(filepath.Clean(name)); !slices.Contains(parts[parent], base) {
			d.addPath(name)
		}
	}
}

// selection is a folder in which only some entries exist.
type selection struct {
	rootfs.Folder
	names []string
}

func (s selection) Lstat(name string) (fs.FileInfo, error) {
	if first, _, _ := strings.Cut(name, "/"); name != "." && !slices.Contains(s.names, first) {
		return nil, fs.ErrNotExist
	}
	return s.Folder.Lstat(name)
}

func (s selection) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := s.Folder.ReadDir(name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return name == "." && !slices.Contains(s.names, e.Name()) }), err
}

// addPath adds a file, or a folder with all that is in it. It follows no link to a folder below the path.
func (d *discovery) addPath(name string) {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		d.addFolder(tree{Source: rootfs.Folder(name), name: name}, ".", false)
	} else {
		d.addInput(d.findOnDisk(name), 0)
	}
}

// addFolder looks for no copy within an evidence file that has been unpacked.
func (d *discovery) addFolder(t tree, folder string, isEvidence bool) {
	if _, err := t.Lstat(path.Join(folder, evidencefile.ManifestName)); err == nil {
		isEvidence = true
	}
	if machine, ok := layout.Recognize(t.Source, folder); ok && !isEvidence {
		d.addCopy(t, folder, machine, ".")
		return
	}
	entries, err := t.listFolder(folder)
	if err != nil {
		d.checker.addUnreadFile(t.nameFile(folder), err)
	}
	if machine, names := layout.ArrangeLoose(t.Source, folder, entries); names != nil && !isEvidence {
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return slices.Contains(names, e.Name()) })
		d.addCopy(t, folder, machine, names...)
	}
	for _, entry := range entries {
		switch name := path.Join(folder, entry.Name()); {
		case d.isStopped():
			return
		case entry.IsDir():
			d.addFolder(t, name, isEvidence)
		case entry.Type()&fs.ModeSymlink != 0 && t.nesting == 0:
			d.addLink(t.nameFile(name))
		case entry.Type().IsRegular() || t.nesting == 0:
			d.addInput(d.findFile(t, name), t.nesting)
		}
	}
}

func (t tree) listFolder(folder string) ([]fs.DirEntry, error) {
	entries, err := t.ReadDir(folder)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// addLink adds the file to which a link among plain logs leads. In a copy of /var/log, that is a file of the same copy.
func (d *discovery) addLink(name string) {
	absolute, err := filepath.Abs(name)
	if at := strings.LastIndex(filepath.ToSlash(absolute), "/var/log/"); err == nil && at > 0 {
		target, err := rootfs.NewLinux(rootfs.Folder(absolute[:at]), ".").ResolveInSource(filepath.ToSlash(absolute[at:]))
		if err != nil {
			d.checker.addUnreadFile(name, err)
			return
		}
		if in := d.findOnDisk(filepath.Join(absolute[:at], target)); in != nil {
			in.name = name
			d.addInput(in, 0)
		}
		return
	}
	d.addInput(d.findOnDisk(name), 0)
}

// findOnDisk lists a file that cannot be read, and then returns nil.
func (d *discovery) findOnDisk(name string) *input {
	info, err := os.Stat(name)
	if err == nil && !info.Mode().IsRegular() {
		err = rootfs.ErrNotRegular
	}
	if err != nil {
		d.checker.addUnreadFile(name, err)
		return nil
	}
	return &input{name: filepath.Clean(name), path: name, size: info.Size(), modified: info.ModTime()}
}

// findFile is like findOnDisk, for a file of a tree that is no link.
func (d *discovery) findFile(t tree, name string) *input {
	if t.nesting == 0 {
		return d.findOnDisk(t.nameFile(name))
	}
	file, info, err := rootfs.NewLinux(t.Source, ".").OpenRegular(name)
	if err != nil {
		d.checker.addUnreadFile(t.nameFile(name), err)
		return nil
	}
	return &input{name: t.nameFile(name), size: info.Size(), modified: info.ModTime(), content: file}
}

// addInput adds a file, which may be an archive with copies of machines. It ignores nil.
func (d *discovery) addInput(in *input, nesting int) {
	if in == nil {
		return
	}
	if err := in.unlock(d.ctx, d.checker.cfg.EvidenceKey); err != nil {
		d.checker.addUnreadFile(in.name, err)
		return
	}
	// The reading of an input reports that it cannot be opened.
	if content, closeInput, err := in.open(d.ctx, func(int) {}); err == nil {
		defer closeInput()
		head := make([]byte, headBytes)
		n, _ := content.ReadAt(head, 0)
		if winautostart.IsArtifact(head[:n]) && d.windowsCount < maxWindowsFiles {
			d.addWindowsFile(in)
			return
		}
		if !in.isVolume() && mayHoldCopy(content, new(in.maxUnpackedBytes()), nesting) {
			d.addFolder(tree{Source: d.unpack(in, content), name: in.name, nesting: nesting + 1}, ".", false)
			return
		}
	}
	d.inputs = append(d.inputs, in)
}
