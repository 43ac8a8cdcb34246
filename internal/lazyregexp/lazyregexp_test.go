package lazyregexp

import "testing"

func TestExpressionIsCompiledAtFirstUse(t *testing.T) {
	isTestBinary = false
	t.Cleanup(func() { isTestBinary = true })
	digits := New(`[0-9]+`)
	if digits.compiled != nil {
		t.Error("New compiled the expression, want that left to the first use")
	}
	if got := digits.FindString("port 7400"); got != "7400" {
		t.Errorf("FindString = %q, want 7400", got)
	}
}

func TestInvalidExpressionPanicsAtOnceInATest(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("New accepted an invalid expression, want a panic")
		}
	}()
	New(`(`)
}
