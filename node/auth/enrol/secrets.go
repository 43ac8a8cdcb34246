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

// Secrets holds the keys that the nodes of a site share.
type Secrets struct {
	Site     identity.Site
	Name     string
	DataKeys [][]byte // the key ring, oldest first
	SiteKey  *gmcrypto.PrivateKey
	NodeKeys NodeKeys            // the keys of the site's nodes, as known to the sender
	Recovery *gmcrypto.PublicKey // public half of the key that decrypts backups; nil if the site has none
}

// wireSecrets is the JSON form of Secrets, which is sent encrypted to a node's key.
type wireSecrets struct {
	Format   int           `json:"format"`
	Site     identity.Site `json:"site"`
	Name     string        `json:"name"`
	DataKeys [][]byte      `json:"data_keys"`
	SiteKey  []byte        `json:"site_key"` // PKCS#8 PEM
	NodeKeys NodeKeys      `json:"roll"`
	Recovery []byte        `json:"recovery,omitempty"` // public half of the recovery key
}

// Secrets returns the secrets that are currently in use.
func (c *Credentials) Secrets(nodeKeys NodeKeys) Secrets {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Secrets{
		Site:     c.Member.Site,
		Name:     c.Member.Name,
		DataKeys: slices.Clone(c.dataKeys),
		SiteKey:  c.siteKey,
		NodeKeys: nodeKeys,
		Recovery: c.Recovery,
	}
}

// RotatedSecrets returns the secrets to use after a node has left, with an additional data key and a new site key.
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

// Seal encrypts the secrets to a node's key. Only a node that has been admitted to the site may receive them.
func (s Secrets) Seal(node *gmcrypto.PublicKey) ([]byte, error) {
	pem, err := gmcrypto.MarshalKey(s.SiteKey, nil /* no passphrase */)
	if err != nil {
		return nil, fmt.Errorf("encode the site's key: %w", err)
	}
	encoded := wireSecrets{
		Format:   memberFormat,
		Site:     s.Site,
		Name:     s.Name,
		DataKeys: s.DataKeys,
		SiteKey:  pem,
		NodeKeys: s.NodeKeys,
	}
	if s.Recovery != nil {
		encoded.Recovery = s.Recovery.Bytes()
	}
	b, err := json.Marshal(encoded)
	if err != nil {
		return nil, fmt.Errorf("encode the site's secrets: %w", err)
	}
	return node.Encrypt(b)
}

// openSecrets decrypts and checks the output of Seal.
func openSecrets(node *gmcrypto.PrivateKey, sealed []byte, site identity.Site) (Secrets, error) {
	b, err := node.Decrypt(sealed)
	if err != nil {
		return Secrets{}, fmt.Errorf("open the site's secrets: %w", err)
	}
	var decoded wireSecrets
	if err := json.Unmarshal(b, &decoded); err != nil {
		// the JSON error could quote the secrets
		return Secrets{}, errors.New("the site's secrets have an unknown form")
	}
	if decoded.Format != memberFormat || decoded.Site != site || len(decoded.DataKeys) == 0 ||
		len(decoded.DataKeys) > gmcrypto.SealKeysMax {
		return Secrets{}, fmt.Errorf("the secrets received are not those of site %s", site)
	}
	s := Secrets{Site: decoded.Site, Name: decoded.Name, DataKeys: decoded.DataKeys, NodeKeys: decoded.NodeKeys}
	s.SiteKey, err = gmcrypto.ParseKey(decoded.SiteKey, nil /* no passphrase */)
	if err == nil && len(decoded.Recovery) > 0 {
		s.Recovery, err = gmcrypto.ParsePublicKey(decoded.Recovery)
	}
	return s, err
}

// writeSecrets saves the site's secrets that a node has received.
func (s store) writeSecrets(node *gmcrypto.PrivateKey, secrets *Secrets) error {
	sealer, err := gmcrypto.NewSealer(secrets.DataKeys...)
	if err != nil {
		return err
	}
	if err := s.writeDataKeys(node, secrets.DataKeys); err != nil {
		return err
	}
	if secrets.Recovery != nil {
		if err := s.write(recoveryFile, secrets.Recovery.Bytes()); err != nil {
			return err
		}
	}
	return s.writeSiteKeys(secrets.Site, sealer, secrets.SiteKey)
}

// AdoptSecrets switches this node to the site's rotated secrets, which sealed holds in encrypted form. New data keys
// are used at once. The new site key is used only when chain, the site's certificate chain, certifies it. If the call
// is interrupted at any point, it can be repeated.
//
// siteKey is the site key from the secrets. If the site has abandoned that key, siteKey is the node's current site key
// instead. renewed reports whether this node got a new certificate under siteKey.
func (c *Credentials) AdoptSecrets(
	sealed []byte, chain []*identity.Certificate, now time.Time,
) (siteKey *gmcrypto.PrivateKey, renewed bool, err error) {
	secrets, err := openSecrets(c.NodeKey, sealed, c.Member.Site)
	if err != nil {
		return nil, false, err
	}
	if knownKeys := c.Sealer.Keys(); len(secrets.DataKeys) > knownKeys {
		if err := c.store.writeDataKeys(c.NodeKey, secrets.DataKeys); err != nil {
			return nil, false, err
		}
		c.mu.Lock()
		c.dataKeys = secrets.DataKeys
		c.mu.Unlock()
		for _, key := range secrets.DataKeys[knownKeys:] {
			if err := c.Sealer.Add(key); err != nil {
				return nil, false, err
			}
		}
	}
	// When an existing site joins a parent, it abandons its earlier site keys. Never go back to one of them.
	if c.isAbandonedKey(secrets.SiteKey.Public()) {
		return c.SiteKey(), false, nil
	}
	if len(chain) > 0 && c.IsTop() { // the top site's chain is the list of roots
		if _, err := c.UpdateRoots(chain, now); err != nil {
			return secrets.SiteKey, false, err
		}
	}
	// There is no new site certificate, so the node keeps its current one.
	if len(chain) == 0 || chain[0].Equal(c.SiteCertificate()) {
		return secrets.SiteKey, false, nil
	}
	// The new chain must be trusted, belong to this site, and certify the site key from the secrets.
	peer, err := c.Trust.Verify(chain, now)
	if err != nil || peer.Site != c.Member.Site || !peer.Key.Equal(secrets.SiteKey.Public()) {
		return secrets.SiteKey, false, fmt.Errorf("the new certificate of %s is invalid: %w", c.Member.Site,
			errors.Join(err, identity.ErrUntrusted))
	}
	// Save the old site key together with the new one. certify then writes the node's certificate under the new key.
	// After a crash between the two steps, the old certificate and key are therefore still usable.
	if err := c.store.writeSiteKeys(c.Member.Site, c.Sealer, secrets.SiteKey, c.SiteKey()); err != nil {
		return secrets.SiteKey, false, err
	}
	return secrets.SiteKey, true, c.certify(secrets.SiteKey, chain, now)
}

func randomBytes(n int) ([]byte, error) {
	b := make([]byte, n)
	if _, err := rand.Read(b); err != nil {
		return nil, fmt.Errorf("read random bytes: %w", err)
	}
	return b, nil
}
