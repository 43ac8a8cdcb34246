package fileshare

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"fengsui/internal/testenv"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tree returns a directory whose folder "docs" holds two files and folders that go too deep.
func tree(t *testing.T) string {
	dir := t.TempDir()
	check(t, errors.Join(os.MkdirAll(dir+"/docs/低保"+strings.Repeat("/d", depthMax), 0o700),
		os.WriteFile(dir+"/docs/低保/名单.txt", []byte("张伟"), 0o600), os.WriteFile(dir+"/docs/skipped", nil, 0o600),
		os.Symlink("/etc", dir+"/docs/out")))
	return dir
}

func walk(t *testing.T, s *Share, err error) {
	check(t, err)
	defer s.Close()
	var got []string
	check(t, s.Walk(func(name string) bool { return name == "skipped" },
		func(name string, _ fs.FileInfo, err error) error {
			if err != nil {
				got = append(got, err.Error())
				return nil
			}
			text, err := fs.ReadFile(s, name)
			got = append(got, name+" "+string(text))
			return err
		}))
	if !slices.Equal(got, []string{"低保/名单.txt 张伟", ErrTooDeep.Error()}) {
		t.Errorf("%q", got)
	}
}

func TestAFolderIsNotLeft(t *testing.T) {
	dir := tree(t)
	s, err := OpenFolder(dir, "docs")
	walk(t, s, err)
	if _, err := OpenFolder(dir, "docs/out"); err == nil {
		t.Error("a link has led out of the mount")
	}
}

// samba serves one connection, as under inetd.
func samba(t *testing.T, server testenv.Server, config string) (address string) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	check(t, err)
	ended := make(chan struct{})
	t.Cleanup(func() { _ = l.Close(); <-ended })
	go func() {
		defer close(ended)
		conn, err := l.AcceptTCP()
		if err != nil {
			return
		}
		defer conn.Close()
		socket, _ := conn.File()
		defer socket.Close()
		cmd := exec.CommandContext(t.Context(), server.Runner(), "smbd", "-s", config, "--no-process-group")
		cmd.Stdin, cmd.SysProcAttr = socket, &syscall.SysProcAttr{Setpgid: true}
		if err := cmd.Start(); err == nil {
			_ = cmd.Wait()
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // its helpers
		}
	}()
	return l.Addr().String()
}

func TestAShareOfSamba(t *testing.T) {
	testenv.Root(t)
	server := testenv.Unpacked(t, "samba")
	state := t.TempDir()
	config, text := state+"/smb.conf", "[global]\nload printers = no\nserver signing = mandatory\nlog file = "+state+
		"/log\n"
	for _, key := range []string{
		"private dir", "lock directory", "state directory", "cache directory", "pid directory", "ncalrpc dir",
	} {
		text += fmt.Sprintf("%s = %s\n", key, state)
	}
	check(t, os.WriteFile(config, []byte(text+"[office]\npath = "+tree(t)+"\n"), 0o600))
	add := server.Command("smbpasswd", "-c", config, "-s", "-a", "root")
	add.Stdin = strings.NewReader("tide-48\ntide-48\n")
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("smbpasswd: %v: %s", err, out)
	}

	s, err := OpenSMB(t.Context(), samba(t, server, config), "office/docs", "root", "tide-48")
	walk(t, s, err)
	if _, err := OpenSMB(t.Context(), samba(t, server, config), "office", "root", "wrong"); err == nil {
		t.Error("a wrong password was good enough")
	}
}
