package records

import (
	"net/netip"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/eventstore/fieldquery"
	"fengsui/node/storage/eventstore/logsql"
)

// parseMatcher parses an expression in either language: LogsQL, or field=value.
func parseMatcher(expr string) (matcher, error) {
	// Expand normalizes the expression as the user typed it, for example by replacing full-width punctuation.
	now, expansion := time.Now(), Expand(expr)
	if expansion.Err != nil {
		return matcher{}, expansion.Err
	}
	expr = expansion.Text
	filter, err := logsql.ParseFilter(expr, now)
	// Choose returns the parsed expression if it is in the field=value language, and nil if it should be read as
	// LogsQL. Its last argument indicates whether LogsQL accepts the expression.
	fields, fieldErr := fieldquery.Choose(expr, now, err == nil)
	switch {
	case fieldErr != nil:
		return matcher{}, fieldErr
	case fields == nil && err != nil:
		return matcher{}, err
	case fields == nil:
		return matcherOf(filter), nil
	}
	// For a field=value expression, the LogsQL filter matches everything and m.fieldExpr decides.
	filter, err = logsql.ParseFilter("*", now)
	if err != nil {
		return matcher{}, err
	}
	m := matcherOf(filter)
	m.fieldExpr = fields
	return m, nil
}

// IsFieldQuery reports whether an expression is in the field=value language. Only the ledger answers such queries, not
// the event store.
func IsFieldQuery(expr string) bool {
	expr = Expand(expr).Text
	_, err := logsql.Parse(expr, time.Now(), nil)
	fields, fieldErr := fieldquery.Choose(expr, time.Now(), err == nil)
	return fields != nil || fieldErr != nil
}

// fieldRow converts an alert to the row that field=value expressions match. In that row, every alert has the class
// "alert".
func fieldRow(a *wire.Alert, e *journal.Entry, rec *journal.Record) *fieldquery.Row {
	converted := alertcodec.ToAPI(a, e.Origin.String(), rec.ID[:])
	endpoint := func(ip []byte, port uint32) netip.AddrPort {
		addr, _ := netip.AddrFromSlice(ip) // a missing address matches no prefix
		return netip.AddrPortFrom(addr, uint16(port))
	}
	return &fieldquery.Row{
		Site:      converted.Origin,
		Sensor:    converted.Sensor,
		Class:     wire.ClassAlert.Word(),
		ID:        converted.ID,
		Time:      converted.Time,
		Detected:  converted.Detected,
		Detector:  converted.Detector,
		SID:       a.GetSignatureId(),
		GID:       uint64(converted.GID),
		Rev:       uint64(converted.Rev),
		Msg:       converted.Msg,
		Category:  converted.Category,
		Severity:  uint64(a.GetSeverity()),
		Proto:     converted.Proto,
		AppProto:  converted.AppProto,
		Src:       endpoint(a.GetSrcIp(), a.GetSrcPort()),
		Dst:       endpoint(a.GetDestIp(), a.GetDestPort()),
		FlowID:    converted.FlowID,
		Action:    converted.Action,
		Indicator: converted.Indicator,
		Count:     converted.Count,
	}
}
