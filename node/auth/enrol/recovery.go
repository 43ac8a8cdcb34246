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

// A recovery key is a private key that decrypts the site's secrets in a backup. The site keeps only the public key, so
// the thief of a node or a backup cannot decrypt the backup's secrets. The key is written as 11 groups of 5 letters and
// digits, which encode its 32 bytes and a 2-byte checksum against copying errors.
const (
	recoveryKeyBytes   = 32
	recoveryCheckBytes = 2
	recoveryGroupChars = 5
	recoveryLabel      = "fengsui recovery key v1"
)

func formatRecoveryKey(scalar []byte) string {
	sum := gmcrypto.SM3([]byte(recoveryLabel), scalar)
	keyWithChecksum := slices.Concat(scalar, sum[:recoveryCheckBytes])
	s := base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(keyWithChecksum)
	var groups []string
	for ; len(s) > recoveryGroupChars; s = s[recoveryGroupChars:] {
		groups = append(groups, s[:recoveryGroupChars])
	}
	return strings.Join(append(groups, s), "-")
}

// newRecoveryKey generates a recovery key, and returns its text form and its public half.
func newRecoveryKey() (string, *gmcrypto.PublicKey, error) {
	for {
		scalar, err := randomBytes(recoveryKeyBytes)
		if err != nil {
			return "", nil, err
		}
		if k, err := gmcrypto.ParsePrivateKey(scalar); err == nil { // all but one in 2^32 values are valid keys
			return formatRecoveryKey(scalar), k.Public(), nil
		}
	}
}

// ParseRecovery parses a recovery key that a person has copied. Spaces, hyphens and case are ignored, and 0, 1 and 8
// are read as the letters that they resemble.
func ParseRecovery(text string) (*gmcrypto.PrivateKey, error) {
	clean := strings.NewReplacer(
		"-", "", " ", "", "\n", "", "\r", "", "\t", "",
		"0", "O", "1", "I", "8", "B",
	).Replace(strings.ToUpper(text))
	b, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(clean)
	if err != nil || len(b) != recoveryKeyBytes+recoveryCheckBytes {
		return nil, errors.New("invalid recovery key format: want 11 groups of 5 letters and digits")
	}
	// Formatting the key again recomputes its checksum.
	if strings.ReplaceAll(formatRecoveryKey(b[:recoveryKeyBytes]), "-", "") != clean {
		return nil, errors.New("the recovery key has a typo: compare it with the original, group by group")
	}
	k, err := gmcrypto.ParsePrivateKey(b[:recoveryKeyBytes])
	if err != nil {
		return nil, errors.New("this is not a recovery key")
	}
	return k, nil
}

// ensureRecoveryKey creates the site's recovery key if there is none, and shows it to the operator, who then holds the
// only copy.
func (s store) ensureRecoveryKey(cfg *Config) error {
	if cfg.ShowRecoveryKey == nil || s.has(recoveryFile) {
		return nil
	}
	text, pub, err := newRecoveryKey()
	if err != nil {
		return err
	}
	cfg.ShowRecoveryKey(text) // shown before it is saved: after a crash here, the next run shows a new key
	// writeOwned lets the node's user read the file, even if root runs this command.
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

// Recoverable is a site's identity as stored in a backup.
type Recoverable struct {
	Site    identity.Site
	Name    string
	Chain   []byte // PEM: the site's certificate and those above it, the root last
	Secrets []byte // encrypted to the recovery key
}

// ErrNoRecovery means that the site has no recovery key, so a backup's secrets could not be decrypted.
var ErrNoRecovery = errors.New("this site has no recovery key: run `fengsui node init` once more on this node; it makes one and shows it")

// Recoverable encrypts the site's secrets to its recovery key.
func (c *Credentials) Recoverable() (*Recoverable, error) {
	if c.Recovery == nil {
		return nil, ErrNoRecovery
	}
	// The nil argument leaves out the list of the site's node keys.
	sealed, err := c.Secrets(nil).Seal(c.Recovery)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	// c.chain begins with the node's own certificate, which is left out, and lacks the root.
	chain := append(slices.Clone(c.chain[1:]), c.root)
	return &Recoverable{
		Site:    c.Member.Site,
		Name:    c.Member.Name,
		Chain:   identity.MarshalPEM(chain),
		Secrets: sealed,
	}, nil
}

// Open decrypts the secrets with the recovery key. It returns the site's public key, which verifies its records, and
// the Sealer that decrypts them.
func (r *Recoverable) Open(key *gmcrypto.PrivateKey) (*gmcrypto.PublicKey, *gmcrypto.Sealer, error) {
	secrets, err := openSecrets(key, r.Secrets, r.Site)
	if errors.Is(err, gmcrypto.ErrDecrypt) {
		return nil, nil, fmt.Errorf(
			"this recovery key does not open the backup of %s: it belongs to another site, or was replaced since",
			r.Site)
	}
	if err != nil {
		return nil, nil, err
	}
	sealer, err := gmcrypto.NewSealer(secrets.DataKeys...)
	return secrets.SiteKey.Public(), sealer, err
}

// Restore sets up the first node of a site that is being restored from a backup. If run again, it creates any missing
// files.
func Restore(cfg Config, r *Recoverable, key *gmcrypto.PrivateKey) error {
	cfg.setDefaults()
	if r.Site != cfg.Site {
		return fmt.Errorf("this is a backup of %s, not of %s", r.Site, cfg.Site)
	}
	secrets, err := openSecrets(key, r.Secrets, r.Site)
	if err != nil {
		return err
	}
	chain, err := identity.ParsePEM(r.Chain)
	if err != nil {
		return fmt.Errorf("read the certificates of %s: %w", r.Site, err)
	}
	if !chain[0].PublicKey().Equal(secrets.SiteKey.Public()) {
		return fmt.Errorf("the certificates and the secrets of %s do not belong together", r.Site)
	}
	s, release, alreadySetUp, err := prepareDir(&cfg)
	if err != nil {
		return err
	}
	defer release()
	// The directory already holds this node.
	if alreadySetUp {
		return nil
	}
	nodeKey, err := s.nodeKey(cfg.Passphrase)
	if err != nil {
		return err
	}
	if err := s.writeSecrets(nodeKey, &secrets); err != nil {
		return err
	}
	root := chain[len(chain)-1]
	if err := s.write(trustFile, identity.MarshalPEM([]*identity.Certificate{root})); err != nil {
		return err
	}
	member := Member{
		Site: cfg.Site, Name: r.Name, Node: cfg.Node, First: true, ListenTCP: cfg.ListenTCP, ChoseBuiltin: true,
	}
	if err := s.writeMember(member); err != nil {
		return err
	}
	nodeChain, err := issueNode(secrets.SiteKey, chain, cfg.Node, nodeKey.Public(), cfg.Now())
	if err != nil {
		return err
	}
	// The last certificate of the chain is the root, which is already in the trust file.
	return s.write(nodeCrtFile, identity.MarshalPEM(nodeChain[:len(nodeChain)-1]))
}
