package specimen

// Judge is the earlier name of [Knowledge.Analyze].
//
// Deprecated: Use [Knowledge.Analyze].
func (k *Knowledge) Judge(name string, data []byte) Report {
	return k.Analyze(name, data)
}
