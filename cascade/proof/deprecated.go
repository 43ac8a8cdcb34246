package proof

// LaneReport is the earlier name of [StreamReport].
//
// Deprecated: Use [StreamReport].
type LaneReport = StreamReport

// Lane is the earlier name of [Stream].
//
// Deprecated: Use [Stream].
type Lane = Stream
