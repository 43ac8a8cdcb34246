package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"fengsui/node/auth/user"
)

// RouteWall is the only route that the token of a wall display reads. A display gets no input, so a person's session
// would lock there.
const RouteWall = Prefix + "/wall"

const wallOperationID = "wall"

// wallRights are the most that a display has of its owner's rights.
var wallRights = []user.Right{user.RightViewSite, user.RightAlerts, user.RightCases}

// wallPart is what the wall draws of one route's answer.
type wallPart struct {
	// parameters may be passed on. None of them searches, because the number of matches would reveal addresses.
	parameters string
	// fields holds the paths that are kept. A path that ends in ^ keeps the same fields again, one level down.
	fields string
}

// wallParts is keyed by the route, without Prefix.
var wallParts = map[string]wallPart{
	"/me":     {fields: "rights locked todo"},
	"/map":    {fields: "areas review"},
	"/feeds":  {fields: "more feeds.kind feeds.state"},
	"/fleet":  {fields: "here.hosts here.silent here.agentless"},
	"/status": {fields: "blind_spots.id blind_spots.severity blind_spots.title " + wallLinkFields},
	"/topology": {fields: "site name parent link since counts children.^ health.state health.reported " +
		"health.captures health.inputs health.problems.id health.problems.level"},
	"/ledger/balance": {fields: "lanes.origin lanes.class lanes.produced lanes.delivered lanes.shed lanes.pending"},
	"/coverage/hosts": {"limit", "windows linux"},
	"/risk/posture":   {"scope", "score yesterday.score parts.name parts.score"},
	"/compromised/summary": {"scope", "counts days kinds regions units " +
		"latest.certainty latest.first latest.site latest.state latest.threat latest.unit " +
		"campaigns.sites campaigns.hosts campaigns.threat campaigns.spread campaigns.pending campaigns.unsearched"},
	"/compromised/attackers": {"scope", "total partial origins block_states across_sites"},
	"/triage/groups": {
		"scope limit sort round_bars",
		"bars facets.kind facets.site kinds groups.id groups.last groups.level groups.state",
	},
	"/cases":  {"scope kind state limit", "open rows.active rows.level"},
	"/orders": {"site action limit", "total orders.at orders.action orders.site orders.outcome"},
}

const wallLinkFields = "parent.names parent.cut_since capture.kind capture.state inputs.state"

func isWallDisplay(s *user.Session) bool { return slices.Contains(s.TokenRights, user.RightWall) }

// refuseWallDisplay lets a display read RouteWall, and lets that route read what the display's owner may.
func (c *Caller) refuseWallDisplay(o *Operation) *Problem {
	hasRight := o.Need == "" || slices.Contains(wallRights, o.Need) && c.Session.Account.HasRight(o.Need)
	if hasRight && (o.ID == wallOperationID || c.isInsideWall) {
		return nil
	}
	return Problemf(CodeNotAllowed, "", "the token %q does not have this permission", c.Session.TokenName)
}

type wallInput struct {
	Part string `query:"part" required:"true" maxLength:"256" doc:"a route without /api/v1, and its query"`
}

func wallRoutes(r *Router) {
	Handle(r, "me", Operation{
		Method: "GET", Path: RouteWall, ID: wallOperationID, Need: user.RightViewSite,
		Summary: "What the wall display draws of another route's answer",
	}, r.readWallPart)
}

func (ro *Router) readWallPart(ctx context.Context, in *wallInput) (map[string]any, error) {
	route, queryText, _ := strings.Cut(in.Part, "?")
	part, isDrawn := wallParts[route]
	query, err := url.ParseQuery(queryText)
	if !isDrawn || err != nil {
		return nil, Problemf(CodeNotAllowed, "", "the wall does not show %q", in.Part)
	}
	for name := range query {
		if !slices.Contains(strings.Fields(part.parameters), name) {
			delete(query, name)
		}
	}
	// The inner call has no credential to check again. That of this call is checked before anything is sent.
	outer := CallerOf(ctx)
	inner := &Caller{UID: outer.UID, Session: outer.Session, From: outer.From, isInsideWall: true}
	target := Prefix + route + "?" + query.Encode()
	call, err := http.NewRequestWithContext(WithCaller(ctx, inner), http.MethodGet, target, nil)
	if err != nil {
		return nil, err
	}
	answer := newRecording()
	recorder := &problemRecorder{ResponseWriter: answer}
	ro.Huma.Adapter().ServeHTTP(recorder, call)
	if p := recorder.problem(); p != nil {
		return nil, p
	}
	var whole map[string]any
	if err := json.Unmarshal(answer.Bytes(), &whole); err != nil {
		return nil, fmt.Errorf("read %s: %w", route, err)
	}
	fields := strings.Fields(part.fields)
	drawn := keepFields(whole, fields, fields).(map[string]any)
	renumberGroups(drawn)
	return drawn, nil
}

// keepFields returns a JSON value with only the fields at paths. all is what ^ stands for.
func keepFields(value any, paths, all []string) any {
	if slices.Contains(paths, "") {
		return value
	}
	if slices.Contains(paths, "^") {
		paths = all
	}
	switch value := value.(type) {
	case []any:
		kept := make([]any, len(value))
		for i, item := range value {
			kept[i] = keepFields(item, paths, all)
		}
		return kept
	case map[string]any:
		below := map[string][]string{}
		for _, path := range paths {
			name, rest, _ := strings.Cut(path, ".")
			below[name] = append(below[name], rest)
		}
		kept := map[string]any{}
		for name, rests := range below {
			if field, ok := value[name]; ok {
				kept[name] = keepFields(field, rests, all)
			}
		}
		return kept
	}
	return nil
}

// renumberGroups replaces the ID of each alert group by its site and a running number. An ID has a digest of
// addresses, against which guesses could be tried.
func renumberGroups(answer map[string]any) {
	groups, ok := answer["groups"].([]any)
	if !ok {
		return
	}
	kinds, _ := answer["kinds"].(map[string]any)
	renumbered := map[string]any{}
	for i, item := range groups {
		group := item.(map[string]any)
		id, _ := group["id"].(string)
		site, _, _ := strings.Cut(id, "-")
		number := fmt.Sprint(site, "-", i)
		group["id"] = number
		renumbered[number] = kinds[id]
	}
	answer["kinds"] = renumbered
}
