package emulator

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"unicode"

	"fengsui/internal/lazyregexp"
)

// Role describes the service to emulate.
type Role struct {
	Service string
	Host    string // the host name that it presents
	Seed    []byte // seed for its host keys
}

// Action classifies a transcript line by what the client attempted.
type Action string

// The actions, from least to most severe.
const (
	Connect Action = "connect"
	Login   Action = "login"
	Command Action = "command"
	Exploit Action = "exploit"
	Bridge  Action = "bridge" // an attempt to reach another machine through the honeypot
)

// Rank returns the action's severity, starting at 0, or -1 for an unknown action.
func (a Action) Rank() int {
	return slices.Index([]Action{Connect, Login, Command, Exploit, Bridge}, a)
}

// Line is one entry of a transcript: a client's action and the honeypot's response.
type Line struct {
	Action Action `json:"deed" enum:"connect,login,command,exploit,bridge"`
	Text   string `json:"text"`
	Answer string `json:"answer,omitempty"`
}

// Clean returns the line truncated, and with characters that could affect a terminal replaced. An unknown action
// becomes Connect.
func (l Line) Clean() Line {
	if l.Action.Rank() < 0 {
		l.Action = Connect
	}
	return Line{l.Action, printable(l.Text, 1024), printable(l.Answer, 200)}
}

func printable(text string, maxBytes int) string {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	if len(text) > maxBytes {
		text = text[:maxBytes] + "…"
	}
	return strings.Map(func(r rune) rune {
		if r == '\n' || unicode.IsPrint(r) && r != unicode.ReplacementChar {
			return r
		}
		return '.'
	}, text)
}

// Services lists the services that can be emulated.
func Services() []string { return []string{"ssh", "web", "smb", "redis", "mysql"} }

const (
	sessionBytesMax = 256 << 10
	messageBytesMax = 64 << 10
	maxFirstBytes   = 200
)

// session is one client connection.
type session struct {
	net.Conn
	Role
	in *bufio.Reader

	mu         sync.Mutex
	emit       func(Line)
	emitted    bool
	bytesRead  int
	firstBytes []byte
}

// Serve emulates role on conn. It returns when the client disconnects, sends too much, or uses a different protocol. It
// never calls emit concurrently.
func Serve(conn net.Conn, role Role, emit func(Line)) {
	s := &session{Conn: conn, Role: role, emit: emit}
	s.in = bufio.NewReader(s)
	servers := map[string]func(*session){
		"ssh":   serveSSH,
		"web":   serveWeb,
		"smb":   serveSMB,
		"redis": serveRedis,
		"mysql": serveMySQL,
	}
	if serve := servers[role.Service]; serve != nil {
		serve(s)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// The client did not speak the protocol, so record its first bytes instead.
	if !s.emitted && len(s.firstBytes) > 0 {
		emit(Line{Action: Connect, Text: fmt.Sprintf("%q", withoutSecrets(string(s.firstBytes)))}.Clean())
	}
}

// Read implements io.Reader. It saves the first bytes of the session, and returns io.EOF once the client has sent more
// than sessionBytesMax.
func (s *session) Read(b []byte) (int, error) {
	n, err := s.Conn.Read(b)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.firstBytes = append(s.firstBytes, b[:min(n, maxFirstBytes-len(s.firstBytes))]...)
	s.bytesRead += n
	if s.bytesRead > sessionBytesMax {
		return 0, io.EOF
	}
	return n, err
}

// record emits a transcript line. Call it before sending the response, so that a client that never reads is still
// recorded.
func (s *session) record(action Action, text, answer string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.emitted = true
	s.emit(Line{action, text, answer}.Clean())
}

// respond writes b and ignores errors, because the next read detects a closed connection.
func (s *session) respond(b []byte) { _, _ = s.Write(b) }

// readN reads exactly n bytes, or returns nil.
func (s *session) readN(n int) []byte {
	if n < 0 || n > messageBytesMax {
		return nil
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(s.in, b); err != nil {
		return nil
	}
	return b
}

var (
	commonPassword = lazyregexp.New(`(?i)^(root|toor|admin|test|user|guest|redis|mysql|oracle|foobared|` +
		`p[a@]ssw[o0]rd|qwerty|abc|1qaz[2@]wsx)?@?(123|1234|12345|123456|12345678|111111|888888)?$`)
	// secretField matches a password or token in a query string, JSON, a header or a multipart form. Group 1 is the
	// name with its separator, and group 2 is the value.
	secretField = lazyregexp.New(`(?i)((?:pass|pwd|token|secret)\w*(?:"?\s*[=:]\s*"?|"\r\n\r\n))([^&"\s]+)`)
)

// maskPassword replaces a password with its length, unless it is a well-known default or dictionary password.
func maskPassword(password string) string {
	if commonPassword.MatchString(password) {
		return password
	}
	return fmt.Sprintf("***(%d)", len(password))
}

func withoutSecrets(text string) string {
	return secretField.ReplaceAllStringFunc(text, func(field string) string {
		m := secretField.FindStringSubmatch(field)
		return m[1] + maskPassword(m[2])
	})
}
