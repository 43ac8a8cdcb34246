package journal

import (
	"fengsui/gmcrypto/identity"
)

// LaneEnds is the earlier name of [StreamEnds].
//
// Deprecated: Use [StreamEnds].
type LaneEnds = StreamEnds

// KindLife is the earlier name of [KindNewEpoch].
//
// Deprecated: Use [KindNewEpoch].
const KindLife = KindNewEpoch

// KindVouch is the earlier name of [KindAttest].
//
// Deprecated: Use [KindAttest].
const KindVouch = KindAttest

// LifeBody is the earlier name of [NewEpochBody].
//
// Deprecated: Use [NewEpochBody].
func LifeBody(origin identity.Site, leaving uint32) []byte {
	return NewEpochBody(origin, leaving)
}

// ParseLane is the earlier name of [ParseStream].
//
// Deprecated: Use [ParseStream].
func ParseLane(text string) (Lane, error) {
	return ParseStream(text)
}

// StrandsMax is the earlier name of [BranchesMax].
//
// Deprecated: Use [BranchesMax].
const StrandsMax = BranchesMax

// LivesMax is the earlier name of [EpochsMax].
//
// Deprecated: Use [EpochsMax].
const LivesMax = EpochsMax

// VouchBody is the earlier name of [AttestBody].
//
// Deprecated: Use [AttestBody].
func VouchBody(list ...*Signed) []byte {
	return AttestBody(list...)
}

// Life is the earlier name of [Importer.AddEpoch].
//
// Deprecated: Use [Importer.AddEpoch].
func (i Importer) Life(epoch EpochInfo, at int64) error {
	return i.AddEpoch(epoch, at)
}

// Life is the earlier name of [EpochInfo].
//
// Deprecated: Use [EpochInfo].
type Life = EpochInfo
