package logs_test

import (
	"io"
	"net"
	"slices"
	"testing"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// knocks is a listener at which addresses knock, one after the other.
type knocks struct {
	net.Listener
	from []string
}

type knock struct {
	net.Conn
	from string
}

func (k *knocks) Accept() (net.Conn, error) {
	if len(k.from) == 0 {
		return nil, io.EOF
	}
	here, _ := net.Pipe()
	c := knock{here, k.from[0]}
	k.from = k.from[1:]
	return c, nil
}

func (k knock) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(k.from), Port: 9} }

func TestOneAddressLeavesRoomForOthers(t *testing.T) {
	in := logstest.New(t)
	door := &knocks{from: slices.Repeat([]string{"192.0.2.1"}, 3000)}
	l := logs.LimitConnections(in, door)
	var open []net.Conn
	accept := func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			open = append(open, c)
		}
	}
	if accept(); len(open) != 256 {
		t.Errorf("%d connections of one address", len(open))
	}
	if f := in.Faults(); len(f) != 1 || f[0] != "192.0.2.1: too many connections 2744" {
		t.Errorf("faults %q", f)
	}
	open[0].Close()
	open[0].Close() // a second time frees nothing more
	door.from = []string{"192.0.2.1", "192.0.2.1", "192.0.2.2"}
	if accept(); len(open) != 258 {
		t.Errorf("%d connections, want one more of the first address, and the one of the second", len(open))
	}
}
