package software

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Format is a kind of package.
type Format string

// These are the supported package formats.
const (
	Deb Format = "deb"
	RPM Format = "rpm"
)

// FormatOf identifies a package by its first bytes. It returns "" for any other file.
func FormatOf(head []byte) Format {
	switch {
	case bytes.HasPrefix(head, []byte("!<arch>\ndebian-binary")):
		return Deb
	case bytes.HasPrefix(head, []byte("\xed\xab\xee\xdb")):
		return RPM
	}
	return ""
}

// Package is an installed package.
type Package struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Arch    string `json:"arch,omitempty"`
}

// Manager is the package manager of a system.
type Manager struct {
	Format   Format // empty if the system has no supported package manager, and so no packages
	root     string
	database string
}

// Find detects the package manager of the system under root.
func Find(root string) Manager {
	for _, m := range []Manager{
		{Deb, root, "/var/lib/dpkg/status"},
		{RPM, root, "/var/lib/rpm/rpmdb.sqlite"},
		{RPM, root, "/var/lib/rpm/Packages.db"},
		{RPM, root, "/var/lib/rpm/Packages"},
	} {
		if info, err := os.Stat(filepath.Join(root, m.database)); err == nil && info.Size() > 0 {
			return m
		}
	}
	return Manager{root: root}
}

// DatabaseModTime returns the time when the package manager last wrote its database.
func (m Manager) DatabaseModTime() time.Time {
	info, err := os.Stat(filepath.Join(m.root, m.database))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// These are the query formats that print a package's name, version and architecture.
const (
	debFields = "${Package} ${Version} ${Architecture}"
	rpmFields = "%{NAME} %|EPOCH?{%{EPOCH}:}:{}|%{VERSION}-%{RELEASE} %{ARCH}"
)

func (m Manager) rpmCommand(args ...string) []string {
	return append([]string{"rpm", "--root", m.root, "--dbpath", filepath.Dir(m.database)}, args...)
}

// Installed lists the packages, sorted by name and version. A name may occur more than once, as for kernels or multiple
// architectures.
func (m Manager) Installed(ctx context.Context) (list []Package, err error) {
	switch m.Format {
	case Deb:
		list, err = queryPackages(ctx, "dpkg-query", "--admindir", filepath.Join(m.root, "var/lib/dpkg"), "--show",
			"--showformat", debFields+" ${db:Status-Status}\n")
	case RPM:
		list, err = queryPackages(ctx, m.rpmCommand("--query", "--all", "--queryformat", rpmFields+"\n")...)
	}
	slices.SortStableFunc(list, func(a, b Package) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), m.Format.Compare(a.Version, b.Version))
	})
	return list, err
}

// queryPackages runs a command that prints a name, version and architecture per line. It skips packages whose dpkg
// status, in the last field, says that they are not installed.
func queryPackages(ctx context.Context, command ...string) (list []Package, err error) {
	err = runCommand(ctx, command, func(line []byte) {
		fields := strings.Fields(string(line))
		if len(fields) < 3 {
			return
		}
		if status := fields[len(fields)-1]; status == "config-files" || status == "not-installed" {
			return
		}
		list = append(list, Package{Name: fields[0], Version: fields[1], Arch: fields[2]})
	})
	return list, err
}

// Owners returns the package that owns each file, or "" for a file without one.
func (m Manager) Owners(ctx context.Context, files []string) (map[string]string, error) {
	// On systems where /lib is a link to /usr/lib, a package may list /lib/x for a file that the kernel reports as
	// /usr/lib/x. Paths are therefore compared without the prefix /usr.
	ownerByPath := map[string]string{}
	for _, f := range files {
		ownerByPath[strings.TrimPrefix(f, "/usr")] = ""
	}
	record := func(name, file []byte) {
		file = bytes.TrimPrefix(file, []byte("/usr"))
		if _, wanted := ownerByPath[string(file)]; wanted {
			ownerByPath[string(file)] = string(name)
		}
	}
	var err error
	switch {
	// Without files to look up, do not list the packages' contents.
	case len(files) == 0:
	case m.Format == Deb:
		err = m.eachDebFile(record)
	case m.Format == RPM:
		err = runCommand(ctx, m.rpmCommand("--query", "--all", "--queryformat", "[%{=NAME} %{FILENAMES}\n]"),
			func(line []byte) {
				name, file, _ := bytes.Cut(line, []byte(" "))
				record(name, file)
			})
	}
	owners := make(map[string]string, len(files))
	for _, f := range files {
		owners[f] = ownerByPath[strings.TrimPrefix(f, "/usr")]
	}
	return owners, err
}

