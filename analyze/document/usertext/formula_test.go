package usertext

import "testing"

func TestFormulasAreEscapedAndComeBack(t *testing.T) {
	for prefix, cells := range map[string][]string{
		"'": {"=1", "+1", "-1", "@A", "＝1", "＋1", "－1", "＠A", " =1", "\r\n =1", "'=1", "' '=1", "\tx", "\rx", "'\tx"},
		"":  {"", " ", "'", "'x", "a=1", " x", "名称"},
	} {
		for _, cell := range cells {
			if got := EscapeFormula(cell); got != prefix+cell || UnescapeFormula(got) != cell {
				t.Errorf("%q becomes %q, and is read as %q", cell, got, UnescapeFormula(got))
			}
		}
	}
}
