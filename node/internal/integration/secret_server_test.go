package integration

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// quotingServer refuses every client, and quotes its credentials in the refusal. It speaks enough of TLS, HTTP, LDAP and
// PostgreSQL to be given them.
type quotingServer struct {
	address     string
	tlsConfig   *tls.Config
	isMalformed bool // its HTTP responses are not HTTP, so that the client's library quotes them
	refusals    atomic.Int64
}

func startQuotingServer(t *testing.T, tlsConfig *tls.Config, isMalformed bool) *quotingServer {
	listener := sure(net.Listen("tcp", "127.0.0.1:0"))
	s := &quotingServer{address: listener.Addr().String(), tlsConfig: tlsConfig, isMalformed: isMalformed}
	var handlers sync.WaitGroup
	handlers.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			handlers.Go(func() {
				defer conn.Close()
				_ = conn.SetDeadline(time.Now().Add(5 * time.Second)) // some clients wait for a greeting
				s.refuse(conn)
				s.refusals.Add(1)
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		handlers.Wait()
	})
	return s
}

// rewoundConn is a connection whose first bytes are read again.
type rewoundConn struct {
	net.Conn
	reader io.Reader
}

func (c rewoundConn) Read(b []byte) (int, error) { return c.reader.Read(b) }

func readOnce(conn net.Conn) []byte {
	b := make([]byte, 4096)
	n, _ := conn.Read(b)
	return b[:n]
}

func (s *quotingServer) refuse(conn net.Conn) {
	const tlsHandshake, berSequence = 0x16, 0x30
	const postgresStartup, postgresTLSRequest = "\x00\x03\x00\x00", "\x04\xd2\x16\x2f"
	first := readOnce(conn)
	rewound := rewoundConn{conn, io.MultiReader(bytes.NewReader(first), conn)}
	switch {
	case len(first) < 8:
	case first[0] == tlsHandshake:
		s.refuse(tls.Server(rewound, s.tlsConfig))
	case first[0] == berSequence:
		// This is a BindResponse to message 1 with the result "unwilling to perform".
		n := byte(len(first))
		header := []byte{berSequence, n + 12, 2, 1, 1, 0x61, n + 7, 10, 1, 53, 4, 0, 4, n}
		_, _ = conn.Write(append(header, bytes.ToValidUTF8(first, []byte("?"))...))
	case string(first[4:8]) == postgresTLSRequest:
		_, _ = io.WriteString(conn, "N")
		s.refuse(conn)
	case string(first[4:8]) == postgresStartup:
		_, _ = io.WriteString(conn, "R\x00\x00\x00\x08\x00\x00\x00\x03") // asks for the password in clear
		fields := fmt.Sprintf("SFATAL\x00C28P01\x00Mrejected %q\x00\x00", readOnce(conn))
		_, _ = conn.Write(append(binary.BigEndian.AppendUint32([]byte("E"), uint32(len(fields)+4)), fields...))
	case bytes.Contains(first, []byte(" HTTP/1.1\r\n")):
		s.refuseHTTP(rewound)
	default:
		_, _ = conn.Write(first)
	}
}

func (s *quotingServer) refuseHTTP(conn net.Conn) {
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	body, _ := io.ReadAll(r.Body)
	request := fmt.Sprintf("rejected %s %s %s %.300s",
		r.Header.Get("Authorization"), r.Header.Get("Proxy-Authorization"), r.RequestURI, body)
	quote := strings.Join(strings.Fields(request), "|")
	status := "401 " + quote
	reply := map[string]string{"error": quote, "detail": quote, "Message": quote}
	if r.URL.Path == "/.well-known/openid-configuration" {
		issuer := "http://" + s.address
		status = "200 OK"
		reply = map[string]string{"issuer": issuer, "authorization_endpoint": issuer + "/login", "token_endpoint": issuer + "/token"}
	} else if s.isMalformed {
		status = quote
	}
	_, _ = fmt.Fprintf(conn, "HTTP/1.1 %s\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n%s",
		status, sure(json.Marshal(reply)))
}
