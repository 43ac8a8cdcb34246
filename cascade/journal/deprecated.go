package journal

import (
	"fengsui/cascade/wire"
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

// OfferPassed is the earlier name of [OfferSkipped].
//
// Deprecated: Use [OfferSkipped].
const OfferPassed = OfferSkipped

// Void is the earlier name of [EncodeEmptyBatch].
//
// Deprecated: Use [EncodeEmptyBatch].
func Void(origin identity.Site, class wire.Class, process Process, number uint64, lost uint32) []byte {
	return EncodeEmptyBatch(origin, class, process, number, lost)
}

// Unread is the earlier name of [UnreadableError].
//
// Deprecated: Use [UnreadableError].
type Unread = UnreadableError

// Twice is the earlier name of [Ends.HasOverlap].
//
// Deprecated: Use [Ends.HasOverlap].
func (e Ends) Twice() bool {
	return e.HasOverlap()
}

// Meets is the earlier name of [Ends.Overlaps].
//
// Deprecated: Use [Ends.Overlaps].
func (e Ends) Meets(l Link) bool {
	return e.Overlaps(l)
}

// Fate is the earlier name of [DeliveryState].
//
// Deprecated: Use [DeliveryState].
type Fate = DeliveryState

// Doubt is the earlier name of [Uncertain].
//
// Deprecated: Use [Uncertain].
const Doubt = Uncertain

// FateOf is the earlier name of [DeliveryStateOf].
//
// Deprecated: Use [DeliveryStateOf].
func FateOf(mine, theirs Ends, l Link, has func(seq uint64, head Hash) bool) DeliveryState {
	return DeliveryStateOf(mine, theirs, l, has)
}

// What is the earlier name of [TagEvent].
//
// Deprecated: Use [TagEvent].
const What = TagEvent

// Who is the earlier name of [TagParties].
//
// Deprecated: Use [TagParties].
const Who = TagParties

// Any is the earlier name of [File.Exists].
//
// Deprecated: Use [File.Exists].
func (f *File) Any() bool {
	return f.Exists()
}

// Granted is the earlier name of [StatementGrant].
//
// Deprecated: Use [StatementGrant].
const Granted = StatementGrant

// Headed is the earlier name of [StatementHead].
//
// Deprecated: Use [StatementHead].
const Headed = StatementHead

// Receipts is the earlier name of [StatementReceipt].
//
// Deprecated: Use [StatementReceipt].
const Receipts = StatementReceipt
