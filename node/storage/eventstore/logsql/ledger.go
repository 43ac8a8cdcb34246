package logsql

import (
	"slices"
	"strings"
	"time"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
)

// The event store's copy of an alert lacks these fields, so only the ledger answers a search that has one.
const (
	ledgerPrefix   = "_ledger."
	ledgerPriority = ledgerPrefix + "priority"
	ledgerGID      = ledgerPrefix + "gid"
	ledgerClass    = ledgerPrefix + "class"
	// The value of a term on ledgerDetected is the condition of a time filter.
	ledgerDetected = ledgerPrefix + "detected"
	// ledgerTextPrefix precedes a field whose text is ordered in lower case.
	ledgerTextPrefix = ledgerPrefix + "text."
)

// LedgerValues are the values of an alert that are no fields of its event.
type LedgerValues struct {
	Priority, GID uint32
	Detected      int64 // Unix nanoseconds
}

func isLedgerField(name string) bool { return strings.HasPrefix(name, ledgerPrefix) }

func isLedgerTerm(n *Node) bool { return isLedgerField(n.Field) }

// ledgerColumns holds the short names by which statistics can group alerts in the ledger. It is read-only.
var ledgerColumns = map[string]string{"severity": ledgerPriority, "gid": ledgerGID}

// IsLedgerColumn reports whether only the ledger can group alerts by a name.
func IsLedgerColumn(name string) bool { return ledgerColumns[name] != "" }

func pipesReadLedger(query string) bool {
	return slices.ContainsFunc(PipeFields(query), IsLedgerColumn)
}

// NeedsLedger reports whether a query for alerts reads values that the event store lacks.
func (q *Query) NeedsLedger() bool {
	return slices.ContainsFunc(q.FieldNames, isLedgerField) || pipesReadLedger(q.Text)
}

// getValue is like Get, and also knows the fields that only the ledger has.
func (r *Row) getValue(field string) string {
	switch field {
	case ledgerPriority:
		return formatNumber(uint64(r.Ledger.Priority))
	case ledgerGID:
		return formatNumber(uint64(r.Ledger.GID))
	case ledgerClass:
		return "alert" // an alarm is an alert too
	case ledgerDetected:
		return time.Unix(0, r.Ledger.Detected).UTC().Format(time.RFC3339Nano)
	}
	return r.Get(field)
}

// compileTree returns a matcher that tests times and the ledger's values apart from the stored fields. A word must not
// match those, because it does not in the event store.
func compileTree(n *Node, now time.Time) (func(*Row) bool, error) {
	if !n.hasTerm(func(term *Node) bool { return term.Kind == KindTime || isLedgerTerm(term) }) {
		filter, _, err := compileText(n.String(), now)
		return func(r *Row) bool { return filter.MatchRow(r.fields[1:]) }, err
	}
	if len(n.Parts) == 0 {
		return compileSeparateTerm(n, now)
	}
	parts := make([]func(*Row) bool, len(n.Parts))
	for i, part := range n.Parts {
		var err error
		parts[i], err = compileTree(part, now)
		if err != nil {
			return nil, err
		}
	}
	if n.Kind == KindNot {
		return func(r *Row) bool { return !parts[0](r) }, nil
	}
	decisive := n.Kind == KindOr
	return func(r *Row) bool {
		for _, matches := range parts {
			if matches(r) == decisive {
				return decisive
			}
		}
		return !decisive
	}, nil
}

func compileSeparateTerm(n *Node, now time.Time) (func(*Row) bool, error) {
	if field, ok := strings.CutPrefix(n.Field, ledgerTextPrefix); ok {
		return func(r *Row) bool {
			return holds(strings.Compare(strings.ToLower(r.getValue(field)), n.Text()), n.Operator)
		}, nil
	}
	name, text := n.Field, n.String()
	if name == ledgerDetected {
		name, text = "_time", "_time:"+strings.Join(n.Args, " or _time:")
	}
	filter, _, err := compileText(text, now)
	if n.Kind == KindTime {
		return func(r *Row) bool { return filter.MatchRow(r.fields[:1]) }, err
	}
	return func(r *Row) bool {
		return filter.MatchRow([]logstorage.Field{{Name: name, Value: r.getValue(n.Field)}})
	}, err
}
