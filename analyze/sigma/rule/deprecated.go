package rule

// Moment is the earlier name of [TimePart].
//
// Deprecated: Use [TimePart].
const Moment = TimePart

// Reached is the earlier name of [Correlation.TriggerCount].
//
// Deprecated: Use [Correlation.TriggerCount].
func (co *Correlation) Reached() int {
	return co.TriggerCount()
}
