package boltfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"go.etcd.io/bbolt"
)

// openCheckBytes limits how much of the file Open checks, so that a large file does not slow down startup. Transactions
// detect damage in the rest.
const openCheckBytes = 16 << 20

// ErrPanic is returned by Guard for a recovered panic or memory fault.
var ErrPanic = errors.New("panic")

// Guard calls f, and returns a panic or a fault in mapped memory as ErrPanic.
func Guard(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %v", ErrPanic, p)
		}
	}()
	return f()
}

// DB is a bbolt database whose transactions return ErrDamaged where bbolt would panic. Once damage is found, every
// later transaction fails with the same error. DB is safe for concurrent use.
type DB struct {
	db        *bbolt.DB
	file      *os.File
	sealed    bool
	pageBytes int64

	writeMu sync.Mutex
	damage  atomic.Pointer[error]
}

// Open checks and opens the file, or creates it. Set sealed if the values are encrypted, so that a run of zeros in a
// value counts as damage.
func Open(path string, opt *bbolt.Options, sealed bool) (*DB, error) {
	d := &DB{sealed: sealed}
	info, err := os.Stat(path)
	if err == nil && info.Size() > 0 {
		_, err = Check(path, Options{BytesMax: openCheckBytes, Sealed: sealed})
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := Guard(func() (err error) {
		d.db, err = bbolt.Open(path, 0o600, opt)
		return err
	}); errors.Is(err, ErrPanic) {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	} else if err != nil {
		return nil, err
	}
	d.pageBytes = int64(d.db.Info().PageSize)
	d.file, err = os.Open(path)
	if err != nil {
		return nil, errors.Join(err, d.db.Close())
	}
	return d, nil
}

// View runs f in a read-only transaction.
func (d *DB) View(f func(*bbolt.Tx) error) error { return d.diagnose(d.runTx(false, f)) }

// Update runs f in a transaction that is committed unless f fails.
func (d *DB) Update(f func(*bbolt.Tx) error) error {
	d.writeMu.Lock()
	err := d.runTx(true, f)
	d.writeMu.Unlock()
	return d.diagnose(err)
}

// runTx runs f in a transaction. It avoids bbolt's View and Update, which read the file again after a panic, so that a
// second panic would leave their locks held.
func (d *DB) runTx(writable bool, f func(*bbolt.Tx) error) error {
	if err := d.damage.Load(); err != nil {
		return *err
	}
	if err := d.checkMetaPages(); err != nil {
		return err
	}
	return Guard(func() error {
		tx, err := d.db.Begin(writable)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }() // fails only if already committed
		if err := f(tx); err != nil || !writable {
			return err
		}
		return tx.Commit()
	})
}

// checkMetaPages verifies that the meta pages are readable. bbolt's Begin reads them while holding a lock that a panic
// would not release.
func (d *DB) checkMetaPages() error {
	var b [4]byte
	found := false
	for _, at := range []int64{0, d.pageBytes} {
		if _, err := d.file.ReadAt(b[:], at+headerBytes); errors.Is(err, io.EOF) {
			return damagedErrorf("it was cut")
		} else if err != nil {
			return err
		}
		found = found || u32(b[:]) == magic
	}
	if !found {
		return damagedErrorf("it has no meta page")
	}
	return nil
}

// diagnose checks the file after a panic, to distinguish damage from a bug in the caller, which must not cause the data
// to be discarded. It records damage, so that later transactions fail.
func (d *DB) diagnose(err error) error {
	if errors.Is(err, ErrPanic) {
		d.writeMu.Lock()
		if info, checkErr := d.file.Stat(); checkErr == nil {
			_, checkErr = check(d.file, info.Size(), Options{Sealed: d.sealed})
			if checkErr != nil {
				err = checkErr
			}
		}
		d.writeMu.Unlock()
	}
	if errors.Is(err, ErrDamaged) {
		d.damage.CompareAndSwap(nil, new(err))
	}
	return err
}

// Close waits for the transactions and closes the file. A second call does nothing.
func (d *DB) Close() error {
	_ = d.file.Close() // read-only file
	return d.db.Close()
}
