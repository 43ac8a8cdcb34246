package api

import "time"

// Levels holds alert counts by level: critical, high, medium, low.
type Levels [4]uint64

// Situation holds the alert counts of this site and the sites that report to it. Alerts are counted by the time at
// which they happened. Hours covers the last 24 hours and Days the last 30 days, oldest first.
type Situation struct {
	// Since is the start of the last hour, the window that Kinds and the lists after it cover. It is rounded to a whole
	// minute.
	Since time.Time             `json:"since" doc:"where the last hour begins: on a whole minute"`
	Sites map[string]SiteAlerts `json:"sites" doc:"by origin"`
	Hours []Period              `json:"hours" doc:"24, the present one last"`
	Days  []Period              `json:"days" doc:"30 days of Beijing time, today last"`
	// Kinds lists the most frequent kinds of alert in the last hour.
	Kinds []ValueCount `json:"kinds" doc:"the most frequent in the last hour"`
	// Like Kinds, the following lists hold the most frequent values of the last hour. Attackers, Victims, Sources
	// and Targets are empty if the caller lacks the permission to read alerts.
	Attackers []ValueCount `json:"attackers" doc:"likewise; empty without the right alerts"`
	Victims   []ValueCount `json:"victims" doc:"likewise"`
	Sources   []ValueCount `json:"sources" doc:"likewise; empty without the right alerts"`
	Targets   []ValueCount `json:"targets" doc:"likewise; empty without the right alerts"`
	Zones     []ValueCount `json:"zones"`
	// Counting is set while the node is still counting alerts. The caller should ask again later.
	Counting bool `json:"counting" doc:"not all alerts are counted yet: ask again"`
	// LowerBounds is set if there were too many distinct values to count each, so that the lists give lower bounds.
	LowerBounds bool `json:"rough" doc:"there were too many different values to count each: the lists give lower bounds"`
}

// SiteAlerts holds the counts of the alerts that one site has raised in the last hour and the last day, by level.
type SiteAlerts struct {
	Hour Levels `json:"hour"`
	Day  Levels `json:"day"`
}

// Period holds the alert counts of one hour or day.
type Period struct {
	At     time.Time `json:"at"`
	Levels Levels    `json:"levels" doc:"critical, high, medium, low"`
}
