package records

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/storage/schema"
)

// AuditLines iterates over audit entries. It calls take for each one until there are no more or take fails.
type AuditLines func(take func(*api.AuditLine) error) error

// First returns the first n entries.
func (lines AuditLines) First(n int) ([]api.AuditLine, error) {
	out := []api.AuditLine{}
	err := lines(func(l *api.AuditLine) error {
		out = append(out, *l)
		if len(out) >= n {
			return errStopWalk
		}
		return nil
	})
	if errors.Is(err, errStopWalk) {
		err = nil
	}
	return out, err
}

// Count counts the entries, in total and by topic, and the distinct accounts that were locked.
func (lines AuditLines) Count() (api.AuditSummary, error) {
	summary := api.AuditSummary{Topics: map[string]int{}}
	locked := map[string]bool{}
	err := lines(func(l *api.AuditLine) error {
		summary.Lines++
		for _, t := range l.Topics {
			summary.Topics[t]++
		}
		if l.Kind == user.KindLock && strings.HasPrefix(l.Action, "locked") {
			locked[l.Site+l.Object] = true
		}
		return nil
	})
	summary.Locked = len(locked)
	return summary, err
}

// WriteJSON writes the entries as JSON, one per line.
func (lines AuditLines) WriteJSON(w io.Writer) error {
	// Buffer the output, because the API checks the caller's rights before each write.
	buffered := bufio.NewWriter(w)
	out := json.NewEncoder(buffered)
	if err := lines(func(l *api.AuditLine) error { return out.Encode(l) }); err != nil {
		_ = buffered.Flush() // the first error is the one to report
		return err
	}
	return buffered.Flush()
}

// WriteCSV writes the entries as CSV, with times in Beijing time.
func (lines AuditLines) WriteCSV(w io.Writer) error {
	out, err := spreadsheet.NewCSVWriter(w)
	if err != nil {
		return err
	}
	if err := out.Write(strings.Fields(
		"at site seq actor name roles from kind object whom what refused chain type result")); err != nil {
		return err
	}
	// The column "chain" is l.After: the head of the audit hash chain after the entry's batch.
	err = lines(func(l *api.AuditLine) error {
		return out.Write([]string{
			spreadsheet.Timestamp(l.At.Truncate(time.Second)),
			l.Site,
			fmt.Sprint(l.Seq),
			l.Actor,
			l.Name,
			strings.Trim(fmt.Sprint(l.Roles), "[]"),
			l.From,
			fmt.Sprint(l.Kind), l.Object, l.ObjectName, l.Action, l.Refused, l.After,
			KindName(l.Kind),
			describeResult(l),
		})
	})
	return errors.Join(err, out.Flush())
}

// KindName returns the name of a kind of command, or its number if only a later release knows it.
func KindName(number uint16) string {
	for _, k := range schema.Kinds() {
		if k.Number == number {
			return k.Name
		}
	}
	return fmt.Sprint(number)
}

// describeResult says how the action of an entry ended.
func describeResult(l *api.AuditLine) string {
	switch {
	case l.Digest == "": // the entry was withheld, or cannot be read
		return "unknown"
	case slices.Contains(l.Topics, audit.TopicRefused):
		return "failure"
	}
	return "success"
}
