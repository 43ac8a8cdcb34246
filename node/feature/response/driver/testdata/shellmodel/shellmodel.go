// Package shellmodel is a test double of switches and firewalls, with the command lines of their makers.
package shellmodel

import (
	"bufio"
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// Dialect describes one maker's command line. Its commands are written out here, and not taken from the profiles.
type Dialect struct {
	prompt, configPrompt string
	enter, leave         string // of the configuration mode, if there is one
	NoPaging             string
	pager, erasePager    string
	UnknownCommand       string
	enable               string // switches the blacklist on
	needsCommit          bool
	Add, Remove, Show    string // patterns, whose group is the address
	header, Row          string
}

const (
	VRPError     = "          ^\nError: Unrecognized command found at '^' position."
	ComwareError = "          ^\n % Unrecognized command found at '^' position."
	vrpRoutes    = "Route Flags: R - relay, D - download to fib\nSummary Count : 1\n" +
		"Destination/Mask    Proto   Pre  Cost      Flags NextHop         Interface"
	uncommitted = "Warning: Uncommitted configurations found, commit them before exiting? [Y(yes)/N(no)/C(cancel)]:"
)

func Dialects() map[string]Dialect {
	vrp := Dialect{
		prompt: "<核心-1>", configPrompt: "[核心-1]", enter: "system-view", leave: "return",
		NoPaging: "screen-length 0 temporary", UnknownCommand: VRPError,
		pager: "  ---- More ----", erasePager: "\x1b[42D" + strings.Repeat(" ", 42) + "\x1b[42D",
		Add: `ip route-static ([\d.]+) 32 NULL0`, Remove: `undo ip route-static ([\d.]+) 32 NULL0`,
		Show:   `display ip routing-table ([\d.]+)`,
		header: vrpRoutes, Row: "%15s/32  Static  60   0           D   0.0.0.0         NULL0",
	}
	ce := vrp
	ce.configPrompt, ce.needsCommit = "[~核心-1]", true

	usg := vrp
	usg.prompt, usg.configPrompt, usg.enable = "HRP_M<USG6000E>", "HRP_M[USG6000E]", "firewall blacklist enable"
	usg.Add, usg.Remove = `firewall blacklist item source-ip (\S+)`, `undo firewall blacklist item source-ip (\S+)`
	usg.Show = `display firewall blacklist item source-ip (\S+)`
	usg.header, usg.Row = " IP/port/protocol/user", " %s /any (src) /any/     Manual     2026/03/02 07:19:10    Permanent 0"

	comware := vrp
	comware.prompt, comware.configPrompt, comware.NoPaging = "\x00<H3C>", "\x00[H3C]", "screen-length disable"
	comware.UnknownCommand, comware.pager, comware.erasePager = ComwareError, "---- More ----", "\r\r               \r"
	comware.header = "Summary count : 1\nDestination/Mask   Proto   Pre Cost        NextHop         Interface"
	comware.Row = "%s/32     Static  60  0           0.0.0.0         NULL0"

	secPath := comware
	secPath.prompt, secPath.configPrompt, secPath.enable = "RBM_P<F1090>", "RBM_P[F1090]", "blacklist global enable"
	secPath.Add, secPath.Remove = `blacklist `+withKeyword, `undo blacklist `+withKeyword
	secPath.Show = `display blacklist ` + withKeyword
	secPath.header = "IP address      VPN instance   DS-Lite tunnel peer  Type    TTL(sec) Dropped"
	secPath.Row = "%-15.20s --             --                   Manual  Never    0"

	backspaces := strings.Repeat("\b", 10)
	return map[string]Dialect{
		"huawei-switch": vrp, "huawei-ce": ce, "huawei-usg": usg, "h3c-switch": comware, "h3c-secpath": secPath,
		"ruijie": {
			prompt: "Ruijie#", configPrompt: "Ruijie(config)#", enter: "configure terminal", leave: "end",
			NoPaging: "terminal length 0", pager: " --More-- ", erasePager: backspaces + "          " + backspaces,
			UnknownCommand: "      ^\n% Invalid input detected at '^' marker.",
			Add:            `ip route ([\d.]+) 255.255.255.255 Null 0`, Remove: `no ip route ([\d.]+) 255.255.255.255 Null 0`,
			Show:   `show ip route`,
			header: "Codes:  C - Connected, L - Local, S - Static", Row: "S     %s/32 is directly connected, Null 0",
		},
		"hillstone": {
			prompt: "SG-6000(M)# ", pager: " --More-- \x00", erasePager: "\r          \r",
			UnknownCommand: "         ^-----unrecognized keyword",
			Add:            `exec block-ip add ` + withKeyword, Remove: `exec block-ip remove ` + withKeyword,
			Show: `show block-ip`, header: "Blocked addresses", Row: "trust-vr  %s  permanent",
		},
		"fortigate": {
			prompt: "FGT-1 $ ", pager: "--More-- ", erasePager: "\r         \r",
			UnknownCommand: "command parse error before 'user'\nCommand fail. Return code -61",
			Add:            `diagnose user banned-ip add (?:src4 ([\d.]+)|src6 (\S*:\S*)) \d+ admin`,
			Remove:         `diagnose user banned-ip delete (?:src4 ([\d.]+)|src6 (\S*:\S*))`,
			Show:           `diagnose user banned-ip list`,
			header:         "src-ip-addr       created                  expires                  cause",
			Row:            "%-17s Mon Mar  2 15:22:24 2026 Mon Mar  2 16:22:24 2026 Administrative",
		},
	}
}

const withKeyword = `(?:ip ([\d.]+)|ipv6 (\S*:\S*))`

// Model is a switch or firewall behind an SSH server. It writes GBK, and wraps the echo of long commands.
type Model struct {
	Dialect
	Algorithms ssh.Config
	// Login runs before the first prompt. The session ends if it returns false.
	Login func(*Session) bool
	// Intercept may answer a command in the device's place.
	Intercept func(s *Session, command string) (handled bool)

	mu      sync.Mutex
	Entries map[string]bool
	enabled bool
}

// Blocks reports whether the device would drop the address's traffic.
func (m *Model) Blocks(address netip.Addr) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.Entries[address.String()] && (m.enabled || m.enable == "")
}

