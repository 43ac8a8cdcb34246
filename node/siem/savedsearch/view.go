package savedsearch

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/bbolt"
)

// List returns the saved searches of the user with the number owner, and the shared ones, sorted by name. It decrypts
// each search's name and body, which are stored encrypted.
func (svc *Service) List(owner uint32) ([]Search, error) {
	var out []Search
	err := svc.Ledger.View(func(bucket *bbolt.Bucket) error {
		return forEachRecord(bucket, func(id []byte, r *record) error {
			if r.Owner != owner && !r.Shared {
				return nil
			}
			s := Search{
				ID:      hex.EncodeToString(id),
				Shared:  r.Shared,
				Owner:   r.Owner,
				Changed: time.Unix(0, r.Changed).UTC(),
			}
			plain, err := svc.Sealer.Open(nil, r.Sealed, []byte(sealContext))
			var c content
			if err == nil {
				err = json.Unmarshal(plain, &c)
			}
			if err != nil {
				return fmt.Errorf("read the saved search %s: %w", s.ID, err)
			}
			s.Name = c.Name
			s.Body = c.Body
			out = append(out, s)
			return nil
		})
	})
	slices.SortFunc(out, func(a, b Search) int { return strings.Compare(a.Name+a.ID, b.Name+b.ID) })
	return out, err
}
