package blocking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/intel/flat"
	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/noticefile"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/blockfile"
	"fengsui/node/site/policy/listfile"
	"fengsui/node/site/policy/rulefile"
)

// maxRequestTargets limits the addresses and networks of one request. Those with one end become orders of
// [orders.MaxTargets] each.
const maxRequestTargets = 20_000

// entry is an address, a network or a range in a request.
type entry struct {
	position string // "" if the request has only this one
	prefixes []netip.Prefix
	until    time.Time // zero unless its row has an end
}

// entries holds what a request for a block names.
type entries struct {
	list    []entry
	refused []string
	notices []string
	// firstErr refuses the request if no entry is left. It keeps its code and its hint.
	firstErr error
}

func (e *entries) refuse(position string, err error) {
	problem := &api.Problem{Code: api.CodeBadRequest, Message: err.Error()}
	errors.As(err, &problem)
	if position != "" {
		err = api.Problemf(problem.Code, problem.Hint, "%v: %v", position, problem.Message)
	} else {
		err = problem
	}
	e.firstErr = cmp.Or(e.firstErr, err)
	e.refused = append(e.refused, strings.TrimPrefix(position+": "+problem.Message, ": "))
}

// readEntries reads the targets and the files of a request. An entry that cannot be read is refused alone.
func readEntries(r *OrderRequest) (*entries, error) {
	texts := splitEntries(r.Target + "," + strings.Join(r.Targets, " "))
	e := &entries{}
	for i, text := range texts {
		position := ""
		if len(texts) > 1 || len(r.Files) > 0 {
			position = fmt.Sprintf("entry %d", i+1)
		}
		if prefixes, err := blockfile.ParseEntry(text); err != nil {
			e.refuse(position, err)
		} else {
			e.list = append(e.list, entry{position: position, prefixes: prefixes})
		}
	}
	for _, file := range r.Files {
		if err := e.readFile(file, r); err != nil {
			return nil, badRequestf("%s: %v", file.Name, err)
		}
	}
	count := 0
	for _, item := range e.list {
		count += len(item.prefixes)
	}
	if count > maxRequestTargets {
		return nil, api.Problemf(api.CodeBadRequest, "issue a block list instead",
			"one request blocks at most %d addresses and networks, and this has %d", maxRequestTargets, count)
	}
	return e, nil
}

// splitEntries splits a text at commas, semicolons and white space. A mask stays with its address, and a range in one
// piece, even where a shell has made several arguments of them.
func splitEntries(text string) (texts []string) {
	const signs = "/-~—–－至到"
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(",;，；、\r\n", r) }) {
		previous := ""
		for word := range strings.FieldsSeq(part) {
			isMask := (strings.HasPrefix(word, "255.") || strings.HasPrefix(word, "0.0.")) && !strings.Contains(word, "/")
			hasSign := strings.TrimLeft(word, signs) != word || strings.TrimRight(previous, signs) != previous
			if previous != "" && (isMask || hasSign || word == "to" || previous == "to") {
				texts[len(texts)-1] += " " + word
			} else {
				texts = append(texts, word)
			}
			previous = word
		}
	}
	return texts
}

