package processors

import (
	"os"
	"path/filepath"
	"testing"

	"fengsui/internal/guest"
)

const (
	guestAddress    = "10.30.0.2"
	attackerAddress = "192.0.2.9" // a parent's list does not block private addresses
)

func TestARM64PackageInAGuest(t *testing.T) {
	runIsolated(t, func() {
		parent := startParent(t)
		child := bootGuest(t, parent)
		// The guest's systemd was unpacked, so dpkg does not know of it.
		child.run("dpkg --install --force-unsafe-io --ignore-depends=systemd fengsui_*.deb; cp /usr/share/fengsui/sample/* .")
		child.await("fengsui version", "linux/arm64")
		compareDetect(t, child, parent)

		child.enrolBelow(parent, "--listen "+guestAddress+":7400 --enforce nftables")
		child.run("systemctl start fengsui")
		checkSelfTest(child, parent)
		checkCaptureAndStore(child, parent)
		checkSandbox(child)
		checkBlocking(child, parent)
		child.await("systemctl show fengsui --property NRestarts", `NRestarts=0`)
		child.run("systemctl stop fengsui")
		child.await("systemctl show fengsui --property Result", `Result=success`)
	})
}

// bootGuest boots a machine with a web server. Its only cable leads to the parent's machine, which also has the
// attacker's address.
func bootGuest(t *testing.T, parent machine) machine {
	parent.run(`ip tuntap add cable mode tap
		ip link set cable up
		ip address add ` + parentAddress + `/24 dev cable
		ip address add ` + attackerAddress + ` dev cable`)
	shell := guest.BootARM64(t, "cable", filepath.Join(os.Getenv("E2E_CROSS"), "fengsui_1.0.0_arm64.deb"))
	m := machine{t: t, execute: shell.Run}
	t.Log(m.run(`uname -srm
		busybox ip link set eth0 up
		busybox ip address add ` + guestAddress + `/24 dev eth0
		busybox ip route add ` + attackerAddress + ` dev eth0
		mkdir www
		busybox httpd -h www`))
	// ARM servers often have pages larger than 4 KiB. These are the largest for which Debian has a kernel.
	m.await("getconf PAGESIZE", `^16384\n`)
	return m
}

// formatRequest returns a command that asks the guest's web server, and prints the status, or 000 without an answer.
func formatRequest(from, path string) string {
	return "curl --noproxy '*' -s -m 10 -o /dev/null -w '%{http_code}' --interface " + from + " 'http://" + guestAddress + path + "'"
}

// checkCaptureAndStore follows an attack from the guest's interface to an alert at the parent, and to an event in the
// guest's store.
func checkCaptureAndStore(child, parent machine) {
	child.run("fengsui capture add eth0 workers=2")
	attack := formatRequest(attackerAddress, "/?id=1%27%20union%20select%201,2,3--")
	const filter = " source.ip:=" + attackerAddress
	parent.await(attack+"; fengsui alert list --site "+childSite+filter, `SQL injection`)
	child.await("fengsui query --in events --count"+filter, `(?m)^[1-9]\d*$`)
}

// checkSandbox has the node analyse a file. The analyser gives no verdict unless the kernel has accepted its seccomp
// filter, and the filter allows the calls that it needs.
func checkSandbox(child machine) {
	child.run(`echo '<?php eval($_POST["c"]); ?>' >shell.php`)
	child.await("fengsui file analyse --submit shell.php", `(?m)^malicious`)
}

func checkBlocking(child, parent machine) {
	parent.await(formatRequest(attackerAddress, "/"), "404")
	parent.run("echo " + attackerAddress + " | fengsui policy issue blocklist attackers - --yes --site " + childSite)
	child.await("nft list table inet fengsui", attackerAddress)
	parent.await(formatRequest(attackerAddress, "/"), "000")
	parent.await(formatRequest(parentAddress, "/"), "404")
	parent.run("fengsui policy withdraw blocklist attackers --yes")
	parent.await(formatRequest(attackerAddress, "/"), "404")
}
