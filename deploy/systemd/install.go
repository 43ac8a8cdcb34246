package systemd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"fengsui/federation/durable"
	"fengsui/internal/lazyregexp"
)

// ProgramCopy is where Install puts a program that the service could not run in its own place.
const ProgramCopy = "/usr/local/libexec/fengsui/fengsui"

// firstCurrentVersion is the first systemd that runs the units without old-systemd.conf.
const firstCurrentVersion = 239

// Machine is the system on which the service is installed.
type Machine struct {
	Root string // of the file system; "/" except in tests
	// Run runs a program of the machine, and returns all that it printed.
	Run func(ctx context.Context, name string, args ...string) ([]byte, error)
}

// Installation says what Install has done.
type Installation struct {
	Unit    string // path of the unit that was written; "" if the package or the operator provides it
	Program string // that this unit runs
}

// Install makes the machine ready to run the node as a service. It writes the units for program, unless the package or
// the operator has provided them. It starts nothing.
func (m Machine) Install(ctx context.Context, program string) (Installation, error) {
	var done Installation
	if !m.isInstalled(nodeFile) || m.isGenerated(nodeFile) {
		placed, err := m.placeProgram(program)
		if err != nil {
			return done, err
		}
		for file, text := range renderNodeUnits(placed) {
			if m.isInstalled(file) && !m.isGenerated(file) {
				continue
			}
			if err := m.writeFile(localUnitDir+"/"+file, []byte(text), 0o644); err != nil {
				return done, err
			}
		}
		done = Installation{Unit: localUnitDir + "/" + nodeFile, Program: placed}
	}
	return done, m.Prepare(ctx)
}

// Prepare creates the user and the backup directory, and fits the installed units to the machine's systemd.
func (m Machine) Prepare(ctx context.Context) error {
	owner, err := m.ensureUser(ctx)
	if err != nil {
		return err
	}
	if !m.exists(backupDir) {
		if err := m.makeDirs(backupDir); err != nil {
			return err
		}
		if err := os.Chmod(m.path(backupDir), 0o700); err != nil { //nolint:gosec // a directory needs its x bit
			return err
		}
	}
	if err := chownTree(m.path(backupDir), owner); err != nil {
		return err
	}
	if err := m.updateDropIns(ctx); err != nil {
		return err
	}
	if !m.IsRunning() {
		return nil
	}
	return m.Systemctl(ctx, "daemon-reload")
}

// RemoveGeneratedUnits removes the units that Install wrote, because they would hide those of the package. Enabled
// services stay enabled. It reports whether there were such units.
func (m Machine) RemoveGeneratedUnits() (bool, error) {
	removed := false
	for _, file := range []string{nodeFile, templateFile} {
		if !m.isGenerated(file) || !m.isPackaged(file) {
			continue
		}
		if err := m.relinkToPackage(file); err != nil {
			return removed, err
		}
		if err := os.Remove(m.path(localUnitDir + "/" + file)); err != nil {
			return removed, err
		}
		removed = true
	}
	if !removed {
		return false, nil
	}
	return true, os.RemoveAll(m.path(filepath.Dir(ProgramCopy)))
}

// relinkToPackage points the links that enable a generated unit at the package's file.
func (m Machine) relinkToPackage(file string) error {
	links, err := fs.Glob(os.DirFS(m.path(localUnitDir)), "*.wants/fengsui*.service")
	if err != nil {
		return err
	}
	for _, link := range links {
		link = m.path(localUnitDir + "/" + link)
		if target, err := os.Readlink(link); err != nil || target != localUnitDir+"/"+file {
			continue
		}
		if err := os.Remove(link); err != nil {
			return err
		}
		if err := os.Symlink("/usr/lib/systemd/system/"+file, link); err != nil {
			return err
		}
	}
	return nil
}

// Systemctl runs systemctl. Its error holds the command and what it printed.
func (m Machine) Systemctl(ctx context.Context, args ...string) error {
	_, err := m.output(ctx, "systemctl", args...)
	return err
}

func (m Machine) output(ctx context.Context, name string, args ...string) (string, error) {
	out, err := m.Run(ctx, name, args...)
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return string(out), nil
}

