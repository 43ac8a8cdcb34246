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
