package specimen

// Judge is the earlier name of [Knowledge.Analyze].
//
// Deprecated: Use [Knowledge.Analyze].
func (k *Knowledge) Judge(name string, data []byte) Report {
	return k.Analyze(name, data)
}

// Gravest is the earlier name of [Report.MainReason].
//
// Deprecated: Use [Report.MainReason].
func (r *Report) Gravest() (heaviest Reason) {
	return r.MainReason()
}

// Akin is the earlier name of [MaxSimilarDistance].
//
// Deprecated: Use [MaxSimilarDistance].
const Akin = MaxSimilarDistance

// Learn is the earlier name of [CompileTraits].
//
// Deprecated: Use [CompileTraits].
func Learn(documents ...string) (*Knowledge, error) {
	return CompileTraits(documents...)
}
