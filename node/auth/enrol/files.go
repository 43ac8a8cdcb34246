package enrol

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Names of the files in the data directory.
//
// The keys form a hierarchy. The node's key, which a passphrase may protect, encrypts the site's data keys. The data
// keys encrypt stored data, including the site's CA keys in siteKeyFile. recoveryFile holds the public half of the
// site's recovery key, whose private half only the operator has.
const (
	nodeKeyFile  = "node.key"
	dataKeyFile  = "data.key"
	siteKeyFile  = "site.key.sealed"
	trustFile    = "trust.pem"
	memberFile   = "member.json"
	nodeCrtFile  = "node.crt"
	startsFile   = "starts"
	recoveryFile = "recovery.pub"
)

const (
	memberFormat   = 1
	fileBytesMax   = 1 << 20
	siteKeySealAAD = "fengsui site key v1|"
)

// Member identifies the site and the node that a data directory belongs to.
type Member struct {
	Format   int           `json:"format"`
	Site     identity.Site `json:"site"`
	Name     string        `json:"name"` // display name of the site
	Node     string        `json:"node"`
	First    bool          `json:"first"`           // this is the site's first node, which bootstraps its cluster
	Peers    []string      `json:"peers,omitempty"` // addresses of the site's nodes when this one joined
	NodeKeys NodeKeys      `json:"roll,omitempty"`  // the names and keys of those nodes
	// Parent is set on the first node of a child site. It is used until the ledger records the parent.
	Parent *ParentSite `json:"parent,omitempty"`
	Invite string      `json:"invite,omitempty"` // id of the invite that the node last enrolled with
	// Joined is set only if the site existed before it joined its parent. It records the site's former root
	// certificates and abandoned keys.
	Joined *Joined `json:"joined,omitempty"`
	// ListenTCP is the node's default for the setting listen_tcp. It is false in a directory that an earlier release
	// set up, so that an upgrade opens no port. It is not in the configuration file, because earlier releases refuse a
	// key that they do not know, and a rollback would fail.
	ListenTCP bool `json:"listen_tcp,omitempty"`
	// ChoseBuiltin is set if the enrolment has decided on built-in detection. Releases up to 0.7.0 did not record that.
	ChoseBuiltin bool `json:"chose_builtin,omitempty"`
}

// PredatesDefaults reports whether a release before 0.4.0 has enrolled the node. Its site may never have been asked about
// built-in detection and the alerts of devices.
func (m Member) PredatesDefaults() bool { return !m.ListenTCP && !m.ChoseBuiltin }

// NodeKeys maps the names of a site's nodes to the fingerprints of their keys.
type NodeKeys = map[string]gmcrypto.Fingerprint

// AnyNode is a wildcard name in NodeKeys. It is stored for a node that has never heard from its site, and so knows no
// keys. peerauth.Authorizer then admits any node of the site, until the site's ledger lists node keys.
const AnyNode = "*"

// ParentSite describes the parent site, as learned from the invite's token and from the enrolment.
type ParentSite struct {
	Site            identity.Site `json:"site"`
	Addrs           []string      `json:"addrs"`
	RootFingerprint string        `json:"root_fingerprint"`
}

// store reads and writes the files of one data directory.
type store struct{ dir string }

func (s store) path(name string) string { return filepath.Join(s.dir, name) }

func (s store) has(name string) bool {
	_, err := os.Lstat(s.path(name))
	return err == nil
}

func (s store) write(name string, data []byte) error {
	if err := durable.WriteFile(s.path(name), data, 0o600); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}

func (s store) read(name string) ([]byte, error) {
	fi, err := os.Stat(s.path(name))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if fi.Size() > fileBytesMax {
		return nil, fmt.Errorf("read %s: %d bytes is not a valid size for a file of this program", s.path(name),
			fi.Size())
	}
	b, err := os.ReadFile(s.path(name))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return b, nil
}

// ReadMember reads the member file of a data directory. It needs no passphrase.
func ReadMember(dir string) (Member, error) { return store{dir: dir}.member() }

func (s store) member() (Member, error) {
	var m Member
	b, err := s.read(memberFile)
	if err != nil {
		return m, err
	}
	if err := json.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("read %s: %w", s.path(memberFile), err)
	}
	if m.Format != memberFormat {
		return m, fmt.Errorf("read %s: format %d is not known to this version", s.path(memberFile), m.Format)
	}
	return m, nil
}

func (s store) writeMember(m Member) error {
	m.Format = memberFormat
	b, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return fmt.Errorf("write %s: %w", memberFile, err)
	}
	return s.write(memberFile, append(b, '\n'))
}

// nodeKey loads the node's key, or creates and saves one.
func (s store) nodeKey(passphrase []byte) (*gmcrypto.PrivateKey, error) {
	k, err := gmcrypto.LoadKey(s.path(nodeKeyFile), passphrase)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return k, err
	}
	k, err = gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	return k, gmcrypto.SaveKey(s.path(nodeKeyFile), k, passphrase)
}

