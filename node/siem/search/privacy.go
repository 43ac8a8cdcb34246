package search

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/victorialogs"
)

// maskingFor returns the masking rules for a query from another site, or nil for this site's own queries. The rules
// alter or omit sensitive fields in the rows that leave this site. A query's asker is the site at which a user entered
// it.
func (s *Site) maskingFor(q *wire.Query) *privacy.Transforms {
	if s.Masking == nil || q.GetAsker() == "" || q.GetAsker() == s.Records.Site().String() {
		return nil
	}
	return s.Masking()
}

// encryptedSearchTerms returns the mapping from searched values to their encrypted form in the store. s.Seals encrypts
// the stored values. If s.Seals is nil, values are stored in clear and the result is nil.
//
// The mapping excludes the kinds of personal or secret data that the caller may not read. Otherwise the caller could
// confirm a guessed value by searching for it.
func (s *Site) encryptedSearchTerms(q *wire.Query, masking *privacy.Transforms) logsql.Sealed {
	if s.Seals == nil {
		return nil
	}
	// A query's hidden fields are those that its caller may neither read nor search. The kinds of data in those fields
	// are forbidden, and so are the kinds that the masking rules omit entirely.
	forbidden := privacy.KindsOf(q.GetHidden())
	if masking != nil {
		forbidden = append(forbidden, masking.Hidden()...)
	}
	return privacy.SearchExpander{Seals: s.Seals, ForbiddenKinds: forbidden}
}

// needsLedgerSearch reports whether an alert query must search the ledger instead of the event store. The store lacks
// some values, such as a rule's priority, and cannot find a substring of an encrypted value.
func (s *Site) needsLedgerSearch(q *wire.Query) bool {
	parsed, err := logsql.Parse(logsql.ExpandFor(q.GetStore(), q.GetExpr()).Text, time.Now(), nil)
	listsLedgerValues := logsql.IsLedgerColumn(q.GetFigure().GetField())
	return err == nil && (listsLedgerValues || parsed.NeedsLedger() || s.Seals != nil && parsed.MatchesSubstring)
}

// checkAllowedFields refuses a query from another site that filters or aggregates on fields that may not leave this
// site. Masking the returned rows is not enough, because the number of matches would still reveal the values.
func (s *Site) checkAllowedFields(q *wire.Query, parsed *logsql.Query, masking *privacy.Transforms) error {
	if masking == nil {
		return nil
	}
	refuse := func(name string) error {
		return wire.Refuse(wire.CodeForbidden, "%s does not leave this site: ask there", name)
	}
	// ReadsOtherFields is set if the query searches all fields, and FieldNames lists the fields that it names.
	readsWholeLines := parsed.ReadsOtherFields
	for _, name := range parsed.FieldNames {
		prefix, isWildcard := strings.CutSuffix(name, "*")
		field, known := event.Lookup(name)
		coversDroppedField := isWildcard && masking.DropsAny(prefix)
		isDroppedField := known && masking.Drops(field)
		if coversDroppedField || isDroppedField || slices.Contains(q.GetHidden(), name) {
			return refuse(name)
		}
		readsWholeLines = readsWholeLines || isWildcard || isWholeLine(name)
	}
	// DropsPlain reports whether the rules drop a field that is stored unencrypted. A search of whole lines would still
	// find the values of such a field.
	if readsWholeLines && masking.DropsPlain(s.Seals) {
		return wire.Refuse(wire.CodeForbidden,
			"lines of this site hold fields that do not leave it: name the field to look in, or ask there")
	}
	// GetFigure returns the query's aggregation. A list of the most frequent values of a field would reveal those
	// values unmasked.
	topField := q.GetFigure().GetField()
	field, known := event.Lookup(topField)
	// Changes reports whether the rules alter or omit the field.
	isMaskedField := known && masking.Changes(field)
	if isMaskedField || slices.Contains(q.GetHidden(), topField) {
		return refuse(topField)
	}
	if isWholeLine(topField) {
		return wire.Refuse(wire.CodeForbidden, "a list of whole lines cannot be masked: ask for rows, or ask there")
	}
	return nil
}

// isHidden reports whether the caller of q may not read a field.
func isHidden(q *wire.Query, name string) bool {
	return slices.ContainsFunc(q.GetHidden(), func(hidden string) bool {
		prefix, isWildcard := strings.CutSuffix(hidden, "*")
		return name == hidden || (isWildcard && strings.HasPrefix(name, prefix))
	})
}

