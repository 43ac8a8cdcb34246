package honeypot

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"golang.org/x/crypto/ssh"

	"fengsui/analyze/alert"
	"fengsui/internal/testenv"
	"fengsui/node/feature/honeypot/child"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/infra/background"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/sandbox"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestMain(m *testing.M) {
	sandbox.Enter()
	child.Enter()
	os.Exit(m.Run())
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type site struct {
	*Service
	mu      sync.Mutex
	alerts  []*alert.Alert
	notices chan notify.Message
}

// newSite sets decoys out, and runs them.
func newSite(t *testing.T, decoys ...Honeypot) *site {
	s := &site{notices: make(chan notify.Message, 10)}
	s.Service = New(Config{
		Site:         "440106",
		Name:         "天河区",
		Node:         "n1",
		Docs:         docstoretest.New(t),
		Observations: lwwstoretest.New(t, "440106"),
		Logger:       slog.New(slog.DiscardHandler),
		Jobs:         &background.Runner{},
		LookupAsset:  func(a netip.Addr) (string, bool) { return "", a.IsPrivate() },
		Nodes:        func() map[string]bool { return map[string]bool{"n1": true, "n2": true} },
		Raise:        func(a *alert.Alert) { s.mu.Lock(); defer s.mu.Unlock(); s.alerts = append(s.alerts, a) },
		Notify:       func(_ context.Context, m ...notify.Message) error { s.notices <- m[0]; return nil },
	})
	for _, d := range decoys {
		must(0, s.Set(t.Context(), d))
	}
	var running sync.WaitGroup
	running.Go(func() { _ = s.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return s
}

func playing(service string) Honeypot {
	return Honeypot{Head: docstore.Head{ID: service}, Service: service, Listen: "127.0.0.1:0"}
}

func (s *site) raised() []*alert.Alert {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.alerts
}

func (s *site) until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("no %s: %+v, %+v", what, must(s.Honeypots()), must(s.Connections(Filter{})))
		}
	}
}

func (s *site) state(t *testing.T, name string) (state State) {
	s.until(t, "word of "+name, func() bool {
		all := must(s.Honeypots())
		state = all[slices.IndexFunc(all, func(d Honeypot) bool { return d.ID == name })].State
		return !state.ConfigChanged.IsZero()
	})
	return state
}

// alarms waits for an alert whose touch has all these texts.
func (s *site) alarms(t *testing.T, rule string, texts ...string) {
	t.Helper()
	s.until(t, fmt.Sprint(rule, texts), func() bool {
		return slices.ContainsFunc(s.raised(), func(a *alert.Alert) bool {
			said := fmt.Sprint(must(s.Connection(a.Metadata["touch"][0])).Lines)
			if strings.Contains(said+a.Line, stolen) {
				t.Fatalf("a password is kept: %s", said)
			}
			return a.Rule == rule &&
				!slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(said, text) })
		})
	})
}

func TestADecoyIsAsDeadAsItsNode(t *testing.T) {
	nodes, d := map[string]bool{"n1": true, "n2": true}, playing("web")
	f := New(Config{
		Site:         "440106",
		Node:         "n1",
		Docs:         docstoretest.New(t),
		Observations: lwwstoretest.New(t, "440106"),
		Nodes:        func() map[string]bool { return nodes },
	})
	if d.Node = "n9"; f.Set(t.Context(), d) == nil {
		t.Fatal("it is set out on a node that the site does not have")
	}
	d.Node = "n2"
	must(0, f.Set(t.Context(), d))
	f.publishState(must(f.honeypots.Get(d.ID)), State{Address: "10.0.0.99:80"})
	stands := func(address, trouble string) {
		t.Helper()
		if s := must(f.Honeypots())[0].State; s.Address != address || !strings.Contains(s.Problem, trouble) {
			t.Errorf("among %v: %+v", nodes, s)
		}
	}
	stands("10.0.0.99:80", "")
	nodes["n2"] = false
	stands("", "does not answer")
	delete(nodes, "n2")
	stands("", "has left")
}

const stolen = "Tianhe-2026"

// talk sends a text and expects another in the answer.
func talk(t *testing.T, address, text, want string) {
	t.Helper()
	conn := must(net.Dial("tcp", address)).(*net.TCPConn)
	defer func() { _ = conn.Close() }()
	_, _ = io.WriteString(conn, text)
	_ = conn.CloseWrite()
	if answer, _ := io.ReadAll(conn); !strings.Contains(string(answer), want) {
		t.Errorf("%q is answered %q, want %q", text, answer, want)
	}
}

