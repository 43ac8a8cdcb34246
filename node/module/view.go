package module

import (
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/node/storage/schema"
)

// Enrolment returns the parent site at which this site enrolled, or nil at the top site. The parent is recorded in the
// ledger, the site's replicated state. Until that record exists, the result is built from the node's credentials.
func (h *Host) Enrolment() *wire.Parent {
	var p *wire.Parent
	_ = h.Table(schema.TableRegister).View(func(b *bbolt.Bucket) (err error) {
		p, err = register.ParentOf(b)
		return err
	})
	enrolled := h.Cred.Member.Parent
	// Joined is set if the site existed before it joined its current parent. The ledger may then still name a parent
	// that the site has left, so its record counts only if it agrees with the credentials.
	if p != nil && (h.Cred.Member.Joined == nil || p.Site == enrolled.Site.String()) {
		return p
	}
	if enrolled == nil {
		return nil
	}
	p = &wire.Parent{Site: enrolled.Site.String(), Since: time.Now().UnixNano()}
	for i, a := range enrolled.Addrs {
		p.Nodes = append(p.Nodes, &wire.NodeAddress{Node: fmt.Sprintf("address-%d", i+1), Address: a})
	}
	if f, err := gmcrypto.ParseFingerprint(enrolled.RootFingerprint); err == nil {
		p.RootFingerprint = f[:]
	}
	return p
}
