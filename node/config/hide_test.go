package config

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/transports"
	"fengsui/node/infra/privacy/privacytest"
)

// describeConfig returns the dump of a configuration, or its problems.
func describeConfig(t *testing.T, text string) string {
	t.Helper()
	c, err := Parse("f.yaml", "/", []byte(minimal+text+"\n"), transports.All())
	if err != nil {
		return err.Error()
	}
	var dump strings.Builder
	if err := c.Dump(&dump); err != nil {
		t.Fatal(err)
	}
	return dump.String()
}

func makeWebhook(address string) string {
	return fmt.Sprintf("share: [{type: webhook, to: %q}]\n", address)
}

func TestTheDumpHidesKeysInURLs(t *testing.T) {
	for address, want := range map[string]string{
		"https://soc.example.cn:8443/events":                   "https://soc.example.cn:8443/***",
		"https://bob:a!b@soc.example.cn/events":                "https://***@soc.example.cn/***",
		"https://chat.example.cn/send?key=693a91f6":            "https://chat.example.cn/***",
		"https://chat.example.cn/hook/693a91f6-7aaa-4bc4-97a0": "https://chat.example.cn/***",
		"https://chat.example.cn/k7Qx2":                        "https://chat.example.cn/***",
	} {
		dump := describeConfig(t, makeWebhook(address))
		if !strings.Contains(dump, fmt.Sprintf("to: %q\n", want)) {
			t.Errorf("got %s, want %s", dump[strings.LastIndex(dump, "share"):], want)
		}
	}
}

func TestNoPartOfAPasswordIsInADumpOrAProblem(t *testing.T) {
	random := rand.New(rand.NewPCG(6, 5))
	for _, write := range []func(password string) string{
		func(p string) string { return makeWebhook("https://" + url.UserPassword("bob", p).String() + "@soc/x") },
		func(p string) string { return makeWebhook("https://bob:" + p + "@soc/x") },
		func(p string) string { return makeWebhook("https://soc/x?sign=" + p) },
		func(p string) string { return fmt.Sprintf("link_proxy: %q", "http://bob:"+p+"@10.0.0.8:3128") },
		func(p string) string { return fmt.Sprintf("listen: %q", "bob/"+p+"@db") },
		func(p string) string { return fmt.Sprintf("share: [{type: syslog, to: %q}]", "bob:"+p+"@soc:514") },
		func(p string) string { return "passphrase: " + p },
		func(p string) string { return "passphrase: |" + p },
		func(p string) string { return "passphrase: *" + p },
	} {
		frame := describeConfig(t, write("x")) + describeConfig(t, "")
		for range 40 {
			sample := privacytest.Sample{Password: privacytest.GeneratePassword(random, "")}
			shown := describeConfig(t, write(sample.Password))
			if part := sample.FindPart(shown, frame); part != "" {
				t.Errorf("%s\n got %s\nwant no %q", write(sample.Password), shown, part)
			}
		}
	}
}

func TestAReloadNoticesAChangeOfAHiddenKey(t *testing.T) {
	var configs []*Config
	for _, key := range []string{"a", "b"} {
		c, err := Parse("f.yaml", "/", []byte(minimal+makeWebhook("https://soc/x?key="+key)), transports.All())
		if err != nil {
			t.Fatal(err)
		}
		configs = append(configs, c)
	}
	if _, result := configs[0].Reload(configs[1], time.Now()); !slices.Contains(result.Restart, sharePath) {
		t.Errorf("got %+v, want a restart for %s", result, sharePath)
	}
}