func login(t *testing.T, address string) *ssh.Client {
	passwords := []string{stolen, "123456"}
	next := ssh.PasswordCallback(func() (p string, _ error) {
		p, passwords = passwords[0], passwords[1:]
		return p, nil
	})
	c := must(ssh.Dial("tcp", address, &ssh.ClientConfig{
		User:            "root",
		Auth:            []ssh.AuthMethod{ssh.RetryableAuthMethod(next, 2)},
		HostKeyCallback: ssh.InsecureIgnoreHostKey(),
	}))
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestEveryTouchIsAnAlertWithItsTranscript(t *testing.T) {
	s := newSite(t, playing("ssh"), playing("web"), playing("smb"), playing("redis"), playing("mysql"))
	for service, visit := range map[string]func(t *testing.T, address string){
		"ssh": func(t *testing.T, address string) {
			session, screen := must(login(t, address).NewSession()), &strings.Builder{}
			session.Stdin, session.Stdout = strings.NewReader("cd /tmp; id\rexit\r"), screen
			must(0, session.RequestPty("xterm", 24, 80, nil))
			must(0, session.Shell())
			if _ = session.Wait(); !strings.Contains(screen.String(), "uid=0(root)") {
				t.Errorf("the shell says %q", screen)
			}
			// the visitor is still there
			s.alarms(t, "ssh.command", "root / ***(11) denied", "root / 123456 accepted", "cd /tmp; id")
		},
		"web": func(t *testing.T, address string) {
			talk(t, address,
				"POST /login HTTP/1.0\r\nCookie: "+stolen+"\r\nContent-Length: 35\r\n\r\nusername=admin&password="+
					stolen,
				"用户名或密码错误")
			talk(t, address, "GET /a?f=%2e%2e%2fshadow HTTP/1.0\r\n\r\n", "404")
			talk(t, address, "\x16\x03\x01\x1b[2J", "")
			s.alarms(t, "web.login", "admin / ***(11)")
			s.alarms(t, "web.exploit", "shadow")
			s.alarms(t, "web.connect", `\x1b[2J`)
		},
		"smb": func(t *testing.T, address string) {
			testenv.Programs(t, "smbclient")
			_, port, _ := net.SplitHostPort(address)
			out, err := exec.Command("smbclient", "//127.0.0.1/C$", "-s", "/dev/null", "-p", port,
				"-U", `OFFICE\admin%`+stolen, "-n", "PC7", "-c", "ls").CombinedOutput()
			if !strings.Contains(string(out), "tree connect failed: NT_STATUS_ACCESS_DENIED") {
				t.Fatalf("smbclient: %v: %s", err, out)
			}
			s.alarms(t, "smb.command", `OFFICE\admin at PC7`, `\\127.0.0.1\C$`)
		},
		"redis": func(t *testing.T, address string) {
			talk(t, address,
				"auth "+stolen+"\r\n"+strings.Repeat("ping\r\n", 500)+
					"config set dir /root/.ssh\r\n*3\r\n$6\r\nconfig\r\n$3\r\nget\r\n$3\r\ndir\r\n",
				"$10\r\n/root/.ssh")
			s.alarms(t, "redis.exploit", "config set dir /root/.ssh")
		},
		"mysql": func(t *testing.T, address string) {
			talk(t, address, "", "mysql_native_password")
			s.alarms(t, "mysql.connect")
			db, version := must(sql.Open("mysql", "dba:"+stolen+"@tcp("+address+")/oa")), ""
			defer func() { _ = db.Close() }()
			must(0, db.QueryRow("select version()").Scan(&version))
			must(db.Exec("select 1 into outfile '/var/www/a.php'"))
			s.alarms(t, "mysql.exploit", "dba", version, "a.php")
		},
	} {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			visit(t, s.state(t, service).Address)
		})
	}
}

func TestADecoyIsNoBridge(t *testing.T) {
	testenv.System(t, "namespaces")
	s := newSite(t, playing("ssh"), playing("web"), playing("redis"))
	beyond := must(net.Listen("tcp", "127.0.0.1:0"))
	defer func() { _ = beyond.Close() }()
	target := beyond.Addr().String()

	c := login(t, s.state(t, "ssh").Address)
	_, errForward := c.Dial("tcp", target)
	if _, errListen := c.Listen("tcp", "127.0.0.1:0"); errForward == nil || errListen == nil {
		t.Errorf("forwarding: %v; listening: %v", errForward, errListen)
	}
	_, _ = must(c.NewSession()).Output("curl http://" + target)
	talk(t, s.state(t, "web").Address, "CONNECT "+target+" HTTP/1.0\r\n\r\n", "400")
	talk(t, s.state(t, "redis").Address, "slaveof "+strings.Replace(target, ":", " ", 1)+"\r\n", "+OK")
	s.alarms(t, "ssh.bridge", "forward to "+target, "listen on", "bridge curl")
	s.alarms(t, "web.bridge", target)
	s.alarms(t, "redis.bridge", "slaveof")

	ours, first := must(net.Dial("tcp", target)), must(beyond.Accept())
	if first.RemoteAddr().String() != ours.LocalAddr().String() {
		t.Errorf("%s has come through", first.RemoteAddr())
	}
	_, _ = ours.Close(), first.Close()
	if os.Geteuid() == 0 && !s.state(t, "ssh").Namespaces {
		t.Error("the decoys have no namespaces")
	}
}

