package syslog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/logs/logstest"
)

func dial(t *testing.T, network, addr string) net.Conn {
	t.Helper()
	conn, err := net.Dial(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func TestDatagrams(t *testing.T) {
	in := logstest.New(t)
	in.Start(&Config{Listen: "127.0.0.1:0", Protocol: UDP})
	var want []string
	for i := range 8 { // several senders' ports, so that several sockets are met
		line := fmt.Sprintf("<13>line %d", i)
		if _, err := dial(t, "udp", in.WaitForAddr()).Write([]byte(line + "\n")); err != nil {
			t.Fatal(err)
		}
		want = append(want, "127.0.0.1|"+line)
	}
	got := in.Lines(8)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestStream(t *testing.T) {
	in := logstest.New(t)
	in.Start(&Config{Listen: "127.0.0.1:0", Protocol: TCP})
	fmt.Fprint(dial(t, "tcp", in.WaitForAddr()), "<1>a\n<2>b\n")
	in.Lines(2)
	fmt.Fprint(dial(t, "tcp", in.WaitForAddr()), "4 <3>cjunk\n6 <4>d\ne")
	got := in.Lines(4)
	if want := []string{
		"127.0.0.1|<1>a", "127.0.0.1|<2>b", "127.0.0.1|<3>c", "127.0.0.1|<4>d\ne",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if f := in.Faults(); !slices.Equal(f, []string{"127.0.0.1: frame 1"}) {
		t.Errorf("faults %q", f)
	}
}

func TestRELPAnswersWhatIsCommitted(t *testing.T) {
	in := logstest.New(t)
	in.Start(&Config{Listen: "127.0.0.1:0", Protocol: RELP})
	conn := dial(t, "tcp", in.WaitForAddr())
	r := bufio.NewReader(conn)
	f := func(send string, want ...string) {
		t.Helper()
		if _, err := io.WriteString(conn, send); err != nil {
			t.Fatal(err)
		}
		for _, w := range want {
			if got, err := r.ReadString('\n'); err != nil || got != w+"\n" {
				t.Fatalf("%q: got %q, %v; want %q", send, got, err, w)
			}
		}
	}
	f("1 open 51 relp_version=0\nrelp_software=test\ncommands=syslog  \n", "1 rsp 59 200 OK", "relp_version=0",
		"relp_software=fengsui", "commands=syslog")
	f("2 syslog 4 <1>a\n3 syslog 6 <2>b\nc\n", "2 rsp 6 200 OK", "3 rsp 6 200 OK")
	in.Committed(2)
	f("4 whoami 0\n", "4 rsp 19 500 unknown command")
	f("5 close 0\n", "5 rsp 0", "0 serverclose 0")
	if got := in.Lines(2); !slices.Equal(got, []string{"127.0.0.1|<1>a", "127.0.0.1|<2>b\nc"}) {
		t.Errorf("got %q", got)
	}
}

func TestSettingsThatContradict(t *testing.T) {
	for _, c := range []Config{{Protocol: UDP, TLS: true}, {Protocol: TCP, Clients: "x"}} {
		if c.Check() == "" {
			t.Errorf("%+v is accepted", c)
		}
	}
}

func FuzzRELP(f *testing.F) {
	for _, s := range []string{
		"1 open 5 a\nb=c\n2 syslog 0\n", "3 syslog 99999999 x", "4 close 0 \n", "1 " + strings.Repeat("x", 40),
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r := newReader(strings.NewReader(string(b)))
		for total := 0; ; {
			fr, err := r.next()
			if err != nil {
				if len(b) == 0 && !errors.Is(err, io.EOF) {
					t.Errorf("an empty stream: %v", err)
				}
				return
			}
			if total += len(fr.data); total > len(b) {
				t.Fatal("more data than there was")
			}
		}
	})
}
