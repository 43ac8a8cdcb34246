package victorialogs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/event"
)

// sampleRows is the size of the sample from which values are chosen, if a field has too many to count them all.
const sampleRows = 100_000

// ValueCount is a field value and the number of rows that have it.
type ValueCount struct {
	Value string
	Count uint64
}

// Top returns the k most frequent values of a field. If there are more values, maxOtherCount is an upper bound for
// their counts. Otherwise it is 0.
func (s *Store) Top(
	ctx context.Context, c event.Class, q Query, field string, k int,
) (list []ValueCount, maxOtherCount uint64, err error) {
	found, err := s.ListValues(ctx, c, q, field, k, false)
	return found.Values, found.NextCount, err
}

// ValueList is the beginning of a list of a field's values, sorted by their counts.
type ValueList struct {
	Values []ValueCount
	// NextCount is the count of the first value that was left out, or 0 if the list is complete.
	NextCount uint64
	// Rows is the number of matching rows, with or without the field. It is known only if the list is complete.
	Rows uint64
}

// ListValues returns the k most frequent values of a field or, if rarest is set, the k least frequent ones. If the
// engine cannot hold all values in memory, it returns the result of ListSampledValues.
func (s *Store) ListValues(
	ctx context.Context, c event.Class, q Query, field string, k int, rarest bool,
) (ValueList, error) {
	list, err := s.rankValues(ctx, c, q, field, k, rarest)
	if IsOutOfMemory(err) {
		return s.ListSampledValues(ctx, c, q, field, k, rarest)
	}
	return list, err
}

// ListSampledValues chooses the most or least frequent values in a sample of the rows, and counts them in all rows. The
// counts are exact, but other values may belong in the list. NextCount is therefore the weakest bound that holds.
func (s *Store) ListSampledValues(
	ctx context.Context, c event.Class, q Query, field string, k int, rarest bool,
) (ValueList, error) {
	rows, err := s.Count(ctx, c, q)
	if err != nil {
		return ValueList{}, err
	}
	sample := q
	sample.Query += fmt.Sprintf("\n| sample %d", rows/sampleRows+1)
	candidates, err := s.rankValues(ctx, c, sample, field, k, rarest)
	if err != nil || len(candidates.Values) == 0 {
		return ValueList{}, err
	}
	quoted := make([]string, len(candidates.Values))
	for i, v := range candidates.Values {
		quoted[i] = strconv.Quote(v.Value)
	}
	q.ExtraFilters = append(slices.Clip(q.ExtraFilters), strconv.Quote(field)+":in("+strings.Join(quoted, ",")+")")
	list, err := s.rankValues(ctx, c, q, field, k, rarest)
	list.NextCount = rows
	if rarest {
		list.NextCount = 1
	}
	return list, err
}

// rankValues counts every value of a field, and returns the first k.
func (s *Store) rankValues(
	ctx context.Context, c event.Class, q Query, field string, k int, rarest bool,
) (list ValueList, err error) {
	countName := "n"
	if field == countName {
		countName = "hits"
	}
	// Rows without the field are counted as one more value. That is cheaper than a filter, and gives the total.
	name := strconv.Quote(field)
	limit := k + 2
	if rarest {
		q.Query += fmt.Sprintf("\n| stats by (%[1]s) count() as %[2]s | sort by (%[2]s) limit %[3]d", name, countName, limit)
	} else {
		q.Query += fmt.Sprintf("\n| top %d by (%s) hits as %s", limit, name, countName)
	}
	q.Limit = 0
	err = s.Query(ctx, c, q, func(r Row) error {
		n, err := strconv.ParseUint(r.Get(countName), 10, 64)
		if err != nil {
			return fmt.Errorf("read a count of the store: %w", err)
		}
		list.Rows += n
		switch value := r.Get(field); {
		case value == "":
		case len(list.Values) < k:
			list.Values = append(list.Values, ValueCount{value, n})
		case list.NextCount == 0:
			list.NextCount = n
		}
		return nil
	})
	return list, err
}

// IsOutOfMemory reports whether the engine has refused a query for the memory that it needs. The engine has no code for that.
func IsOutOfMemory(err error) bool {
	refusal, ok := errors.AsType[*QueryError](err)
	return ok && strings.Contains(refusal.Text, "since it requires more than")
}
