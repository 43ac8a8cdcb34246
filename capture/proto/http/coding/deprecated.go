package coding

// Again is the earlier name of [Inflater.NextMessage].
//
// Deprecated: Use [Inflater.NextMessage].
func (in *Inflater) Again() {
	in.NextMessage()
}