func (m Machine) updateDropIns(ctx context.Context) error {
	out, err := m.output(ctx, "systemctl", "--version")
	if err != nil {
		return err
	}
	var version int
	if _, err := fmt.Sscanf(out, "systemd %d", &version); err != nil {
		return fmt.Errorf("read the version of systemd from %.40q: %w", out, err)
	}
	for _, file := range []string{nodeFile, templateFile, storeFile} {
		path := localUnitDir + "/" + file + ".d/" + dropInName
		if version < firstCurrentVersion && m.isInstalled(file) {
			err = m.writeFile(path, []byte(renderDropIn(file)), 0o644)
		} else {
			err = os.RemoveAll(m.path(path))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// placeProgram returns the path under which the service can run the program, and copies it there if necessary.
func (m Machine) placeProgram(program string) (string, error) {
	if m.canServiceRun(program) {
		return program, nil
	}
	content, err := os.ReadFile(m.path(program))
	if err != nil {
		return "", err
	}
	return ProgramCopy, m.writeFile(ProgramCopy, content, 0o755)
}

// plainPath matches a path that needs no quoting in a unit.
var plainPath = lazyregexp.New(`^/[A-Za-z0-9/._+-]+$`)

// canServiceRun reports whether the service's user sees the program from inside the sandbox, and may run it. Only root
// may be able to replace it, because the service gives it capabilities.
func (m Machine) canServiceRun(program string) bool {
	// The sandbox hides these directories, or they are empty after a reboot.
	hidden := []string{"/home", "/root", "/run", "/tmp", "/var/tmp", "/dev"}
	if !plainPath.MatchString(program) {
		return false
	}
	for path := program; path != "/"; path = filepath.Dir(path) {
		var st syscall.Stat_t
		if slices.Contains(hidden, path) || syscall.Stat(m.path(path), &st) != nil {
			return false
		}
		const readAndRunByOthers, writeByOthers = 0o005, 0o002
		ownedByInstaller := int(st.Uid) == os.Geteuid()
		if !ownedByInstaller || st.Mode&readAndRunByOthers != readAndRunByOthers || st.Mode&writeByOthers != 0 {
			return false
		}
	}
	return true
}

func (m Machine) writeFile(path string, content []byte, mode fs.FileMode) error {
	if err := m.makeDirs(filepath.Dir(path)); err != nil {
		return err
	}
	return durable.WriteFile(m.path(path), content, mode)
}

// makeDirs creates a directory and its parents for all to read. Hardened systems give root a umask that forbids that.
func (m Machine) makeDirs(dir string) error {
	if m.exists(dir) {
		return nil
	}
	if dir != "/" {
		if err := m.makeDirs(filepath.Dir(dir)); err != nil {
			return err
		}
	}
	if err := os.Mkdir(m.path(dir), 0o700); err != nil {
		return err
	}
	return os.Chmod(m.path(dir), 0o755) //nolint:gosec // the service's user must pass through it
}

// Owner is a user with its group.
type Owner struct{ UID, GID int }

// LookUpUser returns the service's user. It asks getent, which also knows the users of a directory service.
func (m Machine) LookUpUser(ctx context.Context) (Owner, error) {
	line, err := m.output(ctx, "getent", "passwd", User)
	if err != nil {
		return Owner{}, err
	}
	fields := strings.Split(line, ":")
	if len(fields) >= 4 {
		uid, uidErr := strconv.Atoi(fields[2])
		gid, gidErr := strconv.Atoi(fields[3])
		if uidErr == nil && gidErr == nil {
			return Owner{UID: uid, GID: gid}, nil
		}
	}
	return Owner{}, fmt.Errorf("getent gives no numbers for the user %s", User)
}

func (m Machine) ensureUser(ctx context.Context) (Owner, error) {
	if owner, err := m.LookUpUser(ctx); err == nil {
		return owner, nil
	}
	// CentOS 7 has no systemd-sysusers, and --inline came with version 238.
	_, sysusersErr := m.output(ctx, "systemd-sysusers", "--inline", strings.TrimSpace(sysusersLine))
	if sysusersErr != nil {
		_, err := m.output(ctx, "useradd", "--system", "--user-group", "--no-create-home", "--home-dir", dataDir,
			"--shell", "/sbin/nologin", "--comment", "Fengsui node", User)
		if err != nil {
			return Owner{}, errors.Join(sysusersErr, err)
		}
	}
	return m.LookUpUser(ctx)
}

// HandOver gives a data directory to owner, with all that is in it. systemd does the same, but only if the directory
// itself has another owner.
func (m Machine) HandOver(dir string, owner Owner) error { return chownTree(m.path(dir), owner) }

// chownTree works through os.Root, so that no link that the service's user has made leads root out of the directory.
func chownTree(dir string, owner Owner) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	err = fs.WalkDir(root.FS(), ".", func(name string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = root.Lchown(name, owner.UID, owner.GID)
		}
		if errors.Is(err, fs.ErrNotExist) { // another node may be expiring its backups
			return nil
		}
		return err
	})
	return errors.Join(err, root.Close())
}
