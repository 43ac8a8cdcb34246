// Package luks creates an encrypted volume on an empty disk, with the machine's own cryptsetup.
package luks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	mapperName   = "fengsui-data"
	mapperDevice = "/dev/mapper/" + mapperName
)

// Volume describes the volume to create.
type Volume struct {
	Device     string // an empty disk or partition
	MountPoint string // an absolute path that is missing or empty
	// KeyFile holds the key, and opens the volume at each boot. Without one, somebody must type Passphrase.
	KeyFile    string
	Passphrase []byte
}

// Check returns an error unless the volume can be created without destroying anything. It changes nothing.
func (v *Volume) Check(ctx context.Context) error {
	if err := v.checkPaths(); err != nil {
		return err
	}
	for _, program := range []string{"cryptsetup", "mkfs.ext4", "blkid", "mount"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("the program %s is missing: install cryptsetup, e2fsprogs and util-linux", program)
		}
	}
	if _, err := os.Stat(mapperDevice); err == nil {
		return fmt.Errorf("%s is open already: mount it, or close it with cryptsetup close", mapperDevice)
	}
	// The kernel refuses an exclusive open of a disk that is mounted, or is part of LVM or RAID.
	disk, err := os.OpenFile(v.Device, os.O_RDWR|os.O_EXCL, 0)
	if err != nil {
		return fmt.Errorf("the disk is in use, or you are not root: %w", err)
	}
	if err := disk.Close(); err != nil {
		return err
	}
	found, err := run(ctx, nil, "blkid", "--probe", v.Device)
	const nothingFound = 2
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == nothingFound {
		return nil
	} else if err != nil {
		return err
	}
	return fmt.Errorf("the disk is not empty (%s): if nothing on it is needed, erase it with wipefs --all", found)
}

func (v *Volume) checkPaths() error {
	// These paths become columns of /etc/fstab and /etc/crypttab.
	if strings.ContainsAny(v.MountPoint+v.KeyFile, " \t\n\\#:") {
		return errors.New("the paths of an encrypted data directory and its key cannot have spaces, backslashes, # or :")
	}
	if entries, err := os.ReadDir(v.MountPoint); len(entries) > 0 {
		return fmt.Errorf("%s is not empty: docs/en/encrypted-volume.md says how to move it to an encrypted disk", v.MountPoint)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if v.KeyFile != "" {
		if info, err := os.Stat(v.KeyFile); err != nil {
			return fmt.Errorf("read the key of the disk: %w", err)
		} else if info.Size() < MinKeyBytes {
			return fmt.Errorf("the key of the disk needs at least %d characters", MinKeyBytes)
		}
	}
	info, err := os.Stat(v.Device)
	if err != nil {
		return fmt.Errorf("find the disk: %w", err)
	}
	if info.Mode().Type() != fs.ModeDevice {
		return fmt.Errorf("%s is not a disk or a partition", v.Device)
	}
	return nil
}

// MinKeyBytes is the least length of a passphrase or a key file.
const MinKeyBytes = 12

// Create formats and mounts a volume that has passed Check, and has it mounted at each boot.
func (v *Volume) Create(ctx context.Context) error {
	keyFlag := "--key-file=-"
	if v.KeyFile != "" {
		keyFlag = "--key-file=" + v.KeyFile
	}
	// A relative path could be taken for an option.
	device, err := filepath.Abs(v.Device)
	if err != nil {
		return err
	}
	if _, err := run(ctx, v.Passphrase, "cryptsetup", "luksFormat", "--type=luks2", "--batch-mode", keyFlag, device); err != nil {
		return err
	}
	if err := v.mount(ctx, device, keyFlag); err != nil {
		return fmt.Errorf("%w; to start again, unmount the volume, close it with cryptsetup, and run wipefs --all on the disk", err)
	}
	return v.mountAtBoot(ctx, device)
}

func (v *Volume) mount(ctx context.Context, device, keyFlag string) error {
	if _, err := run(ctx, v.Passphrase, "cryptsetup", "open", keyFlag, device, mapperName); err != nil {
		return err
	}
	if _, err := run(ctx, nil, "mkfs.ext4", "-q", "-m", "0", mapperDevice); err != nil {
		return err
	}
	if err := os.MkdirAll(v.MountPoint, 0o755); err != nil { //nolint:gosec // the service's user must reach it
		return err
	}
	if _, err := run(ctx, nil, "mount", "-t", "ext4", mapperDevice, v.MountPoint); err != nil {
		return err
	}
	// A new data directory is empty and private.
	if err := os.Remove(filepath.Join(v.MountPoint, "lost+found")); err != nil {
		return err
	}
	return os.Chmod(v.MountPoint, 0o700) //nolint:gosec // a directory
}

func (v *Volume) mountAtBoot(ctx context.Context, device string) error {
	uuid, err := run(ctx, nil, "cryptsetup", "luksUUID", device)
	if err != nil {
		return err
	}
	key := v.KeyFile
	if key == "" {
		key = "none"
	}
	// With nofail the machine boots without the passphrase. Only the node waits for the mount, without a time limit.
	if err := appendLine("/etc/crypttab", fmt.Sprintf("%s UUID=%s %s luks,nofail", mapperName, uuid, key)); err != nil {
		return err
	}
	return appendLine("/etc/fstab", fmt.Sprintf("%s %s ext4 nofail,x-systemd.device-timeout=0 0 2", mapperDevice, v.MountPoint))
}

// appendLine adds a line to a table, which may be missing or lack its last line break.
func appendLine(path, line string) error {
	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(old) > 0 && !bytes.HasSuffix(old, []byte("\n")) {
		line = "\n" + line
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644) //nolint:gosec // these tables are public
	if err != nil {
		return err
	}
	_, err = file.WriteString(line + "\n")
	return errors.Join(err, file.Sync(), file.Close())
}

// run returns a program's output. An error includes what the program said.
func run(ctx context.Context, input []byte, program string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, program, args...)
	command.Stdin = bytes.NewReader(input)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return string(bytes.TrimSpace(output)), nil
}
