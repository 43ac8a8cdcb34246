package builtin

import (
	"slices"
	"strings"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/node/api"
)

// List counts all detections by category, and describes those that f selects.
func (s *Service) List(f api.BuiltinFilter) (api.Builtin, error) {
	// The switches only select detections here, so it does not matter whether they are on or off.
	selection, err := parseSelectors(true /* on */, strings.Fields(f.Select))
	if err != nil {
		return api.Builtin{}, err
	}
	return s.list(selection), nil
}

// parseSelectors parses the selectors that a user typed. A selector names all detections, those of one engine or
// category, or a single one. Each becomes a switch, which turns its detections on if on is true, and otherwise off.
func parseSelectors(on bool, selectors []string) (list builtin.Switches, err error) {
	for _, word := range selectors {
		list = append(list, builtin.Switch{On: on, Selector: builtin.Selector(strings.ToLower(word))})
	}
	return list, badRequest(list.Check(catalog.Detections()))
}

func (s *Service) list(selection builtin.Switches) api.Builtin {
	// Each policy in force is a list of switches. state sums them up: some detection is on, all are off, or no decision
	// has been made yet.
	policies, _ := s.inForce()
	out := api.Builtin{
		State:      state(policies),
		Version:    s.cfg.Version,
		Digest:     catalog.Digest(),
		Detections: []api.BuiltinDetection{},
	}
	disabled := s.disabledByOverrides()
	for _, d := range catalog.Detections() {
		described := describe(policies, disabled, &d)
		if _, selected := selection.Lookup(&d); selected {
			out.Detections = append(out.Detections, described)
		}
		// Count the detection in the group for its category and its part, which identifies the engine that runs it.
		i := slices.IndexFunc(out.Groups, func(g api.BuiltinGroup) bool {
			return g.Part == described.Part && g.Category == described.Category
		})
		if i < 0 {
			i = len(out.Groups)
			out.Groups = append(out.Groups, api.BuiltinGroup{Part: described.Part, Category: described.Category})
		}
		out.Groups[i].Total++
		if described.On {
			out.Groups[i].On++
		}
	}
	return out
}

// Detection describes the detection with the given id.
func (s *Service) Detection(id string) (api.BuiltinDetection, error) {
	d, ok := catalog.Find(id)
	if !ok {
		return api.BuiltinDetection{}, api.Problemf(api.CodeNotFound, "see: fengsui builtin list all",
			"no built-in detection has the id %.60q", id)
	}
	policies, _ := s.inForce()
	return describe(policies, s.disabledByOverrides(), &d), nil
}

// describe converts a detection to its API form, with its state under the policies in force. disabled is the result
// of disabledByOverrides.
func describe(policies []activePolicy, disabled map[string]string, d *builtin.Detection) api.BuiltinDetection {
	out := api.BuiltinDetection{
		ID: d.ID, Part: string(d.Part), Category: d.Category, Level: int(d.Level), Techniques: d.Techniques,
		Title: api.BuiltinText(d.Title), Meaning: api.BuiltinText(d.Meaning), Advice: api.BuiltinText(d.Advice),
		Proves: d.Proves.Strongest(), // how strongly one alert can show that a host is compromised
	}
	// OffBy names the policy that switches the detection off, if any.
	out.On, out.OffBy = decide(policies, d)
	if list := disabled[d.ID]; out.On && list != "" {
		out.On = false
		out.OffBy = list
	}
	return out
}