func TestWhatIsIgnoredOrOffRaisesNothing(t *testing.T) {
	taken := must(net.Listen("tcp", "127.0.0.1:0"))
	defer func() { _ = taken.Close() }()
	ignoring, off, crowded := playing("mysql"), playing("ssh"), playing("web")
	ignoring.Ignore, off.Off, crowded.Listen = []string{"127.0.0.0/8"}, true, taken.Addr().String()
	s := newSite(t, ignoring, off, crowded, playing("redis"))
	talk(t, s.state(t, "mysql").Address, "", "")
	talk(t, s.state(t, "redis").Address, "", "")
	s.alarms(t, "redis.connect")
	if _, said, _ := s.states.Get(s.cfg.Site, "ssh"); said || len(must(s.Connections(Filter{}))) != 1 {
		t.Errorf("%+v: %+v", must(s.Honeypots()), must(s.Connections(Filter{})))
	}
	if trouble := s.state(t, "web").Problem; !strings.Contains(trouble, "choose a free port") {
		t.Errorf("of a port in use it says %q", trouble)
	}
}

func TestOneSourceCannotTakeAllRoom(t *testing.T) {
	s := newSite(t, playing("redis"))
	address := s.state(t, "redis").Address
	answered := func(last byte) bool {
		conn := must((&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, last)}}).Dial("tcp", address))
		t.Cleanup(func() { _ = conn.Close() })
		_, _ = io.WriteString(conn, "ping\r\n")
		_, err := bufio.NewReader(conn).ReadString('\n')
		return err == nil
	}
	const flood = transcriptsMax + 20
	for i := range flood {
		if answered(2) != (i < sessionsPerSourceMax) {
			t.Fatalf("connection %d", i)
		}
	}
	if !answered(3) {
		t.Error("another source is turned away")
	}
	s.until(t, "alert for each", func() bool { return len(s.raised()) == flood+1 })
	if r := must(s.Report(Current)); r.Connections != flood+1 || s.DroppedCount.Load() == 0 {
		t.Errorf("%d are counted, %d shed", r.Connections, s.DroppedCount.Load())
	}
}

func TestTheReportWritesItselfAfterTheSeventhDay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it is 08:00 in Beijing
		d := playing("ssh")
		d.Node = "n2"
		s := newSite(t, d)
		touch := func(after time.Duration, source string, times int, l emulator.Line) {
			<-time.After(after)
			synctest.Wait()
			b := &recorder{Service: s.Service}
			for range times {
				<-time.After(time.Microsecond)
				v := newSession(&storedHoneypot{Honeypot: d}, netip.MustParseAddrPort(source+":4000"), netip.AddrPort{})
				b.add(v, l)
				b.end(v)
			}
			b.flush()
		}
		touch(0, "203.0.113.9", 150, emulator.Line{Action: emulator.Login, Text: "root / 123456"})
		touch(0, "203.0.113.9", 1, emulator.Line{Action: emulator.Bridge, Text: "wget x"})
		touch(6*day+15*time.Hour, "10.0.0.8", 2, emulator.Line{Action: emulator.Connect})
		if kept := len(must(s.Connections(Filter{Limit: 1000}))); len(s.notices) > 0 || kept != transcriptsMax+3 {
			t.Fatalf("an hour before the end there are %d reports and %d transcripts", len(s.notices), kept)
		}
		touch(61*time.Minute, "198.51.100.1", 1, emulator.Line{Action: emulator.Connect})
		notice, r := <-s.notices, must(s.Report("2000-01-01"))
		if notice.Body.EN != "153 touches from 2 addresses, 1 of them inside." ||
			!slices.Equal(r.Days, []int{151, 0, 0, 0, 0, 0, 2}) || time.Since(r.To) > time.Hour {
			t.Errorf("%s: %+v", notice.Body.EN, r)
		}
		document := s.ReportDocument(r)
		must(document.Print(printdoc.PDF))
		const want = "[[10.0.0.8 内部 2 01-07 23:00 连接探测] [203.0.113.9 外部 151 01-01 08:00 试图外连]] [[203.0.113.9 wget x root / 123456]]"
		if got := fmt.Sprint(document.Blocks[5].Table.Rows, document.Blocks[6].Table.Rows); got != want {
			t.Errorf("it lists %s", got)
		}

		d.Off, d.Version = true, 1
		must(0, s.Set(t.Context(), d))
		<-time.After(15 * day)
		if all := must(s.Reports()); len(all) != 2 || all[0].Connections != 1 {
			t.Errorf("want one more report, and none of a week without decoys: %+v", all)
		}
	})
}
