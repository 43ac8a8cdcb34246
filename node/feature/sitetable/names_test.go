package sitetable

import (
	"strings"
	"testing"
	"time"

	"fengsui/cascade/wire"
	"fengsui/node/api"
)

func TestTheListNamesSitesAsTheTreeAndTheirInvitationsDo(t *testing.T) {
	p := newProvince(t)
	p.centre.tree.Children = []api.TopologySite{{Site: "440100", Name: "广州", Parent: "440000", Link: "online"}}
	p.centre.invites = []*wire.Invite{{
		Id: []byte{1}, Purpose: wire.PurposeSite, Site: "440300", Name: "深圳市",
		Expires: p.now.Add(time.Hour).UnixNano(),
	}}
	if note := p.importRows(cityRow).Sites[0].Note; !strings.Contains(note, "it stays named 广州:") {
		t.Errorf("a row that renames a joined site has the note %q, want that its name stays", note)
	}
	sites, err := p.List(t.Context())
	if err != nil || len(sites) != 2 || sites[0].Name != "广州" || sites[1].Name != "深圳市" {
		t.Errorf("List = %+v, %v, want 广州 and 深圳市", sites, err)
	}
}
