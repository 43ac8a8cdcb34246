package normalize

import "testing"

func TestPacksWithoutASetAreTheBuiltinOnes(t *testing.T) {
	set, err := CompileOverBuiltin(nil)
	if err != nil {
		t.Fatal(err)
	}
	p := NewPacks(nil)
	if name := set.Names()[0]; !p.Has(name) || p.current() != set {
		t.Errorf("the built-in pack %s is not in use", name)
	}
}
