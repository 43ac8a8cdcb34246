package rule

// Moment is the earlier name of [TimePart].
//
// Deprecated: Use [TimePart].
const Moment = TimePart
