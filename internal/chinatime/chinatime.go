// Package chinatime defines China Standard Time, UTC+8. It imports nothing of the project, so that every package may
// use it.
//
// The offset is fixed and is no setting: China has no daylight saving time, a machine may lack the time zone database,
// and all sites must begin their days at the same instant.
package chinatime

import "time"

// OffsetSeconds is how far the zone is east of UTC, in the unit of [time.FixedZone].
const OffsetSeconds = 8 * 60 * 60

// Offset is how far the zone is ahead of UTC.
const Offset = OffsetSeconds * time.Second

var zone = time.FixedZone("+08:00", OffsetSeconds)

// Zone returns the time zone.
func Zone() *time.Location { return zone }
