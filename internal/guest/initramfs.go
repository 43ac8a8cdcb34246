package guest

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// writeInitramfs packs this program and the machine's files. It returns the archive's path.
func writeInitramfs(t *testing.T, m Machine) string {
	files := map[string]string{}
	for _, name := range m.Programs {
		files["usr/bin/"+name] = findProgram(t, string(m.Unpacked), name)
	}
	libraries, err := m.Unpacked.Command("ldd", slices.Collect(maps.Values(files))...).Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`(/\S+) \(0x`).FindAllStringSubmatch(string(libraries), -1) {
		files["lib/"+path.Base(match[1])] = match[1]
	}
	// The C library loads this one when a thread ends, so ldd does not list it.
	files["lib/libgcc_s.so.1"] = "/lib/x86_64-linux-gnu/libgcc_s.so.1"
	files["init"] = os.Args[0]
	return packFiles(t, m, files)
}

// packFiles writes an initramfs of the given files, the machine's files and its modules. It returns the archive's path.
func packFiles(t *testing.T, m Machine, files map[string]string) string {
	maps.Copy(files, m.Files)
	for i, module := range listModules(t, m) {
		files[fmt.Sprintf("modules/%02d", i)] = module
	}
	var archive bytes.Buffer
	for _, dir := range strings.Fields("usr usr/bin lib proc dev sys etc run tmp modules testdata") {
		writeCpioEntry(&archive, dir, unix.S_IFDIR, nil)
	}
	for link, target := range map[string]string{"lib64": "lib", "bin": "usr/bin", "usr/bin/sh": "dash"} {
		writeCpioEntry(&archive, link, unix.S_IFLNK, []byte(target))
	}
	for name, source := range files {
		content, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		writeCpioEntry(&archive, name, unix.S_IFREG, content)
	}
	writeCpioEntry(&archive, "TRAILER!!!", 0, nil)
	name := filepath.Join(t.TempDir(), "initramfs")
	if err := os.WriteFile(name, archive.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func findProgram(t *testing.T, unpacked, name string) string {
	for _, root := range []string{unpacked, "/"} {
		for _, dir := range []string{"sbin", "usr/sbin", "bin", "usr/bin"} {
			candidate := filepath.Join(root, dir, name)
			if _, err := os.Stat(candidate); err == nil {
				return candidate
			}
		}
	}
	t.Fatalf("the program %s is neither unpacked nor installed", name)
	return ""
}

var dependsPattern = regexp.MustCompile("\x00depends=([^\x00]*)")

// listModules returns the files of the machine's modules, each after those that it needs. A module without a file is
// built into the kernel.
func listModules(t *testing.T, m Machine) (ordered []string) {
	normalize := func(name string) string { return strings.ReplaceAll(name, "-", "_") }
	paths := map[string]string{}
	err := filepath.WalkDir(string(m.Unpacked), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(path, ".ko") {
			paths[normalize(strings.TrimSuffix(entry.Name(), ".ko"))] = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	var add func(names []string)
	add = func(names []string) {
		for _, name := range names {
			path := paths[normalize(name)]
			if path == "" || slices.Contains(ordered, path) {
				continue
			}
			image, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if match := dependsPattern.FindSubmatch(image); match != nil {
				add(strings.Split(string(match[1]), ","))
			}
			ordered = append(ordered, path)
		}
	}
	add(m.Modules)
	return ordered
}

// writeCpioEntry appends an entry in the format "newc".
func writeCpioEntry(archive *bytes.Buffer, name string, kind int, content []byte) {
	archive.WriteString("070701")
	// Inode, mode, owner, group, links, time, size, four device numbers, length of the name, checksum.
	for _, field := range []int{0, kind | 0o755, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(name) + 1, 0} {
		fmt.Fprintf(archive, "%08x", field)
	}
	for _, part := range [][]byte{[]byte(name + "\x00"), content} {
		archive.Write(part)
		archive.Write(make([]byte, -archive.Len()&3))
	}
}
