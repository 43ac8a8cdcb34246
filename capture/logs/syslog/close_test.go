package syslog

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// startTLS starts a syslog input with TLS, and returns the settings of a sender that trusts it.
func startTLS(t *testing.T, in *logstest.Intake) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{"node"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	in.Secured = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	in.Start(&Config{Listen: "127.0.0.1:0", Protocol: TCP, TLS: true})
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	// With a cache, Go asks for session tickets as OpenSSL always does.
	return &tls.Config{
		ServerName:         "node",
		RootCAs:            roots,
		MinVersion:         tls.VersionTLS13,
		ClientSessionCache: tls.NewLRUClientSessionCache(1),
	}
}

// exactReader leaves in the socket what the handshake does not need, as OpenSSL does.
type exactReader struct{ net.Conn }

func (c exactReader) Read(b []byte) (int, error) { return c.Conn.Read(b[:1]) }

func TestASenderThatWritesAndClosesAtOnceLosesNothing(t *testing.T) {
	const connections, linesEach = 20, 5
	in := logstest.New(t)
	config := startTLS(t, in)
	for i := range connections {
		raw := dial(t, "tcp", in.WaitForAddr()).(*net.TCPConn)
		if err := raw.SetNoDelay(false); err != nil { // the default of other languages: lines wait in the socket
			t.Fatal(err)
		}
		conn := tls.Client(exactReader{raw}, config)
		for j := range linesEach {
			if _, err := fmt.Fprintf(conn, "<13>line %d of connection %d\n", j, i); err != nil {
				t.Fatal(err)
			}
		}
		if err := raw.Close(); err != nil {
			t.Fatal(err)
		}
	}
	in.Lines(connections * linesEach)
	if faults := in.Faults(); len(faults) > 0 {
		t.Errorf("faults: %q", faults)
	}
}

// The socket is reset before the first read.
func TestAResetLosesNothingThatHadArrived(t *testing.T) {
	for _, c := range []struct {
		sent, faults string
		want         []string
	}{
		{"<1>a\n<2>b\n", "", []string{"sender|<1>a", "sender|<2>b"}},
		{"<1>a\n<2>no line feed", "", []string{"sender|<1>a", "sender|<2>no line feed"}},
		{"4 <1>a90 <2>half", "sender: frame 1", []string{"sender|<1>a"}},
	} {
		in := logstest.New(t)
		conn := resetAfter(t, c.sent)
		if err := serveTCP(t.Context(), in, conn, in.Sender("sender", logs.Peer(conn.RemoteAddr()))); err == nil {
			t.Errorf("%q: the reset is not reported", c.sent)
		}
		got, faults := in.Lines(len(c.want)), strings.Join(in.Faults(), ",")
		if !slices.Equal(got, c.want) || faults != c.faults {
			t.Errorf("%q: lines %q, faults %q", c.sent, got, faults)
		}
	}
}

// resetAfter returns the receiving end of a connection whose sender wrote text and then reset it.
func resetAfter(t *testing.T, text string) net.Conn {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	sender := dial(t, "tcp", l.Addr().String()).(*net.TCPConn)
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if _, err := io.WriteString(sender, text); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(sender.SetLinger(0), sender.Close()); err != nil {
		t.Fatal(err)
	}
	return conn
}