// Password is accepted for any user.
const Password = "Sw1tch!pass"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Serve runs the model's server on loopback until the test ends, and returns its address and the fingerprint of its key.
func (m *Model) Serve(t *testing.T) (address, fingerprint string) {
	t.Helper()
	if m.Entries == nil {
		m.Entries = map[string]bool{}
	}
	key := must(ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))))
	config := &ssh.ServerConfig{
		Config: m.Algorithms,
		PasswordCallback: func(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
			if string(password) != Password {
				return nil, errors.New("wrong password")
			}
			return &ssh.Permissions{}, nil
		},
	}
	config.AddHostKey(key)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	var serving sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
	})
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			serving.Go(func() { m.serveConnection(conn, config, &serving) })
		}
	})
	return listener.Addr().String(), ssh.FingerprintSHA256(key.PublicKey())
}

func (m *Model) serveConnection(conn net.Conn, config *ssh.ServerConfig, serving *sync.WaitGroup) {
	_, channels, requests, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	serving.Go(func() { ssh.DiscardRequests(requests) })
	for offered := range channels {
		channel, requests, err := offered.Accept()
		if err != nil {
			return
		}
		for request := range requests {
			_ = request.Reply(request.Type == "pty-req" || request.Type == "shell", nil)
			if request.Type == "shell" {
				s := &Session{Model: m, screen: channel, Keyboard: bufio.NewReader(channel), paging: true}
				s.run()
				_ = channel.Close()
			}
		}
	}
}

// Session is one login to a Model.
type Session struct {
	*Model
	screen      io.Writer
	Keyboard    *bufio.Reader
	paging      bool
	configuring bool
	candidate   map[string]bool // changes that await a commit
}

func (s *Session) Print(text string) {
	gbk := must(simplifiedchinese.GBK.NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n")))
	_, _ = io.WriteString(s.screen, gbk) // a closed connection shows at the next read
}

// Ask prints text, and returns the line that is typed.
func (s *Session) Ask(text string) (line string, ok bool) {
	s.Print(text)
	line, err := s.Keyboard.ReadString('\n')
	line = strings.TrimSpace(line)
	const width = 40
	if len(line) > width {
		s.Print(line[:width] + " \x1b[1D\n" + line[width:] + "\n")
	} else {
		s.Print(line + "\n")
	}
	return line, err == nil
}

func (s *Session) run() {
	s.candidate = map[string]bool{}
	s.Print("未经授权，禁止登录。\n")
	if s.Login != nil && !s.Login(s) {
		return
	}
	for {
		prompt := s.prompt
		if s.configuring {
			prompt = s.configPrompt
		}
		if len(s.candidate) > 0 {
			prompt = strings.Replace(prompt, "~", "*", 1)
		}
		command, ok := s.Ask(prompt)
		if !ok {
			return
		}
		if command != "" && (s.Intercept == nil || !s.Intercept(s, command)) {
			s.execute(command)
		}
	}
}

func MatchCommand(pattern, command string) (address string, ok bool) {
	groups := regexp.MustCompile("^" + pattern + "$").FindStringSubmatch(command)
	if groups == nil {
		return "", false
	}
	return cmp.Or(groups[1:]...), true
}

func (s *Session) execute(command string) {
	added, adds := MatchCommand(s.Add, command)
	removed, removes := MatchCommand(s.Remove, command)
	shown, shows := MatchCommand(s.Show, command)
	mayChange := s.configuring || s.enter == ""
	switch {
	case command == s.NoPaging && !s.configuring:
		s.paging = false
	case command == s.enter && !s.configuring:
		s.configuring = true
	case command == s.leave && s.configuring:
		s.leaveConfiguration()
	case command == s.enable && mayChange:
		s.mu.Lock()
		s.enabled = true
		s.mu.Unlock()
	case command == "commit" && s.needsCommit && mayChange:
		s.commit()
	case (adds || removes) && mayChange:
		s.candidate[added+removed] = adds
		if !s.needsCommit {
			s.commit()
		}
	case shows:
		s.printEntries(shown)
	default:
		s.Print(s.UnknownCommand + "\n")
	}
}

func (s *Session) leaveConfiguration() {
	if len(s.candidate) > 0 {
		if answer, _ := s.Ask(uncommitted); strings.EqualFold(answer, "y") {
			s.commit()
		}
	}
	clear(s.candidate)
	s.configuring = false
}

func (s *Session) commit() {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(s.Entries, s.candidate)
	clear(s.candidate)
}

// printEntries prints the entry of one address, or all entries, with two lines on a page.
func (s *Session) printEntries(only string) {
	lines := strings.Split(s.header, "\n")
	s.mu.Lock()
	for _, address := range slices.Sorted(maps.Keys(s.Entries)) {
		if s.Entries[address] && (only == "" || only == address) {
			lines = append(lines, fmt.Sprintf(s.Row, strings.ToUpper(address)))
		}
	}
	s.mu.Unlock()
	for i, line := range lines {
		if s.paging && i > 0 && i%2 == 0 {
			s.Print(s.pager)
			if key, _ := s.Keyboard.ReadByte(); key != ' ' {
				return
			}
			s.Print(s.erasePager)
		}
		s.Print(line + "\n")
	}
}
