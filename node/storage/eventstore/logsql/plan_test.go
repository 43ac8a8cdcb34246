package logsql

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPlanNamesTheFieldsThatPipesRead(t *testing.T) {
	for query, want := range map[string]string{
		"a:b | count()": "[]",
		`* | by ("x y", _time:1h offset 2h) sum(b) if (c:>1)`: "[_time b c x y]",
		"* | cp a as b | where c:* | top 3 b":                 "[a c]",
		"* | extract '<x> ' | uniq x":                         "[_msg]",
		"* | count() if (*:word)":                             "[*]",
	} {
		plan, err := ParsePlan(query)
		if err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		fields, err := plan.InputFields()
		slices.Sort(fields)
		if err != nil || fmt.Sprint(fields) != want {
			t.Errorf("%s reads %v, want %s (%v)", query, fields, want, err)
		}
	}
}

func TestConditionsOnTheStoreAreDecidedForEachStore(t *testing.T) {
	for query, want := range map[string]string{
		`store:=logs a:=x`:                "* a:=x",
		`-store:"logs" or (store=events)`: "(!* or !*)",
		`store!=logs store:in(a, logs)`:   "!* *",
		`数据类别：日志 store:(events or logs)`:  "* (!* or *)",

		`my.store:=x a:=store ="store:x" | filter store:x`: "my.store:=x a:=store =\"store:x\"\n| filter store:x",
	} {
		if _, got, _ := strings.Cut(ExpandPart(Logs, query), "\n"); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func FuzzParsePlan(f *testing.F) {
	for _, seed := range []string{
		"* | stats by (a:10 offset 2, 'b c') quantile(0.5) q, count_uniq(a) limit 3 if (x:range[1, 2)) | sort (q) desc",
		"* | top 1k a, b hits as x rank r", "* | uniq a filter b", "| count() switch (case (a) b, default c)",
		"store:in(a | fields b) | count();", "* | offset 0 | stats_remote count() | first 2 (a)",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		ExpandPart(Logs, text)
		parsed, err := Parse(text, time.Now(), nil)
		if err != nil {
			return
		}
		plan, err := ParsePlan(parsed.Text)
		if err != nil {
			if !errors.As(err, new(*NotMergeableError)) && !errors.As(err, new(*Error)) {
				t.Fatalf("%q: %v", text, err)
			}
			return
		}
		plan.SortColumn()
		if len(plan.Keys)+len(plan.Functions) == 0 {
			t.Fatalf("%q computes nothing", text)
		}
	})
}
