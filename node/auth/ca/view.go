package ca

import "go.etcd.io/bbolt"

// storedRoot returns the ledger's root of the given kind.
func (a *Authority) storedRoot(kind uint16) (r *root, err error) {
	err = a.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		r, err = readRoot(b, kind)
		return err
	})
	return r, err
}
