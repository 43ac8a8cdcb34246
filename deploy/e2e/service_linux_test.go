package e2e

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// expect runs a command on a machine. It must succeed and print the lines, in which "…" matches anything.
func (r *room) expect(name, command string, lines ...string) {
	r.t.Helper()
	out, err := r.machine(name)(command)
	r.t.Logf("%s# %s\n%s", name, command, out)
	if lacks := missing(lines, out); err != nil || lacks != "" {
		r.t.Fatalf("error: %v; not shown: %s", err, lacks)
	}
}

// await repeats a command until it succeeds and prints the lines.
func (r *room) await(name, command string, lines ...string) {
	r.t.Helper()
	for began := time.Now(); time.Since(began) < patience/2; <-time.After(500 * time.Millisecond) {
		if out, err := r.machine(name)(command); err == nil && missing(lines, out) == "" {
			r.t.Logf("%s# %s\n%s", name, command, out)
			return
		}
	}
	r.expect(name, command, lines...)
}

// asDeveloper returns a command line that runs commands in the checkout of an ordinary user, at a fresh login.
func asDeveloper(commands string) string {
	return "runuser -l li -c 'cd fengsui && " + commands + "'"
}

// newRoomWithCheckout boots machine a with the user li, whose checkout is as `make build` leaves it.
func newRoomWithCheckout(t *testing.T) *room {
	t.Helper()
	r := newRoom(t, needs(t, "E2E_TREE"))
	r.cable()
	r.host(`mkdir "$USB/fengsui"; install -D "$E2E_BINARY" "$USB/fengsui/bin/fengsui"
		cp -r --parents Makefile LICENSE NOTICE deploy/{compiler.mk,deploy.mk,make,release} "$USB/fengsui"`)
	r.expect("a", `useradd -m -s /bin/bash li; cp -r /mnt/usb/fengsui /home/li; chown -R li: /home/li
		echo 'li ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/li; echo "127.0.0.1 $(hostname)" >>/etc/hosts`)
	return r
}

const (
	listNodeUsers     = `echo users: $(ps -o user= -C fengsui | sort -u)`
	countRootsFiles   = `echo foreign: $(find /var/lib/fengsui /var/backups/fengsui ! -user fengsui | wc -l)`
	checkNothingAdded = `test -z "$(getent passwd fengsui; find /etc/systemd /var/backups -name '*fengsui*')"`
)

func TestServiceFromTheQuickStart(t *testing.T) {
	r := newRoomWithCheckout(t)
	var blocks [][]string
	for _, page := range []string{"README.md", "README.zh-CN.md"} {
		text, err := os.ReadFile("../../" + page)
		if err != nil {
			t.Fatal(err)
		}
		// The demo and the tests come before the steps that set up a site.
		_, steps, _ := strings.Cut(string(text), "\nmake test ")
		found := regexp.MustCompile("(?s)```sh\n(.*?)\n```").FindAllStringSubmatch(steps, 2)
		if len(found) < 2 || (blocks != nil && (found[0][1] != blocks[0][1] || found[1][1] != blocks[1][1])) {
			t.Fatalf("%s has another quick start: %q", page, found)
		}
		blocks = found
	}
	// The machine has no Go, so the make target has built the program.
	quickStart, isBuiltFirst := strings.CutPrefix(blocks[0][1], "make build && ")
	if !isBuiltFirst {
		t.Fatalf("the quick start begins otherwise: %s", quickStart)
	}
	attack := strings.Replace(blocks[1][1], "SERVER", r.webServer(), 1)

	r.expect("a", asDeveloper(strings.ReplaceAll(quickStart, "\n", " && ")),
		"节点已由 systemd 启动…", "https://…/welcome#…")
	r.expect("a", listNodeUsers+"; "+countRootsFiles, "users: fengsui", "foreign: 0")
	r.expect("a", "systemd-analyze verify --man=no fengsui.service; systemd-analyze security fengsui | tail -1",
		"… OK …")
	r.expect("a", "fengsui capture add eth0; "+attack)
	r.await("a", "fengsui alert list", "… 10.20.0.1… SQL injection")

	r.reboot("a")
	r.await("a", "fengsui node status", "eth0 interface running …")
	// Another source address tells the new alert from the old one.
	r.expect("a", "ip address add 10.20.0.77/24 dev eth0; "+attack+" --interface 10.20.0.77")
	r.await("a", "fengsui alert list", "… 10.20.0.77… SQL injection")
	r.expect("a", listNodeUsers, "users: fengsui")

	r.pack("$E2E_BINARY", "0.2.0", "deb")
	r.expect("a", "apt-get install -y /mnt/usb/fengsui_*.deb", "The service fengsui now runs this package's program…")
	r.expect("a", `readlink /proc/$(systemctl show -P MainPID fengsui)/exe; systemctl is-enabled fengsui
		test -f /etc/systemd/system/multi-user.target.wants/fengsui.service`, "/usr/bin/fengsui", "enabled")
	r.expect("a", "apt-get purge -y fengsui; ! pgrep fengsui")
}

