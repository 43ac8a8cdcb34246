package threat

import (
	"fengsui/analyze/document"
	"fengsui/internal/chinatime"
)

// Miss is the earlier name of [Collection.CountSkipped].
//
// Deprecated: Use [Collection.CountSkipped].
func (c *Collection) Miss() {
	c.CountSkipped()
}

// Unread is the earlier name of [Collection.Skipped].
//
// Deprecated: Use [Collection.Skipped].
func (c *Collection) Unread() int {
	return c.Skipped()
}

// IsFact is the earlier name of [Object.IsCyberObservable].
//
// Deprecated: Use [Object.IsCyberObservable].
func (o Object) IsFact() bool {
	return o.IsCyberObservable()
}

// SettleMarks is the earlier name of [Collection.AddStandardMarks].
//
// Deprecated: Use [Collection.AddStandardMarks].
func (c *Collection) SettleMarks(objects []Object, losses *document.Losses) {
	c.AddStandardMarks(objects, losses)
}

// Brief is the earlier name of [Truncate].
//
// Deprecated: Use [Truncate].
func Brief(text string) string {
	return Truncate(text)
}

// China is the zone of times that are written without one in tables and notices.
//
// Deprecated: Use [time.FixedZone] with an offset of eight hours.
var China = chinatime.Zone()
