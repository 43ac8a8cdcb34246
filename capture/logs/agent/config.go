package agent

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"

	"fengsui/capture/logs"
)

// Config is the log input that receives logs from agents on hosts. A node has at most one.
type Config struct {
	Tokens string // file in which each line has a token and a host name; "" = enrolled hosts only
	// Streams calls handle for every stream that an agent opens, until ctx ends. Agents connect through the node's
	// secure port, so the code that serves that port sets this field.
	Streams func(ctx context.Context, handle Handler) error

	mu            sync.RWMutex
	runningIntake logs.Intake
}

// Handler serves one stream. It calls its last argument once the agent has presented a valid token.
type Handler func(ctx context.Context, conn net.Conn, onAuthenticated func()) error

// New returns the default configuration.
func New() *Config { return &Config{} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "tokens_file", Doc: "who may send: a token and the name of its host a line", To: &c.Tokens, File: true},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string { return "" }

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	if c.Streams == nil {
		return errors.New("agents connect through a node's secure port, and there is none here")
	}
	hostByTokenDigest, err := loadTokens(c.Tokens)
	if err != nil {
		return err
	}
	c.setRunning(in)
	defer c.setRunning(nil)
	return c.Streams(ctx, func(ctx context.Context, conn net.Conn, onAuthenticated func()) error {
		return serve(ctx, in, conn, func(token []byte) (string, bool) {
			sum := sha256.Sum256(token)
			for digest, name := range hostByTokenDigest {
				if subtle.ConstantTimeCompare(digest[:], sum[:]) == 1 {
					onAuthenticated()
					return name, true
				}
			}
			return "", false
		})
	})
}

// loadTokens reads the token file and maps the digest of each token to its host name.
func loadTokens(path string) (map[[32]byte]string, error) {
	if path == "" {
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the agents' tokens: %w", err)
	}
	defer f.Close()
	out := map[[32]byte]string{}
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		token, name, _ := strings.Cut(strings.TrimSpace(lines.Text()), " ")
		if token == "" || token[0] == '#' {
			continue
		}
		name = strings.TrimSpace(name)
		if name == "" {
			return nil, fmt.Errorf("%s: a token has no host: write the host name after it", path)
		}
		out[sha256.Sum256([]byte(token))] = name
	}
	return out, lines.Err()
}