// checkAllowedGroups refuses statistics for another site that read a field which may not leave this site as it is.
// Pipes can rename a field or take it apart, after which masking would no longer recognise it. inputFields lists the
// stored fields that the pipes read.
func (s *Site) checkAllowedGroups(
	q *wire.Query, plan *logsql.Plan, inputFields []string, masking *privacy.Transforms,
) error {
	if masking == nil {
		return nil
	}
	for _, name := range inputFields {
		if strings.HasSuffix(name, "*") || isHidden(q, name) || isMaskedField(masking, name) {
			return wire.Refuse(wire.CodeForbidden, "%s does not leave this site: ask there", name)
		}
	}
	// Pipes may read whole lines and take texts apart only if all that the rules mask is encrypted in the store. Nothing
	// but ciphertext can leave then.
	readsTexts := plan.TextPipe() != "" || slices.ContainsFunc(inputFields, isWholeLine)
	if readsTexts && s.storesMaskedValuesInClear(masking) {
		return wire.Refuse(wire.CodeForbidden,
			"lines of this site hold fields that do not leave it: name the field to look in, or ask there")
	}
	if slices.ContainsFunc(plan.ValueFields(), isWholeLine) {
		return wire.Refuse(wire.CodeForbidden, "a list of whole lines cannot be masked: ask for rows, or ask there")
	}
	return nil
}

// isMaskedField reports whether the rules alter or omit every value of a field, which may be a custom field.
func isMaskedField(masking *privacy.Transforms, name string) bool {
	if field, known := event.Lookup(name); known {
		return masking.Changes(field) || masking.Drops(field)
	}
	const sample = "sample"
	masked, kept := privacy.NewMasker(masking).MaskRow(privacyRow{{Name: name, Text: sample}})(0)
	return !kept || masked != sample
}

func (s *Site) storesMaskedValuesInClear(masking *privacy.Transforms) bool {
	for n := event.Name(1); int(n) < event.Names(); n++ {
		if (masking.Changes(n) || masking.Drops(n)) && (s.Seals == nil || !s.Seals.Sealed(n)) {
			return true
		}
	}
	return false
}

// sealedPrefix begins an encrypted value. Each site has its own key, so equal values differ between sites.
const sealedPrefix = "<sealed_"

// secretsFor returns what keeps the secrets that were stored in clear from a caller who may not see raw data, or nil.
func (s *Site) secretsFor(q *wire.Query) *privacy.Transforms {
	if len(q.GetHidden()) == 0 {
		return nil
	}
	return s.Seals.ForReading()
}

// groupMasker returns the function that prepares a value of a group for the caller of q. Encrypted parts stay
// encrypted, because masking them needs the other fields of their event.
func (s *Site) groupMasker(q *wire.Query) func(field, value string) (string, bool) {
	masking := s.maskingFor(q)
	isLeaving := masking != nil
	if !isLeaving {
		masking = s.secretsFor(q)
	}
	if masking == nil {
		return nil
	}
	masker := privacy.NewMasker(masking)
	return func(field, value string) (string, bool) {
		masked, kept := masker.MaskRow(privacyRow{{Name: field, Text: value}})(0)
		if !kept {
			return "", true
		}
		return masked, isLeaving && (masked != value || strings.Contains(value, sealedPrefix))
	}
}

// isWholeLine reports whether a field holds the whole log line, and so repeats the other fields.
func isWholeLine(name string) bool {
	return name == event.EventOriginal.String() || logsql.Column(name) == "_msg"
}

// columns converts field names to the column names of the storage engine, VictoriaLogs.
func columns(names []string) []string {
	var list []string
	for _, n := range names {
		list = append(list, logsql.Column(n))
	}
	return list
}

// privacyRow adapts a row of the engine for package privacy.
type privacyRow victorialogs.Row

func (r privacyRow) Len() int          { return len(r) }
func (r privacyRow) Text(i int) string { return r[i].Text }

// Name returns the field's name in this program, not the engine's column name.
func (r privacyRow) Name(i int) string {
	if r[i].Name == "_msg" {
		return "message"
	}
	return r[i].Name
}

// maskRow prepares a row for the caller. For another site, it decrypts the encrypted values, and then masks them
// according to the site's rules.
func (s *eventSearch) maskRow(r victorialogs.Row) victorialogs.Row {
	masking := cmp.Or(s.masking, s.secrets)
	if masking == nil {
		return r
	}
	if seals := s.site.Seals; seals != nil && s.masking != nil {
		if len(s.q.GetHidden()) > 0 {
			// A caller with hidden fields may not see raw data either, such as passwords and excerpts.
			seals = seals.WithoutRaw()
		}
		for i := range r {
			r[i].Text = seals.OpenValue(r[i].Text)
		}
	}
	// masked returns the masked text of column i, and false if the column must be left out.
	masked := privacy.NewMasker(masking).MaskRow(privacyRow(r))
	out := r[:0:0]
	for i := range r {
		if text, ok := masked(i); ok && !slices.Contains(s.q.GetHidden(), r[i].Name) {
			out = append(out, victorialogs.Value{Name: r[i].Name, Text: text})
		}
	}
	return out
}
