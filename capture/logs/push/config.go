package push

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"

	"fengsui/capture/logs"
)

// Config configures an input that receives logs over HTTP.
type Config struct {
	Listen  string // IP:port
	TLS     bool
	Clients string // PEM file with the CAs that must have issued a sender's certificate; "" = any sender
	Tokens  string // file with one token and its name per line; "" = no token is required
}

// New returns the default configuration.
func New() *Config { return &Config{Listen: "0.0.0.0:9200", TLS: true} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "listen", Doc: "address senders reach", To: &c.Listen, Check: logs.CheckListen},
		{Name: "tls", Doc: "senders must speak TLS", To: &c.TLS},
		{
			Name: "clients",
			Doc:  "PEM file with the authorities of senders' own certificates",
			To:   &c.Clients,
			File: true,
		},
		{Name: "tokens_file", Doc: "who may send: a token and a name a line", To: &c.Tokens, File: true},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string {
	if c.Clients != "" && !c.TLS {
		return "clients has no meaning without tls"
	}
	return ""
}

// tokens maps the SHA-256 digest of each token to the name of its sender.
type tokens map[[32]byte]string

func readTokens(path string) (tokens, error) {
	if path == "" {
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read tokens: %w", err)
	}
	defer f.Close()
	out := tokens{}
	for s := bufio.NewScanner(f); s.Scan(); {
		token, name, _ := strings.Cut(strings.TrimSpace(s.Text()), " ")
		if token != "" && token[0] != '#' {
			out[sha256.Sum256([]byte(token))] = strings.TrimSpace(name)
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("%s contains no token: write one per line, followed by a name", path)
	}
	return out, nil
}

// authenticate returns the name of the token in a request's Authorization header, whichever scheme the sender uses.
func (t tokens) authenticate(r *http.Request) (name string, ok bool) {
	if t == nil {
		return "", true
	}
	scheme, value, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	value = strings.TrimSpace(value)
	candidates := []string{value}
	scheme = strings.ToLower(scheme)
	// The schemes Basic and ApiKey send "user:password" or "id:key" in base64. The token may be the part after the
	// colon, or the whole decoded value without a trailing colon.
	if scheme == "basic" || scheme == "apikey" {
		if b, err := base64.StdEncoding.DecodeString(value); err == nil {
			_, second, _ := strings.Cut(string(b), ":")
			candidates = append(candidates, second, strings.TrimSuffix(string(b), ":"))
		}
	}
	for _, candidate := range candidates {
		sum := sha256.Sum256([]byte(strings.TrimSpace(candidate)))
		for known, name := range t {
			if subtle.ConstantTimeCompare(known[:], sum[:]) == 1 {
				return name, true
			}
		}
	}
	return "", false
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	t, err := readTokens(c.Tokens)
	if err != nil {
		return err
	}
	s := newServer(in, t)
	if c.TLS {
		s.http.TLSConfig, err = logs.ServerTLS(in, c.Clients)
		if err != nil {
			return err
		}
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("listen for logs over HTTP: %w", err)
	}
	return s.run(ctx, l)
}
