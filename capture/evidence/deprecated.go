package evidence

// GaveWay is the earlier name of [Evicted].
//
// Deprecated: Use [Evicted].
const GaveWay = Evicted

// NoRoom is the earlier name of [NoSpace].
//
// Deprecated: Use [NoSpace].
const NoRoom = NoSpace