// dataKeys loads the site's data keys, or creates and saves the first one.
func (s store) dataKeys(nodeKey *gmcrypto.PrivateKey) ([][]byte, error) {
	b, err := s.read(dataKeyFile)
	if errors.Is(err, fs.ErrNotExist) {
		key, err := randomBytes(gmcrypto.DataKeySize)
		if err != nil {
			return nil, err
		}
		return [][]byte{key}, s.writeDataKeys(nodeKey, [][]byte{key})
	}
	if err != nil {
		return nil, err
	}
	joinedKeys, err := nodeKey.Decrypt(b)
	if err != nil || len(joinedKeys) == 0 || len(joinedKeys)%gmcrypto.DataKeySize != 0 {
		return nil, fmt.Errorf("open %s with the node's key: %w", s.path(dataKeyFile),
			errors.Join(err, gmcrypto.ErrDecrypt))
	}
	return slices.Collect(slices.Chunk(joinedKeys, gmcrypto.DataKeySize)), nil
}

func (s store) writeDataKeys(nodeKey *gmcrypto.PrivateKey, keys [][]byte) error {
	sealed, err := nodeKey.Public().Encrypt(bytes.Join(keys, nil))
	if err != nil {
		return fmt.Errorf("encrypt the data keys: %w", err)
	}
	return s.write(dataKeyFile, sealed)
}

// siteKeys loads the site's CA keys, or creates and saves the first one. After a key change, the site has two.
func (s store) siteKeys(site identity.Site, sealer *gmcrypto.Sealer) ([]*gmcrypto.PrivateKey, error) {
	sealed, err := s.read(siteKeyFile)
	if errors.Is(err, fs.ErrNotExist) {
		k, err := gmcrypto.GenerateKey()
		if err != nil {
			return nil, err
		}
		return []*gmcrypto.PrivateKey{k}, s.writeSiteKeys(site, sealer, k)
	}
	if err != nil {
		return nil, err
	}
	b, err := sealer.Open(nil, sealed, []byte(siteKeySealAAD+site.String()))
	if err != nil {
		return nil, fmt.Errorf("open %s with the site's data key: %w", s.path(siteKeyFile), err)
	}
	var pems []string
	if err := json.Unmarshal(b, &pems); err != nil || len(pems) == 0 {
		// do not include the JSON error, which could quote the keys
		return nil, fmt.Errorf("read %s: it holds no keys", s.path(siteKeyFile))
	}
	var keys []*gmcrypto.PrivateKey
	for _, pem := range pems {
		k, err := gmcrypto.ParseKey([]byte(pem), nil)
		if err != nil {
			return nil, err
		}
		keys = append(keys, k)
	}
	return keys, nil
}

func (s store) writeSiteKeys(site identity.Site, sealer *gmcrypto.Sealer, keys ...*gmcrypto.PrivateKey) error {
	sealed, err := sealSiteKeys(site, sealer, keys...)
	if err != nil {
		return err
	}
	return s.write(siteKeyFile, sealed)
}

func sealSiteKeys(site identity.Site, sealer *gmcrypto.Sealer, keys ...*gmcrypto.PrivateKey) ([]byte, error) {
	var pems []string
	for _, k := range keys {
		pem, err := gmcrypto.MarshalKey(k, nil)
		if err != nil {
			return nil, fmt.Errorf("encode the site's key: %w", err)
		}
		pems = append(pems, string(pem))
	}
	b, err := json.Marshal(pems)
	if err != nil {
		return nil, fmt.Errorf("encode the site's keys: %w", err)
	}
	return sealer.Seal(nil, b, []byte(siteKeySealAAD+site.String())), nil
}

// startCount reads how often the node has started. The site records this count too, so a lower count here reveals that
// the node runs from an old copy of its disk.
func (s store) startCount() (uint64, error) {
	b, err := s.read(startsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", s.path(startsFile), err)
	}
	return n, nil
}

func (s store) certificates(name string) ([]*identity.Certificate, error) {
	b, err := s.read(name)
	if err != nil {
		return nil, err
	}
	certs, err := identity.ParsePEM(b)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w (restore the file from a backup, or enrol a new node with a fresh invite)",
			s.path(name), err)
	}
	return certs, nil
}

// ReadRoots returns the present and earlier roots of the tree to which a data directory belongs. It needs no key.
func ReadRoots(dir string) ([]*identity.Certificate, error) {
	return store{dir}.certificates(trustFile)
}

// HasIdentity reports whether a data directory has a root of trust or a node certificate. Until then, nothing in it is
// bound to a site or a node.
func HasIdentity(dir string) bool {
	s := store{dir}
	return s.has(trustFile) || s.has(nodeCrtFile)
}
