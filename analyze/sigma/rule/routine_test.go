package rule

import "testing"

func TestRoutineIsReadOrRefusedWithItsPosition(t *testing.T) {
	const rest = "\nlogsource: {product: linux}\ndetection: {a: {b: c}, condition: a}\n"
	rules, refused := Read("a.yml", []byte("title: a\nroutine: [script, vendor]"+rest), Options{})
	if len(rules) != 1 || rules[0].Routine != RoutineInScript|RoutineFromVendor {
		t.Errorf("got %+v and %v, want a rule with two situations", rules, refused)
	}
	_, refused = Read("a.yml", []byte("title: a\nroutine: often"+rest), Options{})
	if len(refused) != 1 || refused[0].Line != 2 {
		t.Errorf("got %v, want an error in line 2", refused)
	}
}

func TestSumsOfFindingsAreReadOrRefused(t *testing.T) {
	for members, isValid := range map[string]bool{
		"rules: [a-*], condition: {gte: 3}":                 true,
		"rules: [a-*], condition: {lt: 3}":                  false,
		"rules: ['a-['], condition: {gte: 3}":               false,
		"rules: [a], group-by: [User], condition: {gte: 3}": false,
	} {
		text := "title: a\ncorrelation: {type: stage_count, timespan: 1m, " + members + "}\n"
		if rules, refused := Read("a.yml", []byte(text), Options{}); (len(rules) == 1) != isValid {
			t.Errorf("%s: got the errors %v, want it valid: %t", members, refused, isValid)
		}
	}
}
