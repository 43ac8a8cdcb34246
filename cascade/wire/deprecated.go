package wire

// HeldLanesMax is the earlier name of [HeldStreamsMax].
//
// Deprecated: Use [HeldStreamsMax].
const HeldLanesMax = HeldStreamsMax

// HelloLanesMax is the earlier name of [HelloStreamsMax].
//
// Deprecated: Use [HelloStreamsMax].
const HelloLanesMax = HelloStreamsMax

// StrandsMax is the earlier name of [BranchesMax].
//
// Deprecated: Use [BranchesMax].
const StrandsMax = BranchesMax

// LivesMax is the earlier name of [EpochsMax].
//
// Deprecated: Use [EpochsMax].
const LivesMax = EpochsMax

// FigureValuesMax is the earlier name of [AggregateValuesMax].
//
// Deprecated: Use [AggregateValuesMax].
const FigureValuesMax = AggregateValuesMax

// FigureStepsMax is the earlier name of [AggregateStepsMax].
//
// Deprecated: Use [AggregateStepsMax].
const FigureStepsMax = AggregateStepsMax

// FigureTextBytesMax is the earlier name of [AggregateTextBytesMax].
//
// Deprecated: Use [AggregateTextBytesMax].
const FigureTextBytesMax = AggregateTextBytesMax

// FigureBytesMax is the earlier name of [AggregateBytesMax].
//
// Deprecated: Use [AggregateBytesMax].
const FigureBytesMax = AggregateBytesMax

// Refuse is the earlier name of [Endings.CountRefused].
//
// Deprecated: Use [Endings.CountRefused].
func (e *Endings) Refuse() {
	e.CountRefused()
}

// Garbled is the earlier name of [Endings.CountMalformed].
//
// Deprecated: Use [Endings.CountMalformed].
func (e *Endings) Garbled() {
	e.CountMalformed()
}
