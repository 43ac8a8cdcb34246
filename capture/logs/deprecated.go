package logs

// Taker is the earlier name of [DatagramHandler].
//
// Deprecated: Use [DatagramHandler].
type Taker = DatagramHandler