func (e *entries) readFile(file api.PolicyFile, r *OrderRequest) error {
	// The conversion has a time limit of its own.
	converted, err := noticefile.Convert(context.Background(), file.Name, file.Content)
	if err != nil {
		return err
	}
	text := file.Content
	if converted != nil {
		text = []byte(converted.Text)
		e.nameOmissions(file.Name, converted)
	}
	if len(r.Columns) == 0 && !table.IsWorkbook(text) && usertext.CheckIsText(text) == nil {
		if decoded, _, _ := usertext.Convert(text); flat.IsNotice(string(usertext.NormalizeLineEnds(decoded))) {
			return e.readNotice(file.Name, string(decoded))
		}
	}
	result, err := blockfile.Format(time.Now).Read([]rulefile.File{{Name: file.Name, Content: text}}, r.Columns)
	if err != nil {
		return err
	}
	if policy.Empty(result.Body) {
		return errors.New("the file has no entry")
	}
	if report := result.Report; report != nil {
		for _, reason := range report.Refused {
			e.refuse(file.Name, errors.New(reason))
		}
		for _, note := range report.Notes {
			e.notices = append(e.notices, file.Name+": "+note)
		}
	}
	if result.Table != nil {
		for _, note := range result.Table.Notes() {
			e.notices = append(e.notices, file.Name+": "+note)
		}
	}
	for number, line := range listfile.Lines(result.Body) {
		position := file.Name
		if result.Report == nil { // a converted file has other lines
			position += ": " + listfile.Line(number)
		}
		prefix, site := policy.BlocklistEntry(line)
		until, err := readRowEnd(line)
		switch {
		case site != "":
			e.refuse(position, fmt.Errorf("%.64q names a site: give the sites of an order with --site", line))
		case !prefix.IsValid():
		case err != nil:
			e.refuse(position, fmt.Errorf("%.80q is not blocked: %w", netrange.Format(prefix), err))
		default:
			e.list = append(e.list, entry{position, []netip.Prefix{prefix}, until})
		}
	}
	return nil
}

// readRowEnd returns the end of a line in a block list, or an error if no order can have it.
func readRowEnd(line string) (time.Time, error) {
	_, until, err := policy.CutRowEnd(line)
	switch {
	case err != nil || until.IsZero():
		return until, err
	case time.Until(until) > maxOrderDays*24*time.Hour:
		return until, fmt.Errorf("its row lasts longer than the %d days of an order: issue a block list for it", maxOrderDays)
	case !until.After(time.Now()):
		return until, fmt.Errorf("the end %s has passed", beijing.Stamp(until))
	}
	return until, nil
}

// refuseProtected refuses the entries that a site must spare.
func (e *entries) refuseProtected(protection *Protection, isConfirmed bool) {
	e.list = slices.DeleteFunc(e.list, func(item entry) bool {
		for _, prefix := range item.prefixes {
			if err := protection.Check(prefix, isConfirmed); err != nil {
				e.refuse(item.position, err)
				return true
			}
			if isConfirmed {
				e.nameConfirmed(protection, prefix)
			}
		}
		return false
	})
}

// nameConfirmed adds a notice if only the confirmation lets an entry through.
func (e *entries) nameConfirmed(protection *Protection, prefix netip.Prefix) {
	const maxNotices = 100
	conflict, isProtected := errors.AsType[*api.Problem](protection.Check(prefix, false /* isConfirmed */))
	if isProtected && len(e.notices) < maxNotices && !slices.Contains(e.notices, conflict.Message) {
		e.notices = append(e.notices, conflict.Message)
	}
}

// timedTarget is the [orders.Terms.Target] of an order, with its end.
type timedTarget struct {
	target string
	until  time.Time
}

// listTargets returns the orders that the entries make, the earliest end first. until is the end of those without one.
func (e *entries) listTargets(until time.Time) (targets []timedTarget, err error) {
	ends := map[netip.Prefix]time.Time{}
	for _, item := range e.list {
		for _, p := range item.prefixes {
			ends[p] = timeutil.Later(ends[p], cmp.Or(item.until, until))
		}
	}
	byEnd := map[time.Time][]netip.Prefix{}
	for p, end := range ends {
		byEnd[end] = append(byEnd[end], p)
	}
	for _, end := range slices.SortedFunc(maps.Keys(byEnd), time.Time.Compare) {
		for part := range slices.Chunk(orders.SortPrefixes(byEnd[end]), orders.MaxTargets) {
			targets = append(targets, timedTarget{orders.JoinTargets(part), end})
		}
	}
	if len(targets) == 0 {
		return nil, cmp.Or(e.firstErr, badRequestf("name an address, a network or a range"))
	}
	return targets, nil
}
