package mesh

import (
	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/schema"
)

// ChildOf returns the direct child whose subtree contains origin, the site that produced a record. If origin is this
// site, it returns this site. If no such child is known any more, it returns origin.
func (m *Mesh) ChildOf(origin identity.Site) identity.Site {
	child := origin
	_ = m.Table(schema.TableRegister).View(func(b *bbolt.Bucket) (err error) {
		child, err = register.ChildOf(b, m.Lineage.Document(), origin)
		return err
	})
	return child
}

// Runs returns the runs of every record class in the ledger's journal. A run is a range of journal entries that is
// archived as one segment file.
func (m *Mesh) Runs() (runs []*journal.Run, err error) {
	err = m.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		classes, err := journal.Classes(b)
		for _, class := range classes {
			// Starting at run number 0 selects all runs.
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

// Halted lists the journal's streams that accept no more records because their content is disputed. A stream is the
// hash chain of one origin's records of one class. Its Lane field identifies it.
func (m *Mesh) Halted() (list []string) {
	_ = m.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		// Class 0 selects the streams of all classes.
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
