package threatintelmod

import (
	"cmp"
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Routes of sharing between sites.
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

func readOperation(path, id, summary string) api.Operation {
	return api.Operation{Method: "GET", Path: path, ID: id, Summary: summary, Need: user.RightAlerts}
}

func changeOperation(method, path, id string, need user.Right, summary string) api.Operation {
	return api.Operation{
		Method:   method,
		Path:     path,
		ID:       id,
		Summary:  summary,
		Need:     need,
		Approval: user.ApprovePolicies,
	}
}

func sharingRoutes(r *api.Router, m *Module) {
	api.HandleStored(r,
		"intel",
		readOperation(RouteIntelShared, "intel-shared", "Indicators that this site reports to the sites above"),
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.SharedPage, error) {
			return m.Sharing.Shared(*f)
		})
	api.HandleStored(r,
		"intel", changeOperation("POST", RouteIntelShared, "share-intel", user.RightTriage,
			"Share indicators with the sites above, or withdraw them"),
		func(ctx context.Context, in *api.Body[IntelShare]) (IntelKey, error) {
			key, err := m.share(ctx, in.Body)
			return IntelKey{key}, err
		})
	api.HandleStored(r,
		"intel", readOperation(RouteIntelCandidates, "intel-candidates", "Indicators that sites below have reported"),
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.CandidatePage, error) {
			return m.Sharing.Candidates(*f)
		})
	api.HandleStored(r,
		"intel", changeOperation("POST", RouteIntelCandidates, "decide-intel-candidate", user.RightTriage,
			"Adopt or reject a candidate"),
		func(ctx context.Context, in *api.Body[CandidateDecision]) (IntelKey, error) {
			key, err := m.Sharing.Decide(ctx, in.Body.Key, in.Body.Act == "adopt", m.ActorName(ctx))
			return IntelKey{key}, err
		})
	api.HandleStored(r,
		"intel", readOperation(RouteIntelSharing, "intel-sharing", "What is shared and adopted automatically"),
		func(context.Context, *api.NoInput) (sharing.SharingRules, error) { return m.Sharing.Rules() })
	api.HandleStored(r,
		"intel", changeOperation("PUT", RouteIntelSharing, "set-intel-sharing", user.RightIssue,
			"Say what is shared and adopted automatically"),
		func(ctx context.Context, in *api.Body[sharing.SharingRules]) (sharing.SharingRules, error) {
			return in.Body, m.Sharing.SetRules(ctx, in.Body)
		})
}

func (m *Module) share(ctx context.Context, s IntelShare) (string, error) {
	switch one := cmp.Or(s.Key, s.Source, s.Alert); {
	// The first non-empty field equals the concatenation only if exactly one is set.
	case one == "" || one != s.Key+s.Source+s.Alert:
		return "", docstore.Invalidf("name one of an indicator, a source and a group of alerts")
	case s.Source != "":
		return s.Source, m.Service.MarkSource(ctx, s.Source, !s.Withdraw)
	case s.Alert != "" && s.Withdraw:
		return "", docstore.Invalidf("name the indicator that is to be withdrawn")
	case s.Alert != "":
		return m.Sharing.Confirm(ctx, triage.ID(s.Alert))
	case s.Withdraw:
		return m.Sharing.Unshare(ctx, s.Key)
	}
	return m.Sharing.Share(ctx, s.Key)
}

func lessonRoutes(r *api.Router, m *Module) {
	type lessonInput struct {
		Case string `path:"case" maxLength:"100"`
	}
	api.HandleStored(r,
		"intel",
		readOperation(RouteLessons, "lessons", "Lessons from closed incidents: own, from below and from above"),
		func(_ context.Context, f *sharing.CandidateFilter) (sharing.LessonPage, error) {
			return m.Sharing.Lessons(*f)
		})
	api.HandleStored(r, "intel", readOperation(RouteLesson, "lesson", "One lesson"),
		func(_ context.Context, in *lessonInput) (sharing.LessonEntry, error) {
			return m.Sharing.Lesson(in.Case)
		})
	api.HandleStored(r,
		"intel", changeOperation("POST", RouteLessons, "add-lesson", user.RightTriage,
			"Write and share the lesson of a closed incident"),
		func(ctx context.Context, in *api.Body[sharing.Lesson]) (sharing.LessonEntry, error) {
			return m.addLesson(ctx, in.Body)
		})
	api.HandleStored(r,
		"intel", changeOperation("DELETE", RouteLesson, "remove-lesson", user.RightTriage,
			"Withdraw a lesson of this site"),
		func(ctx context.Context, in *lessonInput) (struct{}, error) {
			return struct{}{}, m.Sharing.RemoveLesson(ctx, in.Case)
		})
	api.HandleStored(r,
		"intel", changeOperation("POST", RouteLessons+"/decisions", "decide-lesson", user.RightTriage,
			"Adopt or reject a lesson from below"),
		func(ctx context.Context, in *api.Body[CandidateDecision]) (IntelKey, error) {
			return IntelKey{in.Body.Key}, m.Sharing.DecideLesson(ctx, in.Body.Key, in.Body.Act == "adopt",
				m.ActorName(ctx))
		})
}

func (m *Module) addLesson(ctx context.Context, l sharing.Lesson) (none sharing.LessonEntry, err error) {
	port := m.cases.Port()
	who, err := port.Caller(ctx)
	if err != nil {
		return none, err
	}
	incident, err := port.View(ctx, who, l.Case)
	switch {
	case err != nil:
		return none, casesmod.CaseProblem(err)
	case incident.Kind != cases.KindIncident || incident.Site != m.Site:
		return none, docstore.Invalidf("%s is not an incident of this site", incident.Number)
	case incident.Closed.IsZero():
		return none, docstore.Invalidf("%s is not closed yet", incident.Number)
	}
	l.Case = incident.Number
	l.Title = cmp.Or(l.Title, incident.Title)
	l.Class = cmp.Or(l.Class, incident.Class.ZH)
	if err := m.Sharing.AddLesson(ctx, l); err != nil {
		return none, err
	}
	return m.Sharing.Lesson(l.Case)
}
