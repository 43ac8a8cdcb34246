package smb

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/logs/logstest"
	"fengsui/internal/testenv"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// scripted answers with given bytes.
type scripted struct {
	net.Conn
	answer io.Reader
	sent   bytes.Buffer
}

func (s *scripted) Read(p []byte) (int, error)  { return s.answer.Read(p) }
func (s *scripted) Write(p []byte) (int, error) { return s.sent.Write(p) }

func TestNetBIOSSessionRequest(t *testing.T) {
	conn := &scripted{answer: strings.NewReader("\x85\x00\x00\x00\x82\x00\x00\x00")}
	check(t, openSession(conn, "Fred"))
	const want = "\x81\x00\x00\x44\x20EGFCEFEECACACACACACACACACACACACA\x00\x20"
	if sent := conn.sent.String(); !strings.HasPrefix(sent, want) || len(sent) != 4+0x44 {
		t.Errorf("%q", sent)
	}
	for answer, want := range map[string]string{
		"\x83\x00\x00\x01\x82": "refuses",
		"SSH-2.0":              "not a NetBIOS",
		"\x82":                 "EOF",
	} {
		if err := openSession(&scripted{answer: strings.NewReader(answer)},
			"A"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", answer, err)
		}
	}
}

func TestKeepAlivesAreLeftOut(t *testing.T) {
	const alive, message = "\x85\x00\x00\x00", "\x00\x00\x00\x04\x85\x00\x00\x00"
	got, err := io.ReadAll(&transport{
		Conn: &scripted{answer: strings.NewReader(alive + message + alive + alive + message)},
	})
	if err != nil || string(got) != message+message {
		t.Errorf("%q, %v", got, err)
	}
}

func FuzzTransport(f *testing.F) {
	f.Add([]byte("\x85\x00\x00\x00\x00\x00\x00\x01a"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if got, _ := io.ReadAll(&transport{Conn: &scripted{answer: bytes.NewReader(b)}}); len(got) > len(b) {
			t.Errorf("%q became %q", b, got)
		}
	})
}

// samba shares a directory as "logs" for one connection, which it takes as from inetd.
func samba(t *testing.T, dir string) (address string) {
	testenv.Root(t)
	server, state := testenv.Unpacked(t, "samba"), t.TempDir()
	config, text := state+"/smb.conf", "[global]\nload printers = no\nnetbios name = WEB01\nlog file = "+state+"/log\n"
	for _, key := range []string{
		"private dir", "lock directory", "state directory", "cache directory", "pid directory", "ncalrpc dir",
	} {
		text += fmt.Sprintf("%s = %s\n", key, state)
	}
	check(t, os.WriteFile(config, []byte(text+"[logs]\npath = "+dir+"\n"), 0o600))
	add := server.Command("smbpasswd", "-c", config, "-s", "-a", "root")
	add.Stdin = strings.NewReader("secret-1\nsecret-1\n")
	if out, err := add.CombinedOutput(); err != nil {
		t.Fatalf("smbpasswd: %v: %s", err, out)
	}
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	check(t, err)
	ended := make(chan struct{})
	t.Cleanup(func() { listener.Close(); <-ended })
	go func() {
		defer close(ended)
		conn, err := listener.AcceptTCP()
		if err != nil {
			return
		}
		defer conn.Close()
		socket, _ := conn.File()
		defer socket.Close()
		cmd := exec.CommandContext(t.Context(), server.Runner(), "smbd", "-s", config, "--no-process-group")
		cmd.Stdin, cmd.SysProcAttr = socket, &syscall.SysProcAttr{Setpgid: true}
		if cmd.Start() == nil {
			cmd.Wait()
			syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // its helpers
		}
	}()
	return listener.Addr().String()
}

func TestLogsOfAShareOverTCPAndNetBIOS(t *testing.T) {
	for way, name := range map[string]string{"TCP": "", "NetBIOS": "WEB01"} {
		t.Run(way, func(t *testing.T) {
			dir, c := t.TempDir(), New()
			c.Address, c.NetBIOS, c.Share, c.User, c.Password = samba(t, dir), name, "logs", "root", dir+"/password"
			c.Paths, c.Every = []string{"网站/*.log", "top.log"}, 20*time.Millisecond
			log := dir + "/网站/access.log"
			check(t, errors.Join(os.Mkdir(dir+"/网站", 0o700), os.WriteFile(c.Password, []byte("secret-1\n"), 0o600),
				os.WriteFile(log, []byte("1 登录失败\r\n"), 0o600), os.WriteFile(dir+"/top.log", []byte("0 top\n"), 0o600)))
			in := logstest.New(t)
			in.Start(c)
			in.Committed(2)
			f, err := os.OpenFile(log, os.O_APPEND|os.O_WRONLY, 0)
			check(t, err)
			_, err = f.WriteString("2 before the rotation\r\n")
			check(t, errors.Join(err, f.Close(), os.Rename(log, log+".1"),
				os.WriteFile(log, []byte("3 after it\r\n"), 0o600)))
			in.Committed(4)
			in.Stop()
			got := in.Lines(4)
			slices.Sort(got)
			for _, want := range []string{"0 top", "1 登录失败", "2 before the rotation", "3 after it"} {
				if len(got) != 4 ||
					!slices.ContainsFunc(got, func(line string) bool { return strings.HasSuffix(line, want) }) {
					t.Fatalf("%q lacks %q", got, want)
				}
			}
		})
	}
}
