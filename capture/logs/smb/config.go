package smb

import (
	"context"
	"io/fs"
	"path"
	"strings"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/tail"
)

// Config configures an input that follows files in an SMB share.
type Config struct {
	Address  string // host:port
	NetBIOS  string // the server's name in the session service; "" = SMB directly over TCP
	Share    string
	User     string // may be DOMAIN\name
	Password string // path of a file with the password
	Paths    []string
	tail.Rules
}

// New returns the default configuration, which polls the share for changes once a minute.
func New() *Config {
	c := &Config{Rules: tail.DefaultRules()}
	c.Every = time.Minute
	return c
}

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return append([]logs.Setting{
		{Name: "address", Doc: "SMB server, host:port", To: &c.Address, Check: logs.CheckReach},
		{
			Name:  "netbios_name",
			Doc:   "its name, to connect through the NetBIOS session service",
			To:    &c.NetBIOS,
			Check: checkName,
		},
		{Name: "share", Doc: "name of the share", To: &c.Share},
		{Name: "user", Doc: "to log in as", To: &c.User},
		{Name: "password_file", Doc: "of that user", To: &c.Password, File: true},
		{Name: "paths", Doc: "files, with * and ? as in a shell, and ** for up to 8 folders", To: &c.Paths, Check: func(s string) string {
			if _, err := path.Match(s, ""); err != nil || !fs.ValidPath(s) || strings.Contains(s, `\`) {
				return "is no pattern inside the share; write such as W3SVC1/*.log"
			}
			return ""
		}},
	}, c.Rules.Settings()...)
}

// Check implements logs.Input. It returns a description of the first problem with the settings, or "".
func (c *Config) Check() string {
	for _, required := range []struct{ name, value string }{
		{"address", c.Address},
		{"share", c.Share},
		{"user", c.User},
		{"password_file", c.Password},
		{"paths", strings.Join(c.Paths, "")},
	} {
		if required.value == "" {
			return required.name + " is not given"
		}
	}
	return c.Rules.Check()
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	s, err := c.connect(ctx)
	if err == nil {
		defer s.conn.Close()
		err = tail.Follow(ctx, in, s, c.Rules)
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// Pulls implements logs.Puller.
func (*Config) Pulls() {}
