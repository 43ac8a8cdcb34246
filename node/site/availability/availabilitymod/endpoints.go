package availabilitymod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/availability"
)

// GetAvailability returns the availability report.
var GetAvailability = api.Endpoint[api.NoInput, availability.AvailabilityReport]{
	Method:  "GET",
	Path:    RouteAvailability,
	ID:      "availability",
	Need:    user.RightViewSite,
	Summary: "The site's availability by month",
}

// AnnounceMaintenance announces a maintenance window.
var AnnounceMaintenance = api.Endpoint[api.Body[availability.MaintenanceWindow], availability.MaintenanceWindow]{
	Method:  "POST",
	Path:    RouteWindows,
	ID:      "announce-maintenance",
	Need:    user.RightSystem,
	Summary: "Announce a maintenance window",
}

// CancelMaintenance cancels a maintenance window.
var CancelMaintenance = api.Endpoint[api.PathName, struct{}]{
	Method:  "DELETE",
	Path:    RouteWindow,
	ID:      "cancel-maintenance",
	Need:    user.RightSystem,
	Summary: "Cancel a maintenance window that has not begun",
}
