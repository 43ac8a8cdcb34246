package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent/protocol"
)

// What an enrolled agent keeps in its directory.
const (
	keyFile       = "key"
	nextKeyFile   = "key.next"
	stateFile     = "host.json"
	fileStateFile = "files.json"
	isolationFile = "isolation.json"
	downloadsDir  = "downloads"
)

const checkInTimeout = time.Minute

// Home is the site that a host belongs to.
type Home struct {
	Site identity.Site        `json:"site"`
	Root gmcrypto.Fingerprint `json:"root"`
}

// state is what an agent remembers of its site.
type state struct {
	Home
	Name      string            `json:"name"`
	Nodes     []string          `json:"nodes"`             // as given at enrolment
	Sisters   []string          `json:"sisters,omitempty"` // as the site names them now
	Baseline  string            `json:"baseline,omitempty"`
	Libraries map[string]string `json:"libraries,omitempty"` // versions
	Done      []completedOrder  `json:"done,omitempty"`
}

// Dial opens a stream to a node, on which the key is proved.
type Dial func(ctx context.Context, home Home, key *gmcrypto.PrivateKey, addr string) (net.Conn, error)

// DialLink is the Dial of a real host. Its socket lasts as long as the stream.
func DialLink(ctx context.Context, home Home, key *gmcrypto.PrivateKey, addr string) (net.Conn, error) {
	transport, err := openLink(":0", home, key, slog.New(slog.DiscardHandler)) // what goes wrong is returned
	if err != nil {
		return nil, err
	}
	stream, err := transport.OpenStream(ctx, link.Target{Addr: addr, Site: home.Site}, link.KindHost)
	if err != nil {
		return nil, errors.Join(err, transport.Close())
	}
	return transportConn{stream, transport}, nil
}

type transportConn struct {
	net.Conn
	transport *link.Transport
}

func (c transportConn) Close() error { return c.transport.Close() }

// call greets a node, and if it is welcome goes on with talk.
func (d Dial) call(ctx context.Context, home Home, key *gmcrypto.PrivateKey, addr string, hello protocol.Hello, exchange func(net.Conn, protocol.Welcome) error) error {
	ctx, cancel := context.WithTimeout(ctx, checkInTimeout)
	defer cancel()
	conn, err := d(ctx, home, key, addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	var welcome protocol.Welcome
	if err = protocol.Write(conn, hello); err == nil {
		err = protocol.Read(conn, protocol.HelloMax, &welcome)
	}
	switch {
	case err != nil:
		return fmt.Errorf("greet %s: %w", addr, err)
	case welcome.Refusal != "":
		return fmt.Errorf("%s refuses: %s", addr, welcome.Refusal)
	}
	return exchange(conn, welcome)
}

// Enrol makes a key in the directory data and has the token's site take it for the host of that name. It may be tried again.
func Enrol(ctx context.Context, dial Dial, data, name string, token protocol.Token) error {
	if err := durable.EnsureDir(data, 0o700); err != nil {
		return err
	}
	unlock, err := durable.LockDir(data)
	if err != nil {
		return err
	}
	defer func() { _ = unlock() }() // ends with the process at the latest
	key, err := ensureKey(filepath.Join(data, keyFile))
	if err != nil {
		return err
	}
	s := state{Home: Home{token.Site, token.Root}, Name: name, Nodes: token.Nodes}
	err = errors.New("the token names no node")
	for _, addr := range token.Nodes {
		if err = dial.call(ctx, s.Home, key, addr, protocol.Hello{Host: name, Invitation: token.Secret}, func(net.Conn, protocol.Welcome) error { return nil }); err == nil {
			return saveJSON(filepath.Join(data, stateFile), s)
		}
	}
	return fmt.Errorf("enrol %s: %w", name, err)
}

// ensureKey loads a key or makes it: it is on disk before anybody hears of it.
func ensureKey(path string) (*gmcrypto.PrivateKey, error) {
	key, err := gmcrypto.LoadKey(path, nil)
	if !errors.Is(err, os.ErrNotExist) {
		return key, err
	}
	if key, err = gmcrypto.GenerateKey(); err != nil {
		return nil, err
	}
	return key, gmcrypto.SaveKey(path, key, nil)
}

func saveJSON(path string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return durable.WriteFile(path, text, 0o600)
}

func loadJSON(path string, v any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}
