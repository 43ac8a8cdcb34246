package report

import (
	"encoding/json"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
)

// KindWrite is the command that stores, changes or discards a report. The number is part of the file format.
const KindWrite uint16 = 660

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindWrite} }

// Key prefixes in the bucket. Each is followed by a report's ID.
const (
	prefixWorkflow = "c" // the report's record
	prefixContent  = "m" // the report's content, encrypted
)

// A site keeps reportsMax reports. Beside frequentReportsMax, that leaves thirty years of periodic reports. Releases up to
// 0.5.0 kept legacyReportsMax, and deleted no issued report, so both apply to a command without the flag of later ones.
const (
	reportsMax       = 25_000
	legacyReportsMax = 2500
)

// record is the stored state of a report, apart from its content. Revision counts the writes, and is 0 for a report
// that does not exist. Once Issued is set, the report can no longer be changed or discarded, and can only expire.
type record struct {
	Revision uint32 `json:"revision"`
	Issued   bool   `json:"final,omitempty"`
	Workflow []byte `json:"course"` // the report's progress through review and signing, encrypted
}

// command replaces a report's record. It is refused unless its Revision equals the stored one. A command without a
// Workflow discards the report.
type command struct {
	record
	ID      string `json:"id"`
	Action  string `json:"what"`             // for the audit
	Content []byte `json:"matter,omitempty"` // nil: unchanged
}

// Refusal codes of the table.
const (
	codeChanged uint32 = iota + 1
	codeFull
)

// Table stores a site's own reports in the ledger, the site's replicated database. It has no fields, because all its
// state is in the transaction's bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply carries out one command.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Kind != KindWrite || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to reports: upgrade this node", c.Kind,
			c.Version)
	}
	var body command
	if err := json.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("report: %w", err)
	}
	b := tx.Bucket()
	workflowKey := []byte(prefixWorkflow + body.ID)
	contentKey := []byte(prefixContent + body.ID)
	isUpgraded := c.Flags&ledger.FlagKeepDecisions != 0
	limit := legacyReportsMax
	if isUpgraded {
		limit = reportsMax
	}
	isExpiry := isUpgraded && body.Action == actionExpire && body.Workflow == nil
	switch old, err := recordOf(b, body.ID); {
	case err != nil:
		return nil, err
	case old.Revision != body.Revision || old.Issued && !isExpiry:
		return nil, &ledger.Refusal{Code: codeChanged, Text: "somebody else has changed the report meanwhile"}
	case body.Workflow == nil:
		return nil, errors.Join(b.Delete(workflowKey), b.Delete(contentKey))
	case old.Revision == 0 && len(reportIDs(b)) >= limit:
		return nil, &ledger.Refusal{
			Code: codeFull,
			Text: fmt.Sprintf("%d reports are as many as a site keeps: discard drafts", limit),
		}
	}
	body.Revision++
	v, err := json.Marshal(body.record)
	if err == nil && body.Content != nil {
		err = b.Put(contentKey, body.Content)
	}
	return nil, errors.Join(err, b.Put(workflowKey, v))
}

func recordOf(b *bbolt.Bucket, id string) (r record, err error) {
	if v := b.Get([]byte(prefixWorkflow + id)); v != nil {
		err = json.Unmarshal(v, &r)
	}
	return r, err
}

func reportIDs(b *bbolt.Bucket) (list []string) {
	c := b.Cursor()
	for k, _ := c.Seek([]byte(prefixWorkflow)); k != nil && string(k[:1]) == prefixWorkflow; k, _ = c.Next() {
		list = append(list, string(k[1:]))
	}
	return list
}

// DescribeCommand returns the report that a command concerns and its action, for the audit.
func DescribeCommand(body []byte) (object, action string) {
	var c command
	if json.Unmarshal(body, &c) != nil {
		return "", ""
	}
	return "report " + c.ID, c.Action
}
