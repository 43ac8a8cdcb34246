package victorialogs

import (
	"errors"
	"testing"
)

func TestOnlyABatchThatIsRefusedWholeCountsAsRefused(t *testing.T) {
	refusal := &QueryError{"too large"}
	cases := []struct {
		errs                   []error
		wantError, wantRefusal bool
	}{
		{[]error{nil, nil}, false, false},
		{[]error{refusal, refusal}, true, true},
		{[]error{nil, refusal}, true, false},
		{[]error{refusal, ErrDown}, true, false},
		{[]error{nil, ErrFull}, true, false},
	}
	for _, c := range cases {
		err := mergeRangeErrors(c.errs)
		if (err != nil) != c.wantError || errors.Is(err, refusal) != c.wantRefusal {
			t.Errorf("mergeRangeErrors(%v) = %#v, want an error: %t, a refusal: %t", c.errs, err, c.wantError, c.wantRefusal)
		}
	}
}