func TestServiceTakesOverFromRoot(t *testing.T) {
	r := newRoomWithCheckout(t)
	const program = "/home/li/.local/bin/fengsui"
	const setup = "umask 077; " + program + " setup --lang en"
	expectUndamaged := func() {
		t.Helper()
		r.await("a", program+" node status", "state running…", "eth0 interface running …")
		r.expect("a", program+" node status | grep -i damage && exit 1; true")
	}
	r.expect("a", asDeveloper("make install PREFIX=/home/li/.local"))
	r.expect("a", setup+" --data /root/scratch; "+checkNothingAdded, "No service was installed: …")
	r.expect("a", "kill $(cat /root/scratch/lock); flock /root/scratch/lock true")
	r.expect("a", setup+" --no-service --interface eth0; "+checkNothingAdded+"; "+listNodeUsers,
		"No service was installed, as --no-service asks.", "users: root")

	const dropIns = "/etc/systemd/system/fengsui.service.d"
	r.expect("a", "mkdir "+dropIns+`; printf '[Service]\nExecStartPre=/bin/false\n' >`+dropIns+"/broken.conf")
	r.expect("a", setup+" && exit 1; "+listNodeUsers,
		"fengsui: setup: … the node runs in the background again", "users: root")
	// An attempt to start the unit by hand has changed the owner under root's process.
	r.expect("a", "rm "+dropIns+"/broken.conf; systemctl daemon-reload; systemctl start fengsui && exit 1; true")
	r.expect("a", setup, "That is a copy of "+program+"…", "Stopping process …", "systemd runs the node…")
	r.expect("a", listNodeUsers+"; "+countRootsFiles, "users: fengsui", "foreign: 0")
	expectUndamaged()

	r.expect("a", "systemctl stop fengsui; ! "+program+" node status", "…start it with: systemctl start fengsui")
	for _, file := range []string{"fengsui.yaml", "inventory", "events/store-logs.position"} {
		r.expect("a", "chown root /var/lib/fengsui/"+file+`; systemctl start fengsui && exit 1; systemctl stop fengsui
			journalctl --sync; journalctl -u fengsui -o cat -n 6
			chown -R fengsui /var/lib/fengsui; systemctl reset-failed`,
			"…/"+file+": permission denied: it belongs to root, … chown -R fengsui /var/lib/fengsui")
	}

	// As on CentOS 7, systemd is old and there is no StateDirectory to hand over the files.
	r.expect("a", `printf '#!/bin/sh\n[ "$1" = --version ] && echo systemd 219 || exec /usr/bin/systemctl "$@"\n' |
		install /dev/stdin /usr/local/bin/systemctl
		printf '[Service]\nStateDirectory=\n' >`+dropIns+"/no-state-directory.conf")
	r.expect("a", setup+"; systemctl show -P ProtectSystem fengsui", "systemd runs the node…", "full")
	r.expect("a", "systemctl stop fengsui; chown -R root /var/lib/fengsui; systemctl start fengsui")
	expectUndamaged()
}

func TestServiceOfTheAgentPackage(t *testing.T) {
	r := newRoom(t, needs(t, "E2E_TREE"))
	r.cable()
	r.packAgent("deb")
	r.host(`install "$E2E_BINARY" "$USB/fengsui"`)
	r.expect("a", "install /mnt/usb/fengsui /usr/local/bin; fengsui setup --site 440106")
	r.play("en/hosts.md")
	r.expect("a", "fengsui host isolate web01 --reason test --duration 1h")
	r.await("b", "fengsui-agent status", "isolated until …")

	r.reboot("b")
	r.await("b", "fengsui-agent status", "state connected…", "isolated until …")
	r.expect("a", "systemctl stop fengsui")
	r.await("b", "! fengsui-agent status", "state unreachable…", "error …")
	r.expect("b", "systemctl stop fengsui-agent; ! fengsui-agent status --lang zh", "状态 已停止…")
	r.expect("b", "systemctl start fengsui-agent; apt-get purge -y fengsui-agent", "/var/lib/fengsui-agent holds …")
	r.expect("b", `test -z "$(pgrep fengsui; nft list tables; find /etc /usr -name '*fengsui*')"`)
}
