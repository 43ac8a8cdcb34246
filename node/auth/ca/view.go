package ca

import "go.etcd.io/bbolt"

// storedRoot reads one of the site's root certificates, with its encrypted key, from the ledger (the site's replicated
// store). kind is KindRoot for the P-256 root, or KindSM2Root for the SM2 root.
func (a *Authority) storedRoot(kind uint16) (r *root, err error) {
	err = a.cfg.Ledger.View(func(b *bbolt.Bucket) error {
		r, err = readRoot(b, kind)
		return err
	})
	return r, err
}
