package archiver

import (
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// pageBytes is the amount read in one transaction. A longer transaction would pin database pages that change in the
// meantime.
const pageBytes = 1 << 20

// readPage reads one page of journal entries that are still in the ledger's replicated state, starting at position
// from. Each class of records has its own journal.
func (m *Manager) readPage(class wire.Class, from uint64) (page *journal.Page, err error) {
	err = m.cfg.Ledger.View(func(b *bbolt.Bucket) (err error) {
		page, err = journal.Read(b, class, from, pageBytes)
		return err
	})
	return page, err
}

// forEachJournal calls f for every journal with its runs, oldest first. A run is a contiguous range of entries that is
// archived as one segment file. from gives, for each class, the number of the first run to include.
func (m *Manager) forEachJournal(
	from map[wire.Class]uint64, f func(state *journal.ClassState, runs []*journal.Run),
) error {
	err := m.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		classes, err := journal.Classes(b)
		if err != nil {
			return err
		}
		for _, class := range classes {
			state, err := journal.ClassOf(b, class)
			if err != nil {
				return err
			}
			runs, err := journal.Runs(b, class, from[class])
			if err != nil {
				return err
			}
			f(state, runs)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("scanning the archive segments: %w", err)
	}
	return nil
}

// readRuns returns all runs of a class, the oldest first.
func (m *Manager) readRuns(class wire.Class) (runs []*journal.Run, err error) {
	err = m.cfg.Ledger.View(func(b *bbolt.Bucket) (err error) {
		runs, err = journal.Runs(b, class, 0)
		return err
	})
	return runs, err
}
