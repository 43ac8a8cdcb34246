package records

import (
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
)

func TestTheAuditAsCSVNamesTheTypeAndTheResult(t *testing.T) {
	refused := []string{audit.TopicRefused}
	for want, line := range map[string]api.AuditLine{
		",user account,success": {Kind: user.KindAccount, Digest: "1f"},
		",user session,failure": {Kind: user.KindSession, Digest: "1f", Refused: "locked", Topics: refused},
		",user lock,failure":    {Kind: user.KindLock, Digest: "1f", Topics: refused}, // a code without a text
		",65000,success":        {Kind: 65000, Digest: "1f"},
		",0,unknown":            {Action: "unreadable"},
	} {
		var out strings.Builder
		lines := AuditLines(func(take func(*api.AuditLine) error) error { return take(&line) })
		if err := lines.WriteCSV(&out); err != nil {
			t.Fatal(err)
		}
		header, row, _ := strings.Cut(strings.TrimSpace(out.String()), "\n")
		if !strings.HasSuffix(header, ",refused,chain,type,result") || !strings.HasSuffix(row, want) {
			t.Errorf("got %q, want a row that ends with %q", out.String(), want)
		}
	}
}
