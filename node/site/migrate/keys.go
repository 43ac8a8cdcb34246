package migrate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
)

// oldKeys holds the keys of the data directory that is being migrated. siteKey is the decrypted file of the site's
// signing key, and sealer encrypts that file with the site's data keys. The content of siteKey shows the directory's
// format: format 1 holds one PEM block, and format 2 a JSON list of them.
type oldKeys struct {
	sealer         *gmcrypto.Sealer
	associatedData []byte
	siteKey        []byte
}

func (k *oldKeys) isFormat1() bool { return bytes.HasPrefix(k.siteKey, []byte("-----BEGIN ")) }

// readKeys decrypts the keys in a data directory. The passphrase opens the node's key, the node's key opens the site's
// data keys, and the data keys open the site key. site is used only if the directory has no readable membership file.
func readKeys(dir string, site identity.Site, passphrase []byte) (*oldKeys, error) {
	files := map[string][]byte{}
	for _, name := range []string{dataKeyFile, siteKeyFile} {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
		files[name] = b
	}
	var member enrol.Member
	if b, err := os.ReadFile(filepath.Join(dir, memberFile)); err == nil && json.Unmarshal(b, &member) == nil {
		site = member.Site
	}
	nodeKey, err := gmcrypto.LoadKey(filepath.Join(dir, nodeKeyFile), passphrase)
	if err != nil {
		return nil, err
	}
	k := &oldKeys{associatedData: []byte("fengsui site key v1|" + site.String())}
	dataKeys, err := nodeKey.Decrypt(files[dataKeyFile])
	if err == nil {
		// The file holds the data keys one after another, the oldest first.
		k.sealer, err = gmcrypto.NewSealer(slices.Collect(slices.Chunk(dataKeys, gmcrypto.DataKeySize))...)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s with the node's key: %w", filepath.Join(dir, dataKeyFile), err)
	}
	k.siteKey, err = k.sealer.Open(nil, files[siteKeyFile], k.associatedData)
	if err != nil {
		return nil, fmt.Errorf("open %s with the site's data key: %w", filepath.Join(dir, siteKeyFile), err)
	}
	return k, nil
}

// writeSiteKey writes a site key of format 1 to path in format 2.
func (k *oldKeys) writeSiteKey(path string) error {
	list, err := json.Marshal([]string{string(k.siteKey)})
	if err != nil {
		return fmt.Errorf("encode the site's key: %w", err)
	}
	return durable.WriteFile(path, k.sealer.Seal(nil, list, k.associatedData), 0o600)
}

// signer signs with the site's key.
type signer struct{ cred *enrol.Credentials }

// Sign implements journal.Signer.
func (s signer) Sign(label gmcrypto.Label, msg []byte) ([]byte, error) {
	return s.cred.SiteKey().Sign(label, msg)
}

// Chain implements journal.Signer.
func (s signer) Chain() (list [][]byte) {
	for _, c := range s.cred.SiteChain() {
		list = append(list, c.Raw())
	}
	return list
}
