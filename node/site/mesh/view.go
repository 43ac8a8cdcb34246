package mesh

import (
	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/schema"
)

// ChildOf returns the direct child that an origin is below. It returns the site itself for its own records, and the
// origin if no such child is known any more.
func (m *Mesh) ChildOf(origin identity.Site) identity.Site {
	child := origin
	_ = m.Table(schema.TableRegister).View(func(b *bbolt.Bucket) (err error) {
		child, err = register.ChildOf(b, m.Lineage.Document(), origin)
		return err
	})
	return child
}

// Runs returns the runs of every record class in the ledger's journal.
func (m *Mesh) Runs() (runs []*journal.Run, err error) {
	err = m.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		classes, err := journal.Classes(b)
		for _, class := range classes {
			classRuns, err := journal.Runs(b, class, 0)
			if err != nil {
				return err
			}
			runs = append(runs, classRuns...)
		}
		return err
	})
	return runs, err
}

// Halted lists the streams that accept no more records.
func (m *Mesh) Halted() (list []string) {
	_ = m.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		streams, err := journal.Streams(b, 0)
		for _, stream := range streams {
			if stream.Halted() {
				list = append(list, stream.Lane.String())
			}
		}
		return err
	})
	return list
}
