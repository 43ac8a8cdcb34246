package threatintelmod

import (
	"cmp"
	"context"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Routes for sharing between sites. A candidate is an indicator that sites below have reported, and that this site may
// adopt. A lesson is a write-up of the lessons learned from a closed incident.
const (
	RouteIntelShared     = RouteIntel + "/shared"
	RouteIntelCandidates = RouteIntel + "/candidates"
	RouteIntelSharing    = RouteIntel + "/sharing"
	RouteLessons         = api.Prefix + "/lessons"
	RouteLesson          = RouteLessons + "/{case}"
)

// IntelShare is a request to share indicators with the sites above, or to withdraw them. Exactly one of Key, Source and
// Alert must be set.
type IntelShare struct {
	// Key is an indicator's key or its bare value. Only a manually added entry can be shared this way, but any shared
	// indicator can be withdrawn.
	Key      string `json:"key,omitempty" maxLength:"4200" doc:"or a bare value: a manual entry; to withdraw, any shared indicator"`
	Source   string `json:"source,omitempty" maxLength:"48" doc:"an imported source"`
	Alert    string `json:"alert,omitempty" maxLength:"64" doc:"a group of alerts, whose attacker or file is confirmed as malicious"`
	Withdraw bool   `json:"withdraw,omitempty"`
}

// CandidateDecision is a request to adopt or reject an item that sites below have reported. Key is an indicator's key
// or bare value, or the incident number of a lesson.
type CandidateDecision struct {
	Key string `json:"key" maxLength:"4200" doc:"or a bare value; of a lesson, the number of its incident"`
	Act string `json:"act" enum:"adopt,reject"`
}

// sharingRoutes registers the routes for sharing indicators. "intel" is their tag in the API description. HandleStored
// converts errors of the document store into API problems.
func sharingRoutes(r *api.Router, m *Module) {
	api.HandleStored(r, "intel", ListShared,
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.SharedPage, error) {
			return m.Sharing.Shared(*f)
		})
	api.HandleStored(r, "intel", ShareIntel,
		func(ctx context.Context, in *api.Body[IntelShare]) (IntelKey, error) {
			key, err := m.share(ctx, in.Body)
			return IntelKey{key}, err
		})
	api.HandleStored(r, "intel", ListCandidates,
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.CandidatePage, error) {
			return m.Sharing.Candidates(*f)
		})
	api.HandleStored(r, "intel", DecideCandidate,
		func(ctx context.Context, in *api.Body[CandidateDecision]) (IntelKey, error) {
			key, err := m.Sharing.Decide(ctx, in.Body.Key, in.Body.Act == "adopt", m.ActorName(ctx))
			return IntelKey{key}, err
		})
	api.HandleStored(r, "intel", GetSharingRules,
		func(context.Context, *api.NoInput) (sharing.SharingRules, error) { return m.Sharing.Rules() })
	api.HandleStored(r, "intel", SetSharingRules,
		func(ctx context.Context, in *api.Body[sharing.SharingRules]) (sharing.SharingRules, error) {
			return in.Body, m.Sharing.SetRules(ctx, in.Body)
		})
}

// share carries out an IntelShare request, and returns the key of the indicator or the name of the source.
func (m *Module) share(ctx context.Context, req IntelShare) (string, error) {
	fieldsSet := 0
	for _, field := range []string{req.Key, req.Source, req.Alert} {
		if field != "" {
			fieldsSet++
		}
	}
	switch {
	case fieldsSet != 1:
		return "", docstore.Invalidf("name one of an indicator, a source and a group of alerts")
	case req.Source != "":
		// Share, or stop sharing, all present and future indicators of the source.
		return req.Source, m.Service.MarkSource(ctx, req.Source, !req.Withdraw)
	case req.Alert != "" && req.Withdraw:
		return "", docstore.Invalidf("name the indicator that is to be withdrawn")
	case req.Alert != "":
		// Confirm the alert group's attacker or file as malicious, and share it.
		return m.Sharing.Confirm(ctx, triage.ID(req.Alert))
	case req.Withdraw:
		return m.Sharing.Unshare(ctx, req.Key)
	}
	return m.Sharing.Share(ctx, req.Key)
}

func lessonRoutes(r *api.Router, m *Module) {
	api.HandleStored(r, "intel", ListLessons,
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.LessonPage, error) {
			return m.Sharing.Lessons(*f)
		})
	api.HandleStored(r, "intel", GetLesson,
		func(_ context.Context, in *LessonInput) (sharing.LessonEntry, error) {
			return m.Sharing.Lesson(in.Case)
		})
	api.HandleStored(r, "intel", AddLesson,
		func(ctx context.Context, in *api.Body[sharing.Lesson]) (sharing.LessonEntry, error) {
			return m.addLesson(ctx, in.Body)
		})
	api.HandleStored(r, "intel", RemoveLesson,
		func(ctx context.Context, in *LessonInput) (struct{}, error) {
			return struct{}{}, m.Sharing.RemoveLesson(ctx, in.Case)
		})
	api.HandleStored(r, "intel", DecideLesson,
		func(ctx context.Context, in *api.Body[CandidateDecision]) (IntelKey, error) {
			return IntelKey{in.Body.Key}, m.Sharing.DecideLesson(ctx, in.Body.Key, in.Body.Act == "adopt",
				m.ActorName(ctx))
		})
}

// addLesson stores the lesson of a closed incident of this site. Its title and class default to those of the incident.
func (m *Module) addLesson(ctx context.Context, lesson sharing.Lesson) (none sharing.LessonEntry, err error) {
	// An incident is a kind of case. Port gives access to the cases, and identifies the calling user.
	caseAccess := m.cases.Port()
	caller, err := caseAccess.Caller(ctx)
	if err != nil {
		return none, err
	}
	incident, err := caseAccess.View(ctx, caller, lesson.Case)
	switch {
	case err != nil:
		return none, casesmod.CaseProblem(err)
	case incident.Kind != cases.KindIncident || incident.Site != m.Site:
		return none, docstore.Invalidf("%s is not an incident of this site", incident.Number)
	case incident.Closed.IsZero():
		return none, docstore.Invalidf("%s is not closed yet", incident.Number)
	}
	lesson.Case = incident.Number
	lesson.Title = cmp.Or(lesson.Title, incident.Title)
	lesson.Class = cmp.Or(lesson.Class, incident.Class.ZH)
	if err := m.Sharing.AddLesson(ctx, lesson); err != nil {
		return none, err
	}
	return m.Sharing.Lesson(lesson.Case)
}
