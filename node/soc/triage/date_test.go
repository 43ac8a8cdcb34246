package triage

import (
	"fmt"
	"strings"
	"testing"
)

func TestARefusalNamesTheDayInBeijing(t *testing.T) {
	o := newOffice(t)
	id := ID(county + "-20200101-" + strings.Repeat("00", hashBytes))
	out, _, err := o.draftActs([]ID{id}, func(int, history) (*Action, *Refusal) { return &Action{}, nil })
	// 400 days after 2020-01-01. That day begins on 2021-02-03 in UTC.
	if got := fmt.Sprint(out.Refused); err != nil || !strings.Contains(got, "kept until 2021-02-04") {
		t.Errorf("%s, %v", got, err)
	}
}
