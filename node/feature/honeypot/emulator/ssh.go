package emulator

import (
	"bufio"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"

	"golang.org/x/crypto/ssh"
	"golang.org/x/term"

	"fengsui/federation/task"
)

const sshChannelsMax = 32

var errDenied = errors.New("denied")

// serveSSH emulates an SSH server. It records logins, refuses port forwarding, and gives each session channel an
// emulated shell.
func serveSSH(s *session) {
	// Derive the host key from the honeypot's seed, so that every connection sees the same key.
	seed := sha256.Sum256(s.Seed)
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(seed[:]))
	if err != nil {
		return
	}
	tries := 0
	config := &ssh.ServerConfig{
		ServerVersion:       "SSH-2.0-OpenSSH_7.4",
		PreAuthConnCallback: func(c ssh.ServerPreAuthConn) { s.record(Connect, string(c.ClientVersion()), "") },
		PublicKeyCallback: func(c ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
			s.record(Login, c.User()+" / "+ssh.FingerprintSHA256(key), "denied")
			return nil, errDenied
		},
		// Accept a common password at once, and any password from the third try on. Accepting any password on the first
		// try would reveal the honeypot.
		PasswordCallback: func(c ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
			login := c.User() + " / " + maskPassword(string(password))
			tries++
			if tries < 3 && !commonPassword.Match(password) {
				s.record(Login, login, "denied")
				return nil, errDenied
			}
			s.record(Login, login, "accepted")
			return &ssh.Permissions{}, nil
		},
	}
	config.AddHostKey(key)
	conn, channels, requests, err := ssh.NewServerConn(s, config)
	if err != nil {
		return
	}
	// If one goroutine panics, Stop closes the connection, so that the others return.
	tasks := task.Group{Stop: func() { _ = conn.Close() }}
	defer tasks.Wait()
	tasks.Go(func() {
		for r := range requests {
			if r.Type == "tcpip-forward" {
				// Bridge records an attempt to reach another machine through the honeypot.
				s.record(Bridge, "listen on "+endpoint(r.Payload), "refused")
			}
			_ = r.Reply(false, nil)
		}
	})
	channelCount := 0
	for c := range channels {
		if c.ChannelType() == "direct-tcpip" {
			s.record(Bridge, "forward to "+endpoint(c.ExtraData()), "refused")
		}
		channelCount++
		// Accept only session channels, and only among the first sshChannelsMax channels of the connection.
		if c.ChannelType() != "session" || channelCount > sshChannelsMax {
			_ = c.Reject(ssh.ConnectionFailed, "No route to host")
		} else if channel, requests, err := c.Accept(); err == nil {
			tasks.Go(func() {
				const maxUserBytes = 32
				sh := &shell{session: s, user: printable(conn.User(), maxUserBytes)}
				sh.serveChannel(&tasks, channel, requests)
			})
		}
	}
}

// endpoint returns the host:port at the start of the payload of a port-forwarding request.
func endpoint(payload []byte) string {
	var to struct {
		Host string
		Port uint32
		Rest []byte `ssh:"rest"`
	}
	_ = ssh.Unmarshal(payload, &to) // the attempt is recorded even if the payload is malformed
	return net.JoinHostPort(to.Host, fmt.Sprint(to.Port))
}

// serveChannel answers the requests on one session channel, until it has run one command or one interactive shell.
func (s *shell) serveChannel(tasks *task.Group, channel ssh.Channel, requests <-chan *ssh.Request) {
	hasTerminal := false
	for r := range requests {
		var argument struct{ Text string }
		_ = ssh.Unmarshal(r.Payload, &argument) // only exec and subsystem have an argument
		// Accept every request except for a subsystem.
		_ = r.Reply(r.Type != "subsystem", nil)
		switch r.Type {
		case "pty-req":
			hasTerminal = true
		case "subsystem":
			s.record(Command, "subsystem "+argument.Text, "refused")
		case "exec", "shell":
			tasks.Go(func() { ssh.DiscardRequests(requests) })
			if r.Type == "exec" {
				_, _ = io.WriteString(channel, s.run(argument.Text))
			} else {
				s.runInteractive(channel, hasTerminal)
			}
			// Report the exit status 0, as a 4-byte number, without asking for a reply.
			_, _ = channel.SendRequest("exit-status", false, make([]byte, 4))
			_ = channel.Close()
			return
		}
	}
}

func (s *shell) runInteractive(channel io.ReadWriter, hasTerminal bool) {
	if !hasTerminal {
		for lines := bufio.NewScanner(channel); !s.exited && lines.Scan(); {
			_, _ = io.WriteString(channel, s.run(lines.Text()))
		}
		return
	}
	t := term.NewTerminal(channel, "["+s.user+"@"+s.Host+" ~]# ")
	for !s.exited {
		line, err := t.ReadLine()
		if err != nil {
			return
		}
		_, _ = io.WriteString(t, s.run(line))
	}
}
