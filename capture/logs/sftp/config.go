package sftp

import (
	"context"
	"fmt"
	"os"
	"path"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"fengsui/capture/logs"
	"fengsui/capture/logs/tail"
)

// Config configures an input that follows files on another machine.
type Config struct {
	Address  string // host:port
	User     string
	Password string // path of a file with the password
	Key      string // path of a file with a private key
	Hosts    string // path of a known_hosts file
	Paths    []string
	tail.Rules

	// LegacyAlgorithms allows the weak SSH algorithms of old servers.
	LegacyAlgorithms bool
}

// New returns the default configuration.
func New() *Config {
	c := &Config{Rules: tail.DefaultRules()}
	c.Every = time.Minute // how often the files are polled
	return c
}

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return append([]logs.Setting{
		{Name: "address", Doc: "SSH server, host:port", To: &c.Address, Check: logs.CheckReach},
		{Name: "user", Doc: "to log in as", To: &c.User},
		{Name: "password_file", Doc: "of that user", To: &c.Password, File: true},
		{Name: "key_file", Doc: "private key of that user", To: &c.Key, File: true},
		{Name: "known_hosts", Doc: "file with the server's key, as ssh-keyscan writes it", To: &c.Hosts, File: true},
		{Name: "legacy_algorithms", Doc: "also offer weak SSH key exchanges and ciphers", To: &c.LegacyAlgorithms},
		{Name: "paths", Doc: "files, with * and ? as in a shell, and ** for up to 8 folders", To: &c.Paths, Check: func(s string) string {
			if _, err := path.Match(s, ""); err != nil || s == "" {
				return "is no pattern; write such as /var/log/*.log"
			}
			return ""
		}},
	}, c.Rules.Settings()...)
}

// Check implements logs.Input. It returns a description of the problem, or "" if the settings are valid.
func (c *Config) Check() string {
	for name, v := range map[string]string{
		"address":     c.Address,
		"user":        c.User,
		"known_hosts": c.Hosts,
		"paths":       strings.Join(c.Paths, ""),
	} {
		if v == "" {
			return name + " is not given"
		}
	}
	if (c.Password == "") == (c.Key == "") {
		return "wants exactly one of password_file and key_file"
	}
	return c.Rules.Check()
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	s, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	defer context.AfterFunc(ctx, s.close)()
	if err := tail.Follow(ctx, in, s, c.Rules); ctx.Err() == nil {
		return err
	}
	return nil
}

// authMethod reads the user's password or private key.
func (c *Config) authMethod() (ssh.AuthMethod, error) {
	name := c.Password + c.Key // exactly one of them is set
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("read login credentials: %w", err)
	}
	if c.Key == "" {
		return ssh.Password(strings.TrimRight(string(text), "\r\n")), nil
	}
	key, err := ssh.ParsePrivateKey(text)
	if err != nil {
		return nil, fmt.Errorf("read the key %s: %w", name, err)
	}
	return ssh.PublicKeys(key), nil
}

func (c *Config) clientConfig() (*ssh.ClientConfig, error) {
	known, err := knownhosts.New(c.Hosts)
	if err != nil {
		return nil, fmt.Errorf("read known_hosts: %w", err)
	}
	login, err := c.authMethod()
	if err != nil {
		return nil, err
	}
	return &ssh.ClientConfig{
		User:            c.User,
		Auth:            []ssh.AuthMethod{login},
		HostKeyCallback: known,
		Timeout:         dialTimeout,
	}, nil
}

// Pulls implements logs.Puller.
func (*Config) Pulls() {}
