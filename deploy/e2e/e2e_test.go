package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// pack puts a program into /mnt/usb, in the formats of deploy/package/build.
func (r *room) pack(program, version, formats string) {
	r.t.Helper()
	r.host(strings.Join([]string{"deploy/package/build", program, runtime.GOARCH, version, `"$USB"`, formats}, " "))
}

func TestOperatingAsPrinted(t *testing.T) {
	r := newRoom(t, os.Getenv("E2E_TREE"))
	if r.tree != "" {
		r.pack("$E2E_BINARY", "0.2.0", "deb")
	}
	r.pack("$E2E_BINARY", "1.0.0", "bundle")
	r.play("en/operate.md")
}

func TestStorageNodesAsPrinted(t *testing.T) {
	r := newRoom(t, os.Getenv("E2E_TREE"))
	if r.tree != "" {
		r.pack("$E2E_BINARY", "0.2.0", "deb")
	}
	r.play("en/storage-nodes.md")
}

func TestDebianPackageAsPrinted(t *testing.T) {
	r := newRoom(t, needs(t, "E2E_TREE"))
	r.pack("$E2E_BINARY", "0.2.0", "deb")
	r.pack("$E2E_BINARY", "1.0.0", "bundle")
	r.pack(needs(t, "E2E_NEXT"), "1.1.0", "deb")
	r.play("en/packages.md")
}

// The service's own hardening must leave room for that of its children: for the judge of files as it is, for cells with
// the drop-in.
func TestChildrenOfThePackagedService(t *testing.T) {
	r := newRoom(t, needs(t, "E2E_TREE"))
	r.pack("$E2E_BINARY", "0.2.0", "deb")
	r.host(`go test -c -o "$USB/confine" ./node/infra/sandbox`)
	out, err := r.machine("a")(`dpkg -i /mnt/usb/*.deb; install /mnt/usb/confine /usr/local/bin
		fengsui node init --site 440000 --node n1 --listen 10.20.0.1:7400
		systemctl start fengsui; fengsui file analyse --submit /bin/true
		cd /etc/systemd/system; install -D -m 644 /usr/share/doc/fengsui/cells.conf fengsui.service.d/cells.conf
		echo ExecStartPre=/usr/local/bin/confine >>fengsui.service.d/cells.conf
		systemctl daemon-reload; systemctl restart fengsui`)
	if err != nil {
		t.Fatal(out, err)
	}
}

func TestUpgradesAsPrinted(t *testing.T) {
	needs(t, "E2E_PREVIOUS")
	r := newRoom(t, "")
	r.pack("$E2E_BINARY", "1.0.0", "bundle")
	r.pack("/bin/false", "1.0.1", "bundle")
	r.host(`install -D "$E2E_PREVIOUS" "$USB/previous/fengsui"`)
	r.play("en/upgrade.md")
}

func TestOtherFormatsUnpackAndRun(t *testing.T) {
	r := newRoom(t, "")
	if os.Geteuid() != 0 {
		t.Skip("rpm --root and chroot need root")
	}
	// A release comes with the builds of fengsui-check. A small file stands for them.
	checkPrograms := t.TempDir()
	r.host("echo build >" + checkPrograms + "/fengsui-check-linux-amd64")
	r.host(fmt.Sprintf(`CHECK_PROGRAMS=%s deploy/package/build "$E2E_BINARY" %s 1.0.0 "$USB" deb rpm image bundle`,
		checkPrograms, runtime.GOARCH))
	want := r.host(`"$E2E_BINARY" version`)
	const hasBill = `; grep -q pkg:golang/go.etcd.io/bbolt@ "$(find . -name sbom.cdx.json)"`
	const hasCheckProgram = `; test -s "$(find . -path '*/share/fengsui/check/fengsui-check-linux-amd64')"`
	// The links of what deploy/package/manual copies are checked by TestPackedManualLinksResolve. The manual and the
	// units also name installed files.
	manual := t.TempDir()
	r.host("M=" + manual +
		`; deploy/package/manual "$M/copy"; (cd "$M/copy"; find . -type f -exec sha256sum {} +) >"$M/sums"
		grep -rhoE '/usr/share/(doc/)?fengsui[[:alnum:]/._-]*[[:alnum:]]' docs/{en,zh} deploy/systemd | sed s,^/usr/,, | sort -u >"$M/named"`)
	hasManual := func(prefix string) string {
		return fmt.Sprintf(
			"; (cd %s; xargs ls -d <%[2]s/named; cd share/doc/fengsui; sha256sum --quiet -c %[2]s/sums)", prefix,
			manual)
	}
	for format, script := range map[string]string{
		"deb": `dpkg-deb -x "$USB"/*.deb .; usr/bin/fengsui version; test -s usr/share/man/man1/fengsui-node.1.gz` +
			hasBill + hasCheckProgram + hasManual("usr"),
		"rpm": `rpm --root "$PWD" -i "$USB"/*.rpm; rpm --root "$PWD" -V fengsui; chroot . /usr/bin/fengsui version` +
			hasBill + hasCheckProgram + hasManual("usr") + `
			rpm --root "$PWD" -e fengsui; test -z "$(find usr -type f)"`,
		"image": `mkdir image; tar -xf "$USB"/*.oci.tar -C image; umoci unpack --image image:1.0.0 run
			inside() { chroot --userspec 65532:65532 run/rootfs /usr/bin/fengsui "$@"; }
			inside version; inside node init --data /var/lib/fengsui --site 440000 --node n1 --listen 127.0.0.1:7400` +
			hasBill + hasCheckProgram,
		"bundle": `tar -xf "$USB"/*.tar.zst; cksum --quiet -c CHECKSUMS; ./fengsui version` +
			hasBill + hasCheckProgram + hasManual("."),
	} {
		if got := r.host("cd " + t.TempDir() + "; " + script); !strings.Contains(got, want) {
			t.Errorf("%s: %s", format, got)
		}
	}
}

func TestMonitoredMetricsExist(t *testing.T) {
	r := newRoom(t, "")
	if out, err := r.machine("a")(`apt-get install; fengsui node init --site 440000 --node n1 --listen 10.20.0.1:7400
		echo 'capture: {sources: [{pcap: /usr/share/fengsui/sample/county.pcap.gz}]}' >>/var/lib/fengsui/fengsui.yaml
		echo 'inputs: [{type: syslog, listen: "10.20.0.1:7514"}]' >>/var/lib/fengsui/fengsui.yaml
		echo 'evidence: {dir: /var/lib/fengsui/evidence}' >>/var/lib/fengsui/fengsui.yaml
		systemctl start fengsui`); err != nil {
		t.Fatal(out, err)
	}
	client := http.Client{
		Timeout: patience,
		Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("unix", r.dir+"/a/var/lib/fengsui/fengsui.sock")
		}},
	}
	res, err := client.Get("http://node/api/v1/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = res.Body.Close() }()
	published, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	dashboard := r.host("cat deploy/monitoring/dashboard.json")
	if !json.Valid([]byte(dashboard)) {
		t.Error("the dashboard is no JSON")
	}
	for _, name := range regexp.MustCompile(
		`fengsui_\w+`).FindAllString(dashboard+r.host("cat deploy/monitoring/alerts.yml"), -1) {
		if !strings.Contains(string(published), "# TYPE "+name+" ") {
			t.Errorf("no node publishes %s", name)
		}
	}
}
