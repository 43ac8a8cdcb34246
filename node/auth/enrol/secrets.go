package enrol

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Secrets are what the nodes of a site share.
type Secrets struct {
	Site     identity.Site
	Name     string
	DataKeys [][]byte // the ring, the oldest first
	SiteKey  *gmcrypto.PrivateKey
	NodeKeys NodeKeys            // the nodes as the one who sealed this knew them
	Recovery *gmcrypto.PublicKey // nil: the site has none
}

// wireSecrets is how they travel, encrypted to a node's key.
type wireSecrets struct {
	Format   int           `json:"format"`
	Site     identity.Site `json:"site"`
	Name     string        `json:"name"`
	DataKeys [][]byte      `json:"data_keys"`
	SiteKey  []byte        `json:"site_key"` // PKCS#8 PEM
	NodeKeys NodeKeys      `json:"roll"`
	Recovery []byte        `json:"recovery,omitempty"` // public half of the recovery key
}

// Secrets are those in use now.
func (c *Credentials) Secrets(nodeKeys NodeKeys) Secrets {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Secrets{Site: c.Member.Site, Name: c.Member.Name, DataKeys: slices.Clone(c.dataKeys), SiteKey: c.siteKey, NodeKeys: nodeKeys, Recovery: c.Recovery}
}

// RotatedSecrets is those to be used after a node has left: a further data key and another site key.
func (c *Credentials) RotatedSecrets(nodeKeys NodeKeys) (Secrets, error) {
	s := c.Secrets(nodeKeys)
	key, err := randomBytes(gmcrypto.DataKeySize)
	if err != nil {
		return s, err
	}
	s.DataKeys = append(s.DataKeys, key)
	s.SiteKey, err = gmcrypto.GenerateKey()
	return s, err
}

// Seal encrypts them to a node's key. Only a node that has been admitted to the site may be given them.
func (s Secrets) Seal(node *gmcrypto.PublicKey) ([]byte, error) {
	pem, err := gmcrypto.MarshalKey(s.SiteKey, nil)
	if err != nil {
		return nil, fmt.Errorf("encode the site's key: %w", err)
	}
	f := wireSecrets{Format: memberFormat, Site: s.Site, Name: s.Name, DataKeys: s.DataKeys, SiteKey: pem, NodeKeys: s.NodeKeys}
	if s.Recovery != nil {
		f.Recovery = s.Recovery.Bytes()
	}
	b, err := json.Marshal(f)
	if err != nil {
		return nil, fmt.Errorf("encode the site's secrets: %w", err)
	}
	return node.Encrypt(b)
}

// openSecrets is the other end of Seal.
func openSecrets(node *gmcrypto.PrivateKey, sealed []byte, site identity.Site) (Secrets, error) {
	b, err := node.Decrypt(sealed)
	if err != nil {
		return Secrets{}, fmt.Errorf("open the site's secrets: %w", err)
	}
	var f wireSecrets
	if err := json.Unmarshal(b, &f); err != nil {
		return Secrets{}, errors.New("the site's secrets have an unknown form") // json's error could quote them
	}
	if f.Format != memberFormat || f.Site != site || len(f.DataKeys) == 0 || len(f.DataKeys) > gmcrypto.SealKeysMax {
		return Secrets{}, fmt.Errorf("the secrets received are not those of site %s", site)
	}
	s := Secrets{Site: f.Site, Name: f.Name, DataKeys: f.DataKeys, NodeKeys: f.NodeKeys}
	if s.SiteKey, err = gmcrypto.ParseKey(f.SiteKey, nil); err == nil && len(f.Recovery) > 0 {
		s.Recovery, err = gmcrypto.ParsePublicKey(f.Recovery)
	}
	return s, err
}

// writeSecrets keeps what a node was given of its site.
func (s store) writeSecrets(node *gmcrypto.PrivateKey, sec *Secrets) error {
	sealer, err := gmcrypto.NewSealer(sec.DataKeys...)
	if err != nil {
		return err
	}
	if err := s.writeDataKeys(node, sec.DataKeys); err != nil {
		return err
	}
	if sec.Recovery != nil {
		if err := s.write(recoveryFile, sec.Recovery.Bytes()); err != nil {
			return err
		}
	}
	return s.writeSiteKeys(sec.Site, sealer, sec.SiteKey)
}

// Adopt takes over what the site has drawn: new data keys at once, the site key when chain says that it has been certified. It returns the site key
// that was sealed, and whether this node has a new certificate by it. Cut short at any point, it is done again.
func (c *Credentials) Adopt(sealed []byte, chain []*identity.Certificate, now time.Time) (site *gmcrypto.PrivateKey, renewed bool, err error) {
	s, err := openSecrets(c.NodeKey, sealed, c.Member.Site)
	if err != nil {
		return nil, false, err
	}
	if have := c.Sealer.Keys(); len(s.DataKeys) > have {
		if err := c.store.writeDataKeys(c.NodeKey, s.DataKeys); err != nil {
			return nil, false, err
		}
		c.mu.Lock()
		c.dataKeys = s.DataKeys
		c.mu.Unlock()
		for _, key := range s.DataKeys[have:] {
			if err := c.Sealer.Add(key); err != nil {
				return nil, false, err
			}
		}
	}
	if c.isDroppedKey(s.SiteKey.Public()) {
		return c.SiteKey(), false, nil
	}
	if len(chain) > 0 && c.IsTop() { // whose chain is the line of roots
		if _, err := c.UpdateRoots(chain, now); err != nil {
			return s.SiteKey, false, err
		}
	}
	if len(chain) == 0 || chain[0].Equal(c.SiteCertificate()) {
		return s.SiteKey, false, nil
	}
	if peer, err := c.Trust.Verify(chain, now); err != nil || peer.Site != c.Member.Site || !peer.Key.Equal(s.SiteKey.Public()) {
		return s.SiteKey, false, fmt.Errorf("the new certificate of %s is not one: %w", c.Member.Site, errors.Join(err, identity.ErrUntrusted))
	}
	if err := c.store.writeSiteKeys(c.Member.Site, c.Sealer, s.SiteKey, c.SiteKey()); err != nil { // the old one too: the certificate follows
		return s.SiteKey, false, err
	}
	return s.SiteKey, true, c.certify(s.SiteKey, chain, now)
}

func randomBytes(n int) ([]byte, error) {
	b := make([]byte, n)
	if _, err := rand.Read(b); err != nil {
		return nil, fmt.Errorf("read random bytes: %w", err)
	}
	return b, nil
}
