package searchmod

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/storage/eventstore/groups"
)

const maskedValuesText = "some values are masked or encrypted, so equal values at different sites may be counted separately"

// addNotes marks a result as approximate, if there are notes.
func addNotes(result *api.QueryResult, notes ...api.QueryNote) {
	result.Notes = append(result.Notes, notes...)
	result.Approximate = len(result.Notes) > 0
}

// answerNotes returns the notes about the list of values in an answer.
func answerNotes(answer *query.Answer, q *wire.Query) []api.QueryNote {
	spec := q.GetFigure()
	if spec.GetField() == "" {
		return nil
	}
	var notes []api.QueryNote
	if !query.IsCertain(spec, answer.Figures) {
		notes = append(notes, api.QueryNote{
			Code: "uncertain_list",
			Text: "there are too many or too long values to compare them all: others may belong in this list; narrow the search",
		})
	}
	isSealed := func(v *wire.Value) bool { return strings.Contains(v.GetValue(), "<sealed_") }
	if len(answer.Sites) > 1 && slices.ContainsFunc(answer.Figures.GetValues(), isSealed) {
		notes = append(notes, api.QueryNote{Code: "masked_values", Text: maskedValuesText})
	}
	return notes
}

// statisticsNotes converts the notes about merged statistics to their API form.
func statisticsNotes(notes []groups.Note) []api.QueryNote {
	var list []api.QueryNote
	for _, n := range notes {
		note := api.QueryNote{Site: n.Site.String()}
		percent := fmt.Sprintf("%.1f%%", math.Ceil(n.Error*1000)/10)
		switch n.Kind {
		case groups.TooManyGroups:
			note.Code = "too_many_groups"
			note.Text = "this site had more groups than it may pass on: groups are missing, and the figures of others may be incomplete"
		case groups.MaskedValues:
			note.Code = "masked_values"
			note.Text = maskedValuesText
		case groups.EstimatedCount:
			note.Code = "estimated_count"
			note.Text = fmt.Sprintf("large distinct counts in %q are estimates, with a standard error of %s", n.Column, percent)
		case groups.EstimatedQuantile:
			note.Code = "estimated_quantile"
			note.Text = fmt.Sprintf("the quantiles in %q are estimates, whose rank is off by at most %s", n.Column, percent)
		case groups.TooManyValues:
			note.Code = "too_many_values"
			note.Text = fmt.Sprintf("long lists in %q hold only their first values", n.Column)
		}
		list = append(list, note)
	}
	return list
}
