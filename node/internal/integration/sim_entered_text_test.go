package integration

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/search/searchmod"
)

func TestReasonsOfOrdersAndDescriptionsOfIndicatorsAreMasked(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		const address, phone, password = "91.200.13.2", "13812345678", "hunter2"
		const text = "群众举报，电话 " + phone + "，password=" + password
		above, below := city.operatorDesk(), county.operatorDesk()
		order := blocking.OrderRequest{Action: blockstate.Block, Target: address, Duration: time.Hour, Reason: text}
		order.Sites = []string{"440106"}
		above.call("", "POST /orders", order, nil)
		indicator := claim.Claim{Value: address, Profile: claim.Profile{Name: text, Description: text}}
		above.call("", "POST /intel", threatintel.Decision{Act: threatintel.Add, Claim: indicator}, nil)
		s.pass(time.Minute)

		for _, desk := range []*simDesk{above, below} {
			for _, route := range []string{"GET /orders", "GET /intel/entry?key=" + address} {
				var answer any
				desk.call("", route, nil, &answer)
				got := string(sure(json.Marshal(answer)))
				if !strings.Contains(got, "群众举报") || strings.Contains(got, phone) || strings.Contains(got, password) {
					s.t.Errorf("%s at %s gives %s, want the text without the number and the password",
						route, desk.n.site(), got)
				}
			}
		}
	})
}

func TestANameIsGivenToOneSavedSearch(t *testing.T) {
	bubble(t, func(s *sim) {
		desk := s.add("440106", "n1", "").operatorDesk()
		var first, second searchmod.SavedSearch
		desk.call("", "POST /searches", searchmod.SavedSearch{Name: "扫描", Expr: "scan"}, &first)
		desk.call("", "POST /searches", searchmod.SavedSearch{Name: "登录", Expr: "login"}, &second)
		desk.call(api.CodeConflict, "POST /searches", searchmod.SavedSearch{Name: "扫描 ", Expr: "probe"}, nil)
		second.Name = first.Name
		desk.call(api.CodeConflict, "POST /searches", second, nil)
		first.Expr = "probe"
		desk.call("", "POST /searches", first, nil)
	})
}
