package cli

import (
	"bufio"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"fengsui/internal/testenv"
	"fengsui/node/module/command"
)

func TestSetupAsksUntilItUnderstands(t *testing.T) {
	var out bytes.Buffer
	e := command.Env{Stdout: &out}
	s := &setup{env: e, flags: command.NewFlags(e), dataDir: t.TempDir(), configValues: map[string]string{}}
	s.input = bufio.NewReader(strings.NewReader("/no/such/token\n\n4401\n４４０１０６\r\n天河区\n也许\n否\n"))
	if err := s.promptForSettings(t.Context()); err != nil || s.configValues["site"] != "440106" ||
		s.configValues["name"] != "天河区" || !s.separateDuties {
		t.Fatalf("%v: %v, %s", err, s.configValues, &out)
	}
	for _, want := range []string{"文件或目录不存在", "应为 6 位数字", "请输入 y 或 n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in %s", want, &out)
		}
	}
	s.configValues, s.input = map[string]string{}, bufio.NewReader(strings.NewReader("\n"))
	if err := s.promptForSettings(t.Context()); err == nil {
		t.Error("the end of input was taken for an answer")
	}
}

func TestSetupUsesTheUnitOnlyWhereItRuns(t *testing.T) {
	root := t.TempDir()
	units := filepath.Join(root, "lib/systemd/system")
	if err := errors.Join(os.MkdirAll(units, 0o700), os.WriteFile(units+"/fengsui.service", nil, 0o600),
		os.WriteFile(units+"/fengsui@.service", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if unit := unitFor(root, command.DefaultDataDir); unit != "" {
		t.Errorf("%s without systemd", unit)
	}
	if err := os.MkdirAll(filepath.Join(root, "run/systemd/system"), 0o700); err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]string{
		command.DefaultDataDir:             "fengsui",
		command.DefaultDataDir + "-county": "fengsui@county",
		command.DefaultDataDir + "-a/b":    "",
		"/srv/fengsui":                     "",
	} {
		if unit := unitFor(root, data); unit != want {
			t.Errorf("%s: %q, want %q", data, unit, want)
		}
	}
}

const serviceUser = 997

func TestRootIsSentToTheServiceThatOwnsTheNode(t *testing.T) {
	testenv.Root(t)
	root := t.TempDir()
	for _, dir := range []string{
		"lib/systemd/system/fengsui.service",
		"run/systemd/system",
		command.DefaultDataDir,
		"srv/fengsui",
	} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := checkNotPackaged(root, command.DefaultDataDir); err != nil {
		t.Errorf("root's own directory: %v", err)
	}
	if err := errors.Join(os.Chown(root+command.DefaultDataDir, serviceUser, serviceUser),
		os.Chown(root+"/srv/fengsui", serviceUser, serviceUser)); err != nil {
		t.Fatal(err)
	}
	if err := checkNotPackaged(root,
		command.DefaultDataDir+"/"); err == nil || !strings.HasSuffix(err.Error(), "systemctl start fengsui") {
		t.Errorf("the service's directory: %v", err)
	}
	if err := checkNotPackaged(root, "/srv/fengsui"); err != nil {
		t.Errorf("a directory without a unit: %v", err)
	}
}

// setup repeats node init on a stopped node, as root, and so does the operator who has lost the recovery key.
func TestInitByRootLeavesTheFilesToTheirOwner(t *testing.T) {
	testenv.Root(t)
	data := t.TempDir()
	initThen := func(each func(path string, owner uint32) error) {
		t.Helper()
		var out bytes.Buffer
		args := []string{
			"node", "init", "--data", data, "--site", "440106", "--node", "n1", "--listen", "127.0.0.1:7400",
		}
		if code := run(t.Context(), args,
			command.Env{
				Stdout: &out,
				Stderr: &out,
			}); code != command.ExitDone || !strings.Contains(out.String(), "recovery key: ") {
			t.Fatalf("exit code %d: %s", code, &out)
		}
		if err := filepath.WalkDir(data, func(path string, _ fs.DirEntry, err error) error {
			var st syscall.Stat_t
			if err := errors.Join(err, syscall.Lstat(path, &st)); err != nil {
				return err
			}
			return each(path, st.Uid)
		}); err != nil {
			t.Fatal(err)
		}
	}
	initThen(func(path string, _ uint32) error { return os.Lchown(path, serviceUser, serviceUser) })
	if err := os.Remove(filepath.Join(data, "recovery.pub")); err != nil {
		t.Fatal(err)
	}
	initThen(func(path string, owner uint32) error {
		if owner != serviceUser {
			t.Errorf("%s belongs to user %d", path, owner)
		}
		return nil
	})
}
