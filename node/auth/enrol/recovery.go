package enrol

import (
	"encoding/base32"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// A recovery key opens what a backup keeps of a site's secrets. The site has only its public half: who steals a node or a
// backup cannot read one. It is written as 11 groups of 5 letters and digits: the 32 bytes of the key and 2 that tell a slip of
// the pen.
const (
	recoveryKeyBytes   = 32
	recoveryCheckBytes = 2
	recoveryGroupChars = 5
	recoveryLabel      = "fengsui recovery key v1"
)

func formatRecoveryKey(scalar []byte) string {
	sum := gmcrypto.SM3([]byte(recoveryLabel), scalar)
	s := base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(append(append([]byte(nil), scalar...), sum[:recoveryCheckBytes]...))
	var groups []string
	for ; len(s) > recoveryGroupChars; s = s[recoveryGroupChars:] {
		groups = append(groups, s[:recoveryGroupChars])
	}
	return strings.Join(append(groups, s), "-")
}

// newRecoveryKey draws a recovery key: its text, for a person, and its public half.
func newRecoveryKey() (string, *gmcrypto.PublicKey, error) {
	for {
		scalar, err := randomBytes(recoveryKeyBytes)
		if err != nil {
			return "", nil, err
		}
		if k, err := gmcrypto.ParsePrivateKey(scalar); err == nil { // all but one of 2^32 are keys
			return formatRecoveryKey(scalar), k.Public(), nil
		}
	}
}

// ParseRecovery reads a recovery key as a person copied it: blanks, hyphens and case do not matter, and 0, 1 and 8 are read as
// the letters they resemble.
func ParseRecovery(text string) (*gmcrypto.PrivateKey, error) {
	clean := strings.NewReplacer("-", "", " ", "", "\n", "", "\r", "", "\t", "", "0", "O", "1", "I", "8", "B").Replace(strings.ToUpper(text))
	b, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(clean)
	if err != nil || len(b) != recoveryKeyBytes+recoveryCheckBytes {
		return nil, errors.New("this is no recovery key: it has 11 groups of 5 letters and digits")
	}
	if strings.ReplaceAll(formatRecoveryKey(b[:recoveryKeyBytes]), "-", "") != clean {
		return nil, errors.New("the recovery key has a slip of the pen: compare it with the original, group by group")
	}
	k, err := gmcrypto.ParsePrivateKey(b[:recoveryKeyBytes])
	if err != nil {
		return nil, errors.New("this is no recovery key")
	}
	return k, nil
}

// ensureRecoveryKey makes the site's recovery key where there is none, and shows it to a person, who is the only one to have it then.
func (s store) ensureRecoveryKey(cfg *Config) error {
	if cfg.Recovery == nil || s.has(recoveryFile) {
		return nil
	}
	text, pub, err := newRecoveryKey()
	if err != nil {
		return err
	}
	cfg.Recovery(text) // before it counts: a crash here shows another one next time
	return s.writeOwned(recoveryFile, pub.Bytes())
}

func (s store) recoveryKey() (*gmcrypto.PublicKey, error) {
	b, err := s.read(recoveryFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	k, err := gmcrypto.ParsePublicKey(b)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.path(recoveryFile), err)
	}
	return k, nil
}

// Recoverable is what a backup keeps of a site's identity.
type Recoverable struct {
	Site    identity.Site
	Name    string
	Chain   []byte // PEM: the site's certificate and those above it, the root last
	Secrets []byte // encrypted to the recovery key
}

// ErrNoRecovery means that nobody could open a backup's secrets.
var ErrNoRecovery = errors.New("this site has no recovery key: run `fengsui node init` once more on this node; it makes one and shows it")

// Recoverable encrypts the site's secrets to its recovery key.
func (c *Credentials) Recoverable() (*Recoverable, error) {
	if c.Recovery == nil {
		return nil, ErrNoRecovery
	}
	sealed, err := c.Secrets(nil).Seal(c.Recovery)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	chain := append(slices.Clone(c.chain[1:]), c.root)
	return &Recoverable{Site: c.Member.Site, Name: c.Member.Name, Chain: identity.MarshalPEM(chain), Secrets: sealed}, nil
}

// Open opens the secrets with the recovery key. It returns what the site verifies and opens its records with.
func (r *Recoverable) Open(key *gmcrypto.PrivateKey) (*gmcrypto.PublicKey, *gmcrypto.Sealer, error) {
	sec, err := openSecrets(key, r.Secrets, r.Site)
	if errors.Is(err, gmcrypto.ErrDecrypt) {
		return nil, nil, fmt.Errorf("this recovery key does not open the backup of %s: it belongs to another site, or was replaced since", r.Site)
	}
	if err != nil {
		return nil, nil, err
	}
	sealer, err := gmcrypto.NewSealer(sec.DataKeys...)
	return sec.SiteKey.Public(), sealer, err
}

// Restore sets up a node of a site that is to begin anew from a backup. Run again it completes what is missing.
func Restore(cfg Config, r *Recoverable, key *gmcrypto.PrivateKey) error {
	cfg.setDefaults()
	if r.Site != cfg.Site {
		return fmt.Errorf("this is a backup of %s, not of %s", r.Site, cfg.Site)
	}
	sec, err := openSecrets(key, r.Secrets, r.Site)
	if err != nil {
		return err
	}
	chain, err := identity.ParsePEM(r.Chain)
	if err != nil {
		return fmt.Errorf("read the certificates of %s: %w", r.Site, err)
	}
	if !chain[0].PublicKey().Equal(sec.SiteKey.Public()) {
		return fmt.Errorf("the certificates and the secrets of %s do not belong together", r.Site)
	}
	s, release, done, err := prepareDir(&cfg)
	if err != nil {
		return err
	}
	defer release()
	if done {
		return nil
	}
	node, err := s.nodeKey(cfg.Passphrase)
	if err != nil {
		return err
	}
	if err := s.writeSecrets(node, &sec); err != nil {
		return err
	}
	root := chain[len(chain)-1]
	if err := s.write(trustFile, identity.MarshalPEM([]*identity.Certificate{root})); err != nil {
		return err
	}
	if err := s.writeMember(Member{Site: cfg.Site, Name: r.Name, Node: cfg.Node, First: true}); err != nil {
		return err
	}
	crt, err := issueNode(sec.SiteKey, chain, cfg.Node, node.Public(), cfg.Now())
	if err != nil {
		return err
	}
	return s.write(nodeCrtFile, identity.MarshalPEM(crt[:len(crt)-1]))
}
