package issue

import (
	"bytes"
	"strings"

	"go.etcd.io/bbolt"

	"fengsui/gmcrypto/identity"
)

// ListBehind lists the documents of an issuer of which a site below has reported a later version than is stored here.
func (s Store) ListBehind(issuer identity.Site) (list []Key, err error) {
	err = s.Ledger.View(func(b *bbolt.Bucket) error {
		prefix := append([]byte{prefixState}, issuer+"\x00"...)
		cur := b.Cursor()
		for k, _ := cur.Seek(prefix); bytes.HasPrefix(k, prefix); {
			fields := strings.Split(string(k[len(prefix):]), "\x00")
			key := Key{Issuer: issuer, Kind: fields[0], Name: fields[1]}
			newest, err := newestOf(b, key)
			if err != nil {
				return err
			}
			highest, err := Highest(b, key)
			if err != nil {
				return err
			}
			if highest > newest.GetHeader().GetVersion() {
				list = append(list, key)
			}
			k, _ = cur.Seek(stateKey(key, "\xff", ""))
		}
		return nil
	})
	return list, err
}
