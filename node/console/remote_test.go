package console_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/cli"
	"fengsui/node/module/command"
)

func TestTheCommandLineFromAnotherMachine(t *testing.T) {
	d, dir := open(t, nil), t.TempDir()
	d.enter("liu", user.RoleSystem)
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		return must(path, os.WriteFile(path, []byte(content), 0o600))
	}
	// fengsui runs a command, which must end with the code and say the words.
	fengsui := func(line string, code int, words string, environ ...string) string {
		t.Helper()
		var out bytes.Buffer
		got := cli.Main(strings.Fields(line), command.Env{
			Stdin:   http.NoBody,
			Stdout:  &out,
			Stderr:  &out,
			Environ: append(environ, "FENGSUI_SERVER="+d.url),
		})
		if got != code || !strings.Contains(out.String(), words) {
			t.Errorf("fengsui %s: exit code %d, %s", line, got, &out)
		}
		return out.String()
	}
	grant := func(request string) (granted api.Token) {
		if code, why := d.call("POST", api.RouteTokens, api.TokenRequest{
			Name:    "laptop",
			Rights:  []user.Right{user.RightUsers},
			Days:    1,
			Request: request,
		}, &granted); code != 200 {
			t.Fatalf("grant: %d %s", code, why)
		}
		return granted
	}
	var roots api.SiteRoot
	d.call("GET", api.RouteSiteRoot, nil, &roots)
	root, sm2 := "FENGSUI_CLIENT_ROOT="+file("site.pem", roots.PEM), "FENGSUI_CLIENT_ROOT="+file("sm2.pem", roots.SM2)

	token := "FENGSUI_CLIENT_TOKEN_FILE=" + file("token", grant("").Token+"\n")
	fengsui("user add chen --role duty", 0, "", root, token)
	fengsui("user list", 1, "fengsui site root", token)
	fengsui("user list", 2, "fengsui help remote", root)
	fengsui("user list --server "+d.url+" --data "+dir, 2, "one of them", root, token)

	keyFile := filepath.Join(dir, "me.key")
	issued := grant(fengsui("certificate request "+keyFile, 0, "REQUEST"))
	certificate, key := "FENGSUI_CLIENT_CERTIFICATE="+file("me.pem", issued.Certificate), "FENGSUI_CLIENT_KEY="+keyFile
	fengsui("user list", 0, "chen", sm2, certificate, key)
	fengsui("site list", 1, "does not have this permission", sm2, certificate, key)
	fengsui("user list", 2, "--sm2", root, certificate, key)

	var granted []api.TokenInfo
	d.call("GET", api.RouteTokens, nil, &granted)
	for _, g := range granted {
		if g.Certificate {
			d.call("DELETE", api.RouteTokens+"/"+g.ID, nil, nil)
		}
	}
	fengsui("user list", 1, "revoked", sm2, certificate, key)
	fengsui("user list", 0, "chen", sm2, token)
}
