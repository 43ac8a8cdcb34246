package sample

// Whole is the earlier name of [Result.FieldsCorrect].
//
// Deprecated: Use [Result.FieldsCorrect].
func (r *Result) Whole() bool {
	return r.FieldsCorrect()
}

// Graded is the earlier name of [Result.SeverityCorrect].
//
// Deprecated: Use [Result.SeverityCorrect].
func (r *Result) Graded() bool {
	return r.SeverityCorrect()
}
