package scanpermit

import (
	"errors"
	"testing"
	"time"

	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func sample(targets ...string) Permit {
	return Permit{
		Reference: "天政数函 12 号",
		GrantedBy: "何俊杰",
		Targets:   targets,
		Purposes:  []string{Inventory},
		Until:     time.Now().AddDate(0, 1, 0),
	}
}

func TestOnlyWhatIsOnFileIsAllowed(t *testing.T) {
	book := New(docstoretest.New(t))
	wide, night := sample("10.6.0.0/16", "*.thnet.gov.cn", "政务.example.cn"), sample("10.7.0.0/24")
	night.Hours, night.Exclude = "22:00-06:00", []string{"10.6.9.0/24", "plc.thnet.gov.cn"}
	filed, err := book.Save(t.Context(), wide)
	if _, errNight := book.Save(t.Context(), night); err != nil || errNight != nil {
		t.Fatal(err, errNight)
	}
	noon := time.Now().Truncate(24 * time.Hour).Add(4 * time.Hour) // in Beijing
	for _, c := range []struct {
		purpose, target string
		after           time.Duration
		want            error
	}{
		{Inventory, "10.6.1.1", 0, nil},
		{Inventory, "10.6.0.0/17", 0, nil},
		{Inventory, "WWW.thnet.gov.cn.", 0, nil},
		{Inventory, "xn--zfr164b.example.cn", 0, nil},
		{Inventory, "10.7.0.1", 10 * time.Hour, nil},
		{Inventory, "10.7.0.1", 17 * time.Hour, nil},
		{Inventory, "10.7.0.1", 18 * time.Hour, ErrNotNow},
		{Inventory, "10.6.0.0/15", 0, ErrRefused},
		{Inventory, "198.51.100.1", 0, ErrRefused},
		{Inventory, "evilthnet.gov.cn", 0, ErrRefused},
		{Inventory, "10.6.1.1", 40 * 24 * time.Hour, ErrRefused},
		{Vulnerabilities, "10.6.1.1", 0, ErrRefused},
		{Inventory, "::ffff:10.6.9.1", 0, ErrExcluded},
		{Inventory, "plc.thnet.gov.cn", 0, ErrExcluded},
	} {
		if _, err := book.Allows(c.purpose, c.target, noon.Add(c.after)); !errors.Is(err, c.want) {
			t.Errorf("%s of %s, %v after noon: %v, want %v", c.purpose, c.target, c.after, err, c.want)
		}
	}
	if err := book.Withdraw(t.Context(), filed.ID); err != nil {
		t.Fatal(err)
	}
	if _, err := book.Allows(Inventory, "10.6.1.1", noon); !errors.Is(err, ErrRefused) {
		t.Errorf("after it was withdrawn: %v", err)
	}
}

func TestNobodyAuthorisesTheInternet(t *testing.T) {
	book := New(docstoretest.New(t))
	for _, target := range []string{
		"0.0.0.0/0", "::/0", "59.0.0.0/8", "224.0.0.1", "*.gov.cn",
		"*", "0x7f.1", "10.0.0.256", "http://a.cn", "-iL", "",
	} {
		if _, err := book.Save(t.Context(), sample(target)); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("%q: %v", target, err)
		}
	}
}
