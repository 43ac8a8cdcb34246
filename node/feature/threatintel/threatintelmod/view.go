package threatintelmod

import (
	"go.etcd.io/bbolt"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/schema"
)

// children lists the approved sites directly below this one, from the table of enrolled members. It omits standby
// members, for which this site is only the backup parent.
func (m *Module) children() (list []identity.Site, err error) {
	err = m.Table(schema.TableRegister).View(func(b *bbolt.Bucket) error {
		members, err := register.Members(b, wire.PurposeSite)
		for _, c := range members {
			if c.GetState() == wire.EnrolApproved && !c.GetStandby() {
				list = append(list, identity.Site(c.GetSite()))
			}
		}
		return err
	})
	return list, err
}
