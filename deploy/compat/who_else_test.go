package compat

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/internal/intrusiontest"
)

func TestACountyOfTheLastReleaseIsSearchedForTheTracesOfAnIntrusion(t *testing.T) {
	t.Parallel()
	city := newTree(t).top(program(t, "COMPAT_CURRENT"), "city", "440100")
	county := city.child(program(t, "COMPAT_LAST"), "county", "440106")

	start, _ := intrusiontest.County(2).StartImplant(3).Write(time.Now(), "" /* without */)
	county.sendLogs(string(start))
	city.shows("viewer.exe", "query", "viewer", "--in", "logs", "--scope", "440106", "--json")
	phishing, _ := intrusiontest.County(1).PhishPC(7).Write(time.Now(), "" /* without */)
	city.run("relay", "set", "127.0.0.1", "--kind", "log_relay")
	city.sendLogs(string(phishing))
	city.awaitVerdict("c1-pc07", "compromised open")
	city.until(func() string {
		var story struct {
			WhoElse []struct {
				Prevalence struct {
					Matches     []struct{ Site, Name string }
					NotSearched []string `json:"not_searched"`
				}
			} `json:"who_else"`
		}
		city.check(json.Unmarshal([]byte(city.run("compromised", "show", "c1-pc07", "--json")), &story))
		isNamed := false
		for _, searched := range story.WhoElse {
			if len(searched.Prevalence.NotSearched) > 0 {
				continue
			}
			for _, host := range searched.Prevalence.Matches {
				isNamed = isNamed || host.Site == "440106" && strings.HasPrefix(host.Name, "c2-pc03")
			}
		}
		if !isNamed {
			return fmt.Sprintf("got %+v, want c2-pc03 of 440106, and every site searched", story.WhoElse)
		}
		return ""
	})
	county.checkNothingRefused()
}
