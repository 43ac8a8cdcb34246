package apiwatch

// Judge is the earlier name of [Evaluator].
//
// Deprecated: Use [Evaluator].
type Judge = Evaluator