// eachDebFile calls record for every file of every package. It reads dpkg's lists directly, because dpkg-query --search
// would hold all of them in memory.
func (m Manager) eachDebFile(record func(name, file []byte)) error {
	lists, err := filepath.Glob(filepath.Join(m.root, "var/lib/dpkg/info/*.list"))
	for _, list := range lists {
		f, err := os.Open(list)
		if err != nil {
			continue // removed meanwhile
		}
		// A list is named PACKAGE.list or PACKAGE:ARCH.list.
		name, _, _ := bytes.Cut([]byte(strings.TrimSuffix(filepath.Base(list), ".list")), []byte(":"))
		for lines := bufio.NewScanner(f); lines.Scan(); {
			record(name, lines.Bytes())
		}
		_ = f.Close() // read-only file
	}
	return err
}

// Upgrade installs a package file, provided that it holds the given name and version, and that an older version is
// installed.
func (m Manager) Upgrade(ctx context.Context, file, name, version string) error {
	// The commands default to dpkg's, and are replaced below for RPM. --force-confold keeps modified configuration
	// files without asking.
	describe := []string{"dpkg-deb", "--showformat", debFields + "\n", "--show", file}
	install := []string{
		"dpkg",
		"--root",
		m.root,
		"--log",
		filepath.Join(m.root, "var/log/dpkg.log"),
		"--force-confold",
		"--refuse-downgrade",
		"--install",
		file,
	}
	if m.Format == RPM {
		describe = m.rpmCommand("--query", "--package", "--queryformat", rpmFields+"\n", file)
		install = m.rpmCommand("--upgrade", file)
	}
	packagesInFile, err := queryPackages(ctx, describe...)
	if err != nil {
		return err
	}
	if len(packagesInFile) != 1 || packagesInFile[0].Name != name ||
		m.Format.Compare(packagesInFile[0].Version, version) != 0 {
		return fmt.Errorf("the file holds %v, not %s %s: announce it as what it is", packagesInFile, name, version)
	}
	installed, err := m.Installed(ctx)
	if err != nil {
		return err
	}
	installed = slices.DeleteFunc(installed, func(p Package) bool { return p.Name != name })
	if len(installed) == 0 {
		return fmt.Errorf("%s is not installed, and a patch installs nothing new", name)
	}
	if !slices.ContainsFunc(installed, func(p Package) bool { return m.Format.Compare(p.Version, version) < 0 }) {
		return fmt.Errorf("%s is installed in version %s, which is not older than %s", name, installed[0].Version,
			version)
	}
	// Killing a package manager leaves a half-installed package. The installation therefore ignores the cancellation of
	// ctx, even when the agent shuts down, and has a generous timeout of its own.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Minute)
	defer cancel()
	return runCommand(ctx, install, func([]byte) {})
}

// runCommand runs a command and calls onLine for each line of its output. On failure, the error includes the end of the
// command's stderr.
func runCommand(ctx context.Context, command []string, onLine func([]byte)) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", "DEBIAN_FRONTEND=noninteractive"}
	cmd.WaitDelay = 10 * time.Second // a service started by the package may keep the pipes open
	var stderr strings.Builder
	pipeReader, pipeWriter := io.Pipe()
	cmd.Stdout = pipeWriter
	cmd.Stderr = &stderr
	ended := make(chan error, 1)
	go func() {
		ended <- cmd.Run()
		_ = pipeWriter.Close() // never fails
	}()
	for lines := bufio.NewScanner(pipeReader); lines.Scan(); {
		onLine(lines.Bytes())
	}
	_, _ = io.Copy(io.Discard, pipeReader) // drain the rest if a line was too long
	err := <-ended
	// Run also fails if the pipes stayed open after a successful exit, which does not count as a failure here.
	exitedCleanly := cmd.ProcessState != nil && cmd.ProcessState.Success()
	if err != nil && !exitedCleanly {
		const maxMessageBytes = 400
		message := strings.Join(strings.Fields(stderr.String()), " ")
		return fmt.Errorf("%s: %w: %s", command[0], err, message[max(0, len(message)-maxMessageBytes):])
	}
	return nil
}
