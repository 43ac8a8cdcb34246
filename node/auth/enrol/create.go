package enrol

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Config describes the node whose data directory is being set up.
type Config struct {
	Dir        string
	Site       identity.Site
	Name       string // display name of the site
	Node       string
	Release    string // version of this program, for messages
	Passphrase []byte
	Folders    Folders
	Advertise  []string // the node's advertised addresses, sent when it enrols
	Logger     *slog.Logger
	Progress   func(step string) // receives one line of text per step; may be nil
	// ShowRecoveryKey shows a new site's recovery key to the operator, once. If it is nil, no such key is created.
	ShowRecoveryKey func(key string)
	// BeforeCreate is called before keys are created in a directory that holds no node yet. It may be nil.
	BeforeCreate func() error
	ReadExisting func() (ExistingSite, error) // reads the ledger of a site that joins a parent later; may be nil
	Now          func() time.Time             // nil = time.Now
	Socket       net.PacketConn               // used to contact the parent; nil = a new UDP socket
	TCP          *link.TCPConfig              // lets the contact with the parent fall back to TCP; may be nil
	ListenTCP    bool                         // recorded as Member.ListenTCP

	isFromTable bool // set by Join; see [Invitation.IsFromTable]
}

func (c *Config) setDefaults() {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Progress == nil {
		c.Progress = func(string) {}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}

// Create sets up the top site and its first node. If run again, it creates any missing files and changes no existing
// ones.
func Create(cfg Config) error {
	cfg.setDefaults()
	s, unlockDir, alreadySetUp, err := prepareDir(&cfg)
	if err != nil {
		return err
	}
	defer unlockDir()
	if alreadySetUp {
		return s.ensureRecoveryKey(&cfg)
	}
	cfg.Progress(fmt.Sprintf("making the keys of %s/%s in %s", cfg.Site, cfg.Node, cfg.Dir))
	nodeKey, siteKey, _, err := loadOrCreateKeys(s, &cfg)
	if err != nil {
		return err
	}
	if !s.has(trustFile) {
		// The certificate's validity begins a day early (backdating), so that nodes with slow clocks accept it.
		root, err := identity.NewRoot(siteKey, cfg.Site, cfg.Name, cfg.Now().Add(-backdating), RootValidity)
		if err != nil {
			return fmt.Errorf("make the root certificate: %w", err)
		}
		if err := s.write(trustFile, identity.MarshalPEM([]*identity.Certificate{root})); err != nil {
			return err
		}
	}
	roots, err := s.certificates(trustFile)
	if err != nil {
		return err
	}
	if roots[0].Site() != cfg.Site || !roots[0].PublicKey().Equal(siteKey.Public()) {
		return fmt.Errorf("%s is not the root of site %s made here: the directory was used for something else; choose an empty one",
			s.path(trustFile), cfg.Site)
	}
	cfg.Progress("root of trust: " + roots[0].Fingerprint().String())
	chain, err := issueNode(siteKey, roots[:1], cfg.Node, nodeKey.Public(), cfg.Now())
	if err != nil {
		return err
	}
	// The member file records which site and node the directory belongs to. First marks the node that bootstraps the
	// site's cluster.
	member := Member{
		Site: cfg.Site, Name: cfg.Name, Node: cfg.Node, First: true, ListenTCP: cfg.ListenTCP, ChoseBuiltin: true,
	}
	if err := s.writeMember(member); err != nil {
		return err
	}
	if err := s.ensureRecoveryKey(&cfg); err != nil {
		return err
	}
	// The node's certificate is written last, because its presence marks the setup as complete.
	return s.write(nodeCrtFile, identity.MarshalPEM(chain[:1]))
}

// prepareDir creates and locks the data directory. release unlocks it. done reports whether the directory already holds
// the requested node, completely set up.
func prepareDir(cfg *Config) (s store, release func(), done bool, err error) {
	if _, err := identity.ParseSite(cfg.Site.String()); err != nil {
		return s, nil, false, err
	}
	if err := durable.EnsureDir(cfg.Dir, 0o700); err != nil {
		return s, nil, false, fmt.Errorf("make data directory: %w", err)
	}
	if err := os.Chmod(cfg.Dir, 0o700); err != nil {
		return s, nil, false, fmt.Errorf("protect data directory: %w", err)
	}
	unlock, err := durable.LockDir(cfg.Dir)
	if err != nil {
		return s, nil, false, err
	}
	release = func() {
		if err := unlock(); err != nil {
			cfg.Logger.Warn("unlock data directory", "error", err)
		}
	}
	s = store{cfg.Dir}
	m, err := s.member()
	switch {
	// The directory holds no node yet, which is not an error.
	case errors.Is(err, fs.ErrNotExist):
		err = nil
		if cfg.BeforeCreate != nil {
			err = cfg.BeforeCreate()
		}
	case err != nil:
		// The member file is unreadable. Like the errors of the other cases, err is returned after the switch.
	case m.Site != cfg.Site || m.Node != cfg.Node:
		err = fmt.Errorf("%s already belongs to %s/%s, not to %s/%s: choose another data directory", cfg.Dir, m.Site,
			m.Node, cfg.Site, cfg.Node)
	// The node's certificate is written last, so its presence means that the setup is complete.
	case s.has(nodeCrtFile):
		if _, err = Load(cfg.Dir, cfg.Passphrase); err == nil {
			cfg.Progress(fmt.Sprintf("%s already holds %s/%s", cfg.Dir, m.Site, m.Node))
			return s, release, true, nil
		}
	}
	if err != nil {
		release()
		return s, nil, false, err
	}
	return s, release, false, nil
}

// loadOrCreateKeys loads or creates the keys of a site's first node. These are the node's key, the site's CA key, and
// the data key with which sealer encrypts stored data.
func loadOrCreateKeys(s store, cfg *Config) (node, site *gmcrypto.PrivateKey, sealer *gmcrypto.Sealer, err error) {
	node, err = s.nodeKey(cfg.Passphrase)
	if err != nil {
		return nil, nil, nil, err
	}
	data, err := s.dataKeys(node)
	if err != nil {
		return nil, nil, nil, err
	}
	sealer, err = gmcrypto.NewSealer(data...)
	if err != nil {
		return nil, nil, nil, err
	}
	keys, err := s.siteKeys(cfg.Site, sealer)
	if err != nil {
		return nil, nil, nil, err
	}
	return node, keys[0], sealer, nil
}

// ClockHint returns a hint to check the clock if err is about a certificate's validity period, and "" otherwise.
func ClockHint(err error, now time.Time) string {
	if errors.Is(err, identity.ErrNotYetValid) || errors.Is(err, identity.ErrExpired) {
		return "this machine's clock says " + strings.TrimSpace(now.Format(time.DateTime+" MST")) +
			": correct it if that is wrong"
	}
	return ""
}
