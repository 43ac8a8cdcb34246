package enrich

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/analyze/document/table/tabletest"
	"fengsui/node/config"
)

// known opens the three files, and says what they tell of some addresses.
func known(t testing.TB, assets, zones, places []byte) (string, error) {
	t.Helper()
	cfg := config.Default()
	cfg.Data = t.TempDir()
	cfg.Assets, cfg.ZonesFile, cfg.Places = filepath.Join(cfg.Data, "assets.txt"),
		filepath.Join(cfg.Data, "zones.txt"), filepath.Join(cfg.Data, "places.csv")
	for name, content := range map[string][]byte{cfg.Assets: assets, cfg.ZonesFile: zones, cfg.Places: places} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	k, err := Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return "", err
	}
	server, _ := k.Assets.Find(netip.MustParseAddr("10.20.6.11"))
	other, _ := k.Assets.Find(netip.MustParseAddr("10.20.9.9"))
	first, _ := k.Places.Find(netip.MustParseAddr("1.0.2.7"))
	last, _ := k.Places.Find(netip.MustParseAddr("1.0.9.1"))
	text := fmt.Sprint(server, other, first, last)
	for _, z := range k.Zones.BaseZones() {
		text += fmt.Sprint(" ", z.Name, z.Networks, z.VLANs)
	}
	return text, nil
}

const (
	cleanAssets = "10.20.6.11 unit=信息中心 name=办公（一） owner=\"李 工\"\n# 其余\n10.20.0.0/16 unit=教育局\n"
	cleanZones  = "办公区 in-vpc 10.1.0.0/16\n管理区 management vlan:99 192.168.99.0/24\n"
	cleanPlaces = "1.0.1.0,1.0.3.255,中国,福建省,福州市,电信\n1.0.8.0,1.0.15.255,中国,广东省,广州市,电信\n"
	cleanKnown  = "{办公（一） 信息中心 李 工} { 教育局 } {中国 福建省 福州市 电信} {中国 广东省 广州市 电信} 办公区[10.1.0.0/16] [] 管理区[192.168.99.0/24] [99]"
)

func TestFilesAsEditorsSaveThem(t *testing.T) {
	for seed := range uint64(60) {
		assets, form := tabletest.Text(seed, cleanAssets)
		zones, _ := tabletest.Text(seed, cleanZones)
		places, _ := tabletest.Text(seed, cleanPlaces)
		if seed%2 == 0 {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			if _, err := w.Write(places); err != nil || w.Close() != nil {
				t.Fatal(err)
			}
			places = packed.Bytes()
		}
		if got, err := known(t, assets, zones, places); got != cleanKnown {
			t.Errorf("seed %d, %s: %s, %v", seed, form, got, err)
		}
	}
}

func TestFilesTypedOnAChineseKeyboard(t *testing.T) {
	assets := "\u200b１０．２０．６．１１\u3000unit＝信息中心\u00a0name=办公（一）\u3000owner=“李 工”\n＃ 其余\n10。20。0。0／16 unit=教育局\u3000\n"
	zones := "＃ 区域\n办公区\u3000in-vpc\u300010。1。0。0/16\n管理区 management vlan：９９\u00a0192.168.99.0/24 ＃ 带外\n"
	if got, err := known(t, []byte(assets), []byte(zones), []byte(cleanPlaces)); got != cleanKnown {
		t.Errorf("%s, %v", got, err)
	}
}

func TestCommasBetweenTheValuesOfAnAsset(t *testing.T) {
	for _, mark := range []string{"，", "； ", "、", ",", ", ", ";"} {
		got, err := known(t, []byte("10.20.6.11 unit=it"+mark+"name=a,b"+mark+"owner=li\n"), nil, []byte(cleanPlaces))
		if !strings.HasPrefix(got, "{a,b it li}") {
			t.Errorf("%q: %s, %v", mark, got, err)
		}
	}
}

func TestALargePlacesFileKeepsItsFirstLine(t *testing.T) {
	places := "\ufeff" + cleanPlaces + strings.Repeat("2.0.0.0,2.0.0.255,法国\n", encodingProbeBytes/20)
	if got, err := known(t, []byte(cleanAssets), []byte(cleanZones), []byte(places)); got != cleanKnown {
		t.Errorf("%s, %v", got, err)
	}
}

func TestFilesThatCannotBeReadNameTheirPlace(t *testing.T) {
	for want, files := range map[string][3]string{
		"assets.txt:2:1":     {"10.0.0.1 name=甲\r服务器 name=乙\r"},
		"zones.txt:2:":       {"", "\ufeff# 区域\r\n办公区 内网 10.1.0.0/16\r\n"},
		"places.csv: line 1": {"", "", "1.0.1,1.0.3.255,中国\n"},
		"PDF":                {"%PDF-1.7\n\x00\x01"},
	} {
		if _, err := known(t, []byte(files[0]), []byte(files[1]),
			[]byte(files[2])); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
