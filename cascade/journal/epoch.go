package journal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// The origin of a record is the site that produced it. An epoch is one unbroken period of an origin's history; a
// restore begins a new one. A parent recognizes a child's epoch by signing a statement called a grant. The epoch ID is
// a hash that distinguishes two epochs with the same number. Error messages call an epoch a "life".
//
// These limits bound the stored state, however many epochs and sites a malicious child invents.
const (
	EpochsMax     = 256 // epochs per origin
	maxEpochBurst = 8   // both a count and a number of minutes: an origin may register 8 epochs in 8 minutes
	// origins to which one site may grant epochs; enforced only by the sites above the granting site
	OriginsMax = 256
)

// ErrBudget means that a child has exceeded its limit of epochs or origins.
var ErrBudget = errors.New("over its budget")

func epochKey(origin identity.Site, epoch uint32, epochID Hash) []byte {
	return append(appendStream(nil, Stream{Origin: origin, Epoch: epoch}), epochID[:]...)
}

// eachEpoch calls f for each epoch of an origin, oldest first, with the time when it was registered here and the
// parent's signed grant, if there is one.
func (s store) eachEpoch(
	origin identity.Site, f func(epoch uint32, epochID Hash, registeredAt int64, grant []byte) bool,
) error {
	return s.each(bucketEpochs, appendStr8(nil, string(origin)), func(k, v []byte) (bool, error) {
		r := reader{b: k}
		r.str8("origin")
		epoch := r.u32("epoch")
		epochID := r.hash("life")
		if err := r.end(); err != nil {
			return false, fmt.Errorf("a life of %s: %w", origin, err)
		}
		valueReader := reader{b: v}
		registeredAt := int64(valueReader.u64("time"))
		if valueReader.err != nil {
			return false, fmt.Errorf("a life of %s: %w", origin, valueReader.err)
		}
		return f(epoch, epochID, registeredAt, v[valueReader.off:]), nil
	})
}

// checkEpoch checks a range of a stream, which is the hash chain of one origin's records of one class in one epoch. The
// range begins at sequence number first, and hashBefore is the hash of the chain just before it. known reports whether
// the stream's epoch is registered.
//
// validStart reports whether the range begins correctly. A range at the start of the stream must follow the genesis
// (initial) hash of the epoch. For any later range, validStart is true.
func (s store) checkEpoch(stream Stream, first uint64, hashBefore Hash) (known, validStart bool, err error) {
	validStart = first > 1
	err = s.eachEpoch(stream.Origin, func(epoch uint32, epochID Hash, _ int64, _ []byte) bool {
		if epoch == stream.Epoch {
			known = true
			validStart = validStart || hashBefore == Genesis(stream.Origin, stream.Epoch, stream.Class, epochID)
		}
		return epoch <= stream.Epoch // epochs are in ascending order, so stop at the first later one
	})
	return known, validStart, err
}

// putEpoch registers the epoch that a grant recognizes, with the registration time at. In a grant, the field Head holds
// the epoch ID.
func (s store) putEpoch(grant *Signed, at int64) error {
	row, err := s.encodeStored(grant)
	if err != nil {
		return err
	}
	return s.put(bucketEpochs, epochKey(grant.Origin, grant.Epoch, grant.Head),
		append(binary.BigEndian.AppendUint64(nil, uint64(at)), row...))
}

// checkEpochBudget refuses a new epoch if its origin has too many epochs, or has registered too many recently. In the
// latter case the caller may retry later.
//
// For the first epoch of an origin, it also limits the number of children of the granting site. enrolled means that the
// origin is enrolled at this site. An operator has invited such a child, so the limit on children does not apply to it.
func (s store) checkEpochBudget(grant *Signed, registeredNow int64, enrolled bool) error {
	count, recent := 0, 0
	err := s.eachEpoch(grant.Origin, func(_ uint32, _ Hash, registeredAt int64, _ []byte) bool {
		count++
		if registeredNow-registeredAt < int64(maxEpochBurst*time.Minute) {
			recent++
		}
		return true
	})
	if err != nil {
		return err
	}
	if count >= EpochsMax || recent >= maxEpochBurst {
		return fmt.Errorf("%w: %s has %d lives on record, %d of them begun in the last %d minutes", ErrBudget,
			grant.Origin, count, recent, maxEpochBurst)
	}
	if count > 0 || enrolled {
		return nil
	}
	return s.checkChildBudget(grant.By)
}

// checkChildBudget refuses another child of a site that has granted epochs to too many sites. Without this limit, a
// site below this one could invent any number of children.
func (s store) checkChildBudget(parent identity.Site) error {
	lastCounted, children := "", 0
	err := s.each(bucketEpochs, nil, func(k, value []byte) (bool, error) {
		r := reader{b: k}
		// The value is an 8-byte registration time, followed by the grant if there is one. Keys are sorted by origin,
		// so each origin is counted once. By is the site that signed the grant.
		grantReader := reader{b: value, off: min(8, len(value))}
		origin := r.str8("origin")
		hasGrant := len(value) > 8
		if origin != lastCounted && hasGrant && readStatement(&grantReader).By == parent {
			lastCounted = origin
			children++
		}
		return children < OriginsMax, nil
	})
	if err == nil && children >= OriginsMax {
		err = fmt.Errorf("%w: %s has granted lives to %d sites", ErrBudget, parent, children)
	}
	return err
}

// beginEpoch starts a new epoch of this site. site holds this site's code and current epoch, and is returned with the
// new epoch. That epoch has a number that the site has never used, and an epoch ID derived from the ID and time of the
// ledger command.
func (s store) beginEpoch(site ownSite, at time.Time, commandID [16]byte) (ownSite, error) {
	// The epoch number is the Unix time in seconds, clamped to 32 bits, or the previous number plus one if that is
	// higher.
	unixSeconds := uint32(min(max(at.Unix(), 1), math.MaxUint32-1))
	site.epoch = max(site.epoch+1, unixSeconds)
	timestamp := binary.BigEndian.AppendUint64(nil, uint64(at.UnixNano()))
	// The first byte separates this hash from the package's other kinds of hashes.
	site.epochID = gmcrypto.SM3([]byte{hashEpochID}, commandID[:], timestamp)
	if err := s.put(bucketEpochs, epochKey(site.origin, site.epoch, site.epochID), timestamp); err != nil {
		return site, err
	}
	return site, s.putOwnSite(site)
}
