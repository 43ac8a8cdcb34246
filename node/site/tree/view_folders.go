package tree

import (
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/schema"
)

// hasLeft reports whether a child has been revoked or moved, or is connected over the network.
func (f *folders) hasLeft(child identity.Site) (left bool) {
	// An unreadable ledger is reported elsewhere.
	_ = f.tree.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		m, err := register.MemberOf(b, wire.PurposeSite, child, "")
		isConnected := m.GetLink().GetOnline() && !register.IsByFiles(m.GetLink())
		left = err == nil && (m.GetState() != wire.EnrolApproved || isConnected)
		return err
	})
	return left
}

// isLinkedByFiles reports whether a child's link is, or last was, made of files.
func (t *Tree) isLinkedByFiles(child identity.Site) (byFiles bool) {
	// An unreadable ledger is reported elsewhere.
	_ = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		m, err := register.MemberOf(b, wire.PurposeSite, child, "")
		byFiles = register.IsByFiles(m.GetLink())
		return err
	})
	return byFiles
}

// describeUnreadFolders names a child whose files this node has no folder for, or returns "". It asks the ledger, so it
// works also when the node that had the folders is gone.
func (t *Tree) describeUnreadFolders() (detail string) {
	if t.Config.Folders.FromChildren != "" {
		return ""
	}
	// An unreadable ledger is reported elsewhere.
	_ = t.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		children, err := register.Members(b, wire.PurposeSite)
		for _, c := range children {
			if c.GetState() == wire.EnrolApproved && register.IsByFiles(c.GetLink()) {
				detail = fmt.Sprintf("%s sends files, but folders.from_children is not set at %s", c.GetSite(), t.Config.Node)
				break
			}
		}
		return err
	})
	return detail
}
