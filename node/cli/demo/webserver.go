package demo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
)

// webServer is an ordinary web server in the county, which writes its access log to a file. It acts as if behind a
// proxy and listens on a unix socket, so that the demo's network carries only traffic between nodes.
type webServer struct {
	http   *http.Server
	socket string
	log    *os.File
	mu     sync.Mutex // serializes writes to log
}

// attackerIP is the client address that the simulated proxy reports.
const attackerIP = "203.0.113.9"

// startWebServer starts a web server that logs to the file log.
func startWebServer(log string) (*webServer, error) {
	f, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the web server's log: %w", err)
	}
	s := &webServer{socket: log + ".sock", log: f}
	l, err := net.Listen("unix", s.socket)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the web server: %w", err), f.Close())
	}
	s.http = &http.Server{Handler: s, ReadHeaderTimeout: time.Second}
	go func() { _ = s.http.Serve(l) }() // exits when close is called
	return s, nil
}

func (s *webServer) close() {
	_ = s.http.Close()
	_ = s.log.Close()
}

// ServeHTTP answers every request with 404, and logs it in the Combined Log Format.
func (s *webServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const answer = "404 page not found\n"
	http.Error(w, "404 page not found", http.StatusNotFound)
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.log, "%s - - [%s] \"%s %s %s\" 404 %d \"-\" %q\n", r.Header.Get("X-Forwarded-For"),
		time.Now().Format("02/Jan/2006:15:04:05 -0700"), r.Method, r.RequestURI, r.Proto, len(answer), r.UserAgent())
}

// get sends a GET request with path unchanged. The standard library's client would normalize the path.
func (s *webServer) get(ctx context.Context, path string) error {
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", s.socket)
	if err != nil {
		return fmt.Errorf("ask the web server: %w", err)
	}
	defer conn.Close()
	if _, err := fmt.Fprintf(conn,
		"GET %s HTTP/1.1\r\nHost: www.example.gov.cn\r\nX-Forwarded-For: "+attackerIP+
			"\r\nUser-Agent: curl/8.5.0\r\nConnection: close\r\n\r\n",
		path); err != nil {
		return fmt.Errorf("ask the web server: %w", err)
	}
	_, err = conn.Read(make([]byte, 1))
	return err
}
