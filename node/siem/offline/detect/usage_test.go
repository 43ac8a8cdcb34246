package detect

import (
	"flag"
	"os"
	"strings"
	"testing"
)

// TestEveryOptionIsDocumented holds usage text and docs/reference/commands.md to the flags there are.
func TestEveryOptionIsDocumented(t *testing.T) {
	text, err := os.ReadFile("../../../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), strings.TrimSpace(usage)) {
		t.Error("docs/reference/commands.md does not show the usage text as it is printed")
	}
	s := &settings{vars: Pairs{}}
	var x rawFlags
	n := 0
	s.flags(&x).VisitAll(func(f *flag.Flag) {
		n++
		if !strings.Contains(usageChinese, "  --"+f.Name+" ") && !strings.Contains(usageChinese, "  --"+f.Name+"=") {
			t.Errorf("--%s is not in the Chinese usage text", f.Name)
		}
		if !strings.Contains(usage, "  --"+f.Name+" ") && !strings.Contains(usage, "  --"+f.Name+"=") &&
			!strings.Contains(usage, "  --"+f.Name+"\n") {
			t.Errorf("--%s is not in the usage text", f.Name)
		}
	})
	if n < 20 {
		t.Errorf("%d flags", n)
	}
}
