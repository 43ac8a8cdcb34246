package threatintelmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/threatintel/sharing"
)

// LessonInput identifies a lesson by the number of its incident. A lesson is a write-up of a closed incident (what
// happened, why, and what was done) that is shared with other sites.
type LessonInput struct {
	Case string `path:"case" maxLength:"100"`
}

// ListShared lists the indicators that this site reports to the sites above.
var ListShared = api.Endpoint[sharing.CandidateFilter, sharing.SharedPage]{
	Method:  "GET",
	Path:    RouteIntelShared,
	ID:      "intel-shared",
	Need:    user.RightAlerts,
	Summary: "Indicators that this site reports to the sites above",
}

// ShareIntel shares indicators with the sites above, or withdraws them. Its response holds the indicator's key
// (kind:value), or the source's name if the request covers all indicators of a source.
var ShareIntel = api.Endpoint[api.Body[IntelShare], IntelKey]{
	Method:   "POST",
	Path:     RouteIntelShared,
	ID:       "share-intel",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Share indicators with the sites above, or withdraw them",
}

// ListCandidates lists the candidates, which are the indicators that sites below have reported.
var ListCandidates = api.Endpoint[sharing.CandidateFilter, sharing.CandidatePage]{
	Method:  "GET",
	Path:    RouteIntelCandidates,
	ID:      "intel-candidates",
	Need:    user.RightAlerts,
	Summary: "Indicators that sites below have reported",
}

// DecideCandidate adopts or rejects an indicator from below.
var DecideCandidate = api.Endpoint[api.Body[CandidateDecision], IntelKey]{
	Method:   "POST",
	Path:     RouteIntelCandidates,
	ID:       "decide-intel-candidate",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Adopt or reject a candidate",
}

// GetSharingRules returns the rules for automatic sharing and adoption.
var GetSharingRules = api.Endpoint[api.NoInput, sharing.SharingRules]{
	Method:  "GET",
	Path:    RouteIntelSharing,
	ID:      "intel-sharing",
	Need:    user.RightAlerts,
	Summary: "What is shared and adopted automatically",
}

// SetSharingRules sets the rules for automatic sharing and adoption.
var SetSharingRules = api.Endpoint[api.Body[sharing.SharingRules], sharing.SharingRules]{
	Method:   "PUT",
	Path:     RouteIntelSharing,
	ID:       "set-intel-sharing",
	Need:     user.RightIssue,
	Approval: user.ApprovePolicies,
	Summary:  "Say what is shared and adopted automatically",
}

// ListLessons lists the lessons from closed incidents.
var ListLessons = api.Endpoint[sharing.CandidateFilter, sharing.LessonPage]{
	Method:  "GET",
	Path:    RouteLessons,
	ID:      "lessons",
	Need:    user.RightAlerts,
	Summary: "Lessons from closed incidents: own, from below and from above",
}

// GetLesson returns one lesson.
var GetLesson = api.Endpoint[LessonInput, sharing.LessonEntry]{
	Method:  "GET",
	Path:    RouteLesson,
	ID:      "lesson",
	Need:    user.RightAlerts,
	Summary: "One lesson",
}

// AddLesson stores and shares the lesson of a closed incident.
var AddLesson = api.Endpoint[api.Body[sharing.Lesson], sharing.LessonEntry]{
	Method:   "POST",
	Path:     RouteLessons,
	ID:       "add-lesson",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Write and share the lesson of a closed incident",
}

// RemoveLesson withdraws a lesson of this site.
var RemoveLesson = api.Endpoint[LessonInput, struct{}]{
	Method:   "DELETE",
	Path:     RouteLesson,
	ID:       "remove-lesson",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Withdraw a lesson of this site",
}

// DecideLesson adopts or rejects a lesson from below.
var DecideLesson = api.Endpoint[api.Body[CandidateDecision], IntelKey]{
	Method:   "POST",
	Path:     RouteLessons + "/decisions",
	ID:       "decide-lesson",
	Need:     user.RightTriage,
	Approval: user.ApprovePolicies,
	Summary:  "Adopt or reject a lesson from below",
}
