package snmp

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/logs"
)

// Traps is an input that receives traps.
type Traps struct {
	Listen string
	// path of a file with communities and SNMPv3 users; if empty, any community is accepted, and no SNMPv3
	Secrets string
}

// NewTraps returns the default configuration.
func NewTraps() *Traps { return &Traps{Listen: "0.0.0.0:162"} }

// Settings implements logs.Input.
func (t *Traps) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "listen", Doc: "address devices send to", To: &t.Listen, Check: logs.CheckListen},
		{Name: "secrets_file", Doc: "communities and users, one a line", To: &t.Secrets, File: true},
	}
}

// Check implements logs.Input.
func (t *Traps) Check() string { return "" }

// Run implements logs.Input.
func (t *Traps) Run(ctx context.Context, in logs.Intake) error {
	s, err := readSecrets(t.Secrets)
	if err != nil {
		return err
	}
	return logs.Datagrams(ctx, in, t.Listen, func(out logs.Out) logs.DatagramHandler {
		return newReceiver(s).datagramHandler(out)
	})
}

// Poll is an input that polls devices. Targets are their addresses, Objects are the OIDs of the subtrees to read, and
// Every is the interval between polls.
type Poll struct {
	Targets []string
	Objects []string
	Every   time.Duration
	Secrets string
}

// NewPoll returns the default configuration, which reads a device's identity, interfaces, processors and disks.
func NewPoll() *Poll {
	return &Poll{
		Every: 5 * time.Minute,
		Objects: []string{
			"1.3.6.1.2.1.1",      // system
			"1.3.6.1.2.1.2.2",    // ifTable
			"1.3.6.1.2.1.31.1.1", // ifXTable
			"1.3.6.1.2.1.25.2.3", // hrStorageTable
			"1.3.6.1.2.1.25.3.3", // hrProcessorTable
		},
	}
}

// Settings implements logs.Input.
func (p *Poll) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "targets", Doc: "devices, host:port", To: &p.Targets, Check: logs.CheckReach},
		{Name: "objects", Doc: "subtrees to read, by number", To: &p.Objects, Check: func(s string) string {
			if strings.Trim(s, ".0123456789") != "" || s == "" {
				return "is no object; write such as 1.3.6.1.2.1.1"
			}
			return ""
		}},
		{Name: "every", Doc: "how often", To: &p.Every},
		{Name: "secrets_file", Doc: "the community or user to ask with", To: &p.Secrets, File: true},
	}
}

// Check implements logs.Input. It describes the problem with the settings, or returns "" if they are valid.
func (p *Poll) Check() string {
	switch {
	case len(p.Targets) == 0:
		return "targets is not given"
	case p.Secrets == "":
		return "secrets_file is not given"
	case p.Every < time.Second:
		return "every must be at least 1s"
	}
	return ""
}

// secrets holds the communities and SNMPv3 users that authenticate traps and polls, in the order of their file.
type secrets struct {
	communities []string
	users       []*gosnmp.UsmSecurityParameters
}

// acceptsCommunity reports whether a version 1 or 2c trap may use the community. If neither communities nor users are
// listed, every community is accepted.
func (s *secrets) acceptsCommunity(community string) bool {
	return slices.Contains(s.communities, community) || len(s.communities)+len(s.users) == 0
}

// readSecrets reads lines "community TEXT" and "user NAME [AUTHENTICATION PASSPHRASE [PRIVACY PASSPHRASE]]".
func readSecrets(path string) (*secrets, error) {
	s := &secrets{}
	if path == "" {
		return s, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the secrets of SNMP: %w", err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lineNumber := 1; lines.Scan(); lineNumber++ {
		words := strings.Fields(lines.Text())
		switch {
		case len(words) == 0 || words[0][0] == '#':
			continue // an empty line or a comment
		case len(words) == 2 && words[0] == "community":
			s.communities = append(s.communities, words[1])
		case words[0] == "user" && (len(words) == 2 || len(words) == 4 || len(words) == 6):
			u, err := newUser(words[1:])
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", path, lineNumber, err)
			}
			s.users = append(s.users, u)
		default:
			return nil, fmt.Errorf("%s:%d: write `community TEXT` or `user NAME SHA256 PASSPHRASE AES PASSPHRASE`",
				path, lineNumber)
		}
	}
	if len(s.communities) == 0 && len(s.users) == 0 {
		return nil, fmt.Errorf("%s holds neither a community nor a user", path)
	}
	return s, lines.Err()
}

// newUser parses an SNMPv3 user. words holds the name, optionally the authentication algorithm and its passphrase, and
// then optionally the privacy algorithm and its passphrase.
func newUser(words []string) (*gosnmp.UsmSecurityParameters, error) {
	u := &gosnmp.UsmSecurityParameters{
		UserName:               words[0],
		AuthenticationProtocol: gosnmp.NoAuth,
		PrivacyProtocol:        gosnmp.NoPriv,
	}
	if len(words) > 2 {
		known := map[string]gosnmp.SnmpV3AuthProtocol{
			"MD5":    gosnmp.MD5,
			"SHA":    gosnmp.SHA,
			"SHA224": gosnmp.SHA224,
			"SHA256": gosnmp.SHA256,
			"SHA384": gosnmp.SHA384,
			"SHA512": gosnmp.SHA512,
		}
		protocol, ok := known[normalizeAlgorithm(words[1])]
		if !ok {
			return nil, errors.New("the authentication is one of MD5, SHA, SHA224, SHA256, SHA384, SHA512")
		}
		u.AuthenticationProtocol = protocol
		u.AuthenticationPassphrase = words[2]
	}
	if len(words) > 4 {
		known := map[string]gosnmp.SnmpV3PrivProtocol{
			"DES":    gosnmp.DES,
			"AES":    gosnmp.AES,
			"AES192": gosnmp.AES192,
			"AES256": gosnmp.AES256,
		}
		protocol, ok := known[normalizeAlgorithm(words[3])]
		if !ok {
			return nil, errors.New("the privacy is one of DES, AES, AES192, AES256")
		}
		u.PrivacyProtocol = protocol
		u.PrivacyPassphrase = words[4]
	}
	return u, nil
}

// normalizeAlgorithm converts a name such as SHA-256, as other products write it, to SHA256.
func normalizeAlgorithm(word string) string {
	return strings.ReplaceAll(strings.ToUpper(word), "-", "")
}

// securityFlags returns the security level of a user's messages.
func securityFlags(u *gosnmp.UsmSecurityParameters) gosnmp.SnmpV3MsgFlags {
	switch {
	case u.PrivacyProtocol != gosnmp.NoPriv:
		return gosnmp.AuthPriv
	case u.AuthenticationProtocol != gosnmp.NoAuth:
		return gosnmp.AuthNoPriv
	}
	return gosnmp.NoAuthNoPriv
}

// Pulls implements logs.Puller.
func (*Poll) Pulls() {}
