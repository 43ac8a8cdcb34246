package forensics

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/evidence"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/siem/search"
)

const (
	// the limit for a packet capture, which must fit into one response as base64, together with the events
	captureBytesMax = 8 << 20
	// rowBytes is the size of the chunks into which an answer is split.
	rowBytes = 128 << 10
	// eventSearchWindow is how far before its alert an event is searched for. It is longer than any rule's window.
	eventSearchWindow = 31 * 24 * time.Hour
)

// Searcher answers queries for the evidence of an alert, that is, its packets, events and rule. It passes all other
// queries to Next.
//
// Every node of the site searches for the evidence, not only the node that raised the alert. After a restore, the
// evidence may be on a node with a different name.
type Searcher struct {
	Site    string
	Next    query.Searcher
	Packets *evidence.Store // nil if no packets are stored
	Rules   *Rules
	// AuditDisclosure writes an audit entry. If it fails, no evidence is returned.
	AuditDisclosure func(ctx context.Context, alert, user, why string) error
}

// Search implements query.Searcher. The rows are chunks of one JSON-encoded api.AlertEvidence.
func (s *Searcher) Search(
	ctx context.Context, q *wire.Query, found func(*wire.Row) bool,
) (uint64, *wire.Aggregates, error) {
	if q.GetStore() != evidenceStore {
		return s.Next.Search(ctx, q, found)
	}
	var req request
	// The query's expression is a JSON request. It must come with a reason, a user and an alert id in hexadecimal.
	err := json.Unmarshal([]byte(q.GetExpr()), &req)
	if err != nil || q.GetWhy() == "" || q.GetUser() == "" || len(req.Alert) != 2*wire.IDBytes {
		return 0, nil, wire.Refuse(wire.CodeQuery, "evidence is asked for by its alert, with a name and a reason")
	}
	e, err := s.collect(ctx, q, &req)
	if err != nil || isEmptyEvidence(&e) {
		return 0, nil, err
	}
	payload, err := json.Marshal(e)
	if err != nil {
		return 0, nil, fmt.Errorf("write evidence: %w", err)
	}
	// The audit entry names the alert. The name of the capture file normally begins with the alert's ID. If it does
	// not, the entry also names the file, to show which packets were actually read.
	auditObject := req.Alert
	if e.Capture != nil && !strings.HasPrefix(req.Packets, req.Alert) {
		auditObject += " " + req.Packets
	}
	// The asker is the site that sent the query.
	auditedByCaller := q.GetAsker() == s.Site && isLocalCaller(ctx)
	if !auditedByCaller {
		if err := s.AuditDisclosure(ctx, auditObject, q.GetUser(), q.GetWhy()); err != nil {
			return 0, nil, wire.Refuse(wire.CodeUnavailable, "its audit cannot be written now")
		}
	}
	rowCount := uint64(0)
	for piece := range slices.Chunk(payload, rowBytes) {
		rowCount++
		if !found(&wire.Row{
			Origin: s.Site,
			Type:   evidenceStore,
			// The row's ID is its number, padded to 16 bytes.
			Id:      binary.BigEndian.AppendUint64(make([]byte, 8), rowCount),
			Payload: piece,
		}) {
			break
		}
	}
	return rowCount, nil, nil
}

// isLocalCaller reports whether the query comes directly from an API request to this node. The handler of such a
// request writes the audit entry itself, so Search does not write another.
func isLocalCaller(ctx context.Context) bool { return api.CallerOf(ctx) != nil }

// collect gathers the evidence that this node has: the packets in the capture file req.Packets, and the events. If it
// finds either, it adds the rule's text. It also replays the packets, to count them and to find the positions at which
// the rule matches.
func (s *Searcher) collect(ctx context.Context, q *wire.Query, req *request) (e api.AlertEvidence, err error) {
	e.Capture, err = s.readCapture(req.Packets)
	if err != nil {
		return e, err
	}
	e.Events, err = s.findEvents(ctx, q, req)
	if err != nil || isEmptyEvidence(&e) {
		return e, err
	}
	e.Rule, err = s.Rules.Text(ctx, req.Rule)
	if err != nil || e.Capture == nil {
		return e, err
	}
	return e, s.Rules.replayCapture(ctx, req, &e)
}

func isEmptyEvidence(e *api.AlertEvidence) bool { return e.Capture == nil && e.Events == nil }

// readCapture returns the content of the named file of packets, or nil if this node does not have it.
func (s *Searcher) readCapture(name string) ([]byte, error) {
	if s.Packets == nil {
		return nil, nil
	}
	f, err := s.Packets.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(f, captureBytesMax+1))
	if len(data) > captureBytesMax {
		err = wire.Refuse(wire.CodeTooLarge,
			"the packets are more than %d MiB: take them at the node with `fengsui alert packets`", captureBytesMax>>20)
	}
	return data, errors.Join(err, f.Close())
}

// findEvents returns the events whose sequence numbers are in req.Events. It queries the event store on behalf of the
// requesting site, so that data that must not leave this site is masked as usual.
func (s *Searcher) findEvents(ctx context.Context, q *wire.Query, req *request) (list []api.Event, err error) {
	var numbers []string
	for _, n := range req.Events[:min(len(req.Events), wire.AlertEventsMax)] {
		numbers = append(numbers, strconv.FormatUint(n, 10))
	}
	expr := fmt.Sprintf("%s:=%q event.sequence:in(%s)", event.Node, s.Site+"/"+req.Node, strings.Join(numbers, ","))
	// The events may be in either store. Stop as soon as all have been found.
	for _, storeName := range []string{search.Logs, search.Events} {
		if len(list) >= len(numbers) {
			break
		}
		// Asker is the requesting site. query.ErrBehind is tolerated below, because it only means that some events are
		// not searchable yet.
		eventQuery := &wire.Query{
			Asker: q.GetAsker(),
			Store: storeName,
			Expr:  expr,
			Limit: wire.AlertEventsMax + 1,
			Since: req.Time.Add(-eventSearchWindow).UnixNano(),
		}
		if _, _, err := s.Next.Search(ctx, eventQuery, func(row *wire.Row) bool {
			var e api.Event
			if json.Unmarshal(row.GetPayload(), &e) == nil {
				list = append(list, e)
			}
			return true
		}); err != nil && !errors.Is(err, query.ErrBehind) {
			return nil, err
		}
	}
	// Search returns the newest event first, but the evidence lists the oldest first.
	slices.Reverse(list)
	return list, nil
}
