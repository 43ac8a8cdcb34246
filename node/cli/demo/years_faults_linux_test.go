package demo

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"fengsui/node/api"
	"fengsui/node/site/tree/treemod"
)

// emptyDiskBytes is the size of the small county's disk. A tmpfs takes memory only for what it holds.
const emptyDiskBytes = 16 << 30

func (y *yearsTest) mountDisk(s *yearsSite, flags uintptr, size uint64) {
	y.must(syscall.Mount("fengsui-test", s.Data, "tmpfs", flags, fmt.Sprintf("size=%d,mode=0700", size)))
}

// startOnFullDisk starts a county on a disk without a free byte. It must detect and keep its blocks, and its alerts must count
// once there is space.
func (y *yearsTest) startOnFullDisk(s *yearsSite) {
	y.checkBlocks(s)
	y.stop(s, false /* crash */)
	var disk syscall.Statfs_t
	y.must(syscall.Statfs(s.Data, &disk))
	y.mountDisk(s, syscall.MS_REMOUNT, (disk.Blocks-disk.Bfree)*uint64(disk.Bsize)+1<<20)
	ballast := filepath.Join(s.Data, "ballast")
	y.must(fill(ballast, 0))

	var scanned int
	if y.assert("a node starts on a full disk", s, y.launch(s)) {
		y.awaitHealthDetail(s, "disk")
		y.checkBlocks(s)
		// A sender over TCP waits for space. A datagram cannot wait, so it raises its alert, and its line is lost.
		y.sendScans(s)
		y.sendLogs(s, "udp", s.generateScan(y.chooseNewScanner(s)))
		scanned = s.scannersPerDay + 1
		y.await("a node detects on a full disk", s, func() error {
			status, err := s.Client().Status(y.ctx)
			if err == nil && status.Pipeline.Alerts == 0 {
				return fmt.Errorf("got %+v, want an alert", status.Pipeline)
			}
			return err
		})
	}

	y.must(os.Remove(ballast))
	y.mountDisk(s, syscall.MS_REMOUNT, emptyDiskBytes)
	if s.isDown {
		y.must(y.start(s))
	}
	y.awaitLink(s)
	y.awaitScans(s, scanned)
	y.awaitHealthDetail(s, "limits")
	y.checkLosses(s)
	y.stepTo(today().Add(oneDay))
	y.work()
}

// loseCityForWeek kills the city. Nobody has prepared for that, yet the province's orders must reach the counties, and
// their incidents the province.
func (y *yearsTest) loseCityForWeek() {
	y.work()
	y.stop(y.city, true /* crash */)
	y.stepTo(today().Add(oneDay))
	y.await("the province lists the dead city", y.province, func() error {
		actions, err := treemod.ListActions.Call(y.ctx, y.province.Client(), treemod.ActionsInput{})
		isCity := func(site api.AffectedSite) bool { return site.Site == city }
		isListed := slices.ContainsFunc(actions, func(a api.SiteAction) bool { return a.ID == "offline" && slices.ContainsFunc(a.Sites, isCity) })
		if err == nil && !isListed {
			return fmt.Errorf("got %+v, want %s offline", actions, city)
		}
		return err
	})
	y.giveOrder(y.province, y.province, 30*oneDay)
	y.forEachCounty(y.handleIncident)
	y.work()

	y.stepTo(today().Add(6 * oneDay))
	y.work()
	y.must(y.start(y.city))
	y.forEachSite(y.awaitLink)
	y.awaitDelivery()
}

// loseDiskAndRestore restores a county from a backup that lacks its last working day. That day's orders, incident and
// decisions must come back from the city. Its alerts stay at the sites above.
func (y *yearsTest) loseDiskAndRestore(s *yearsSite) {
	backup, keyFile := s.Data+"-usb", s.Data+".key"
	y.await("a backup is made", s, func() error { return errorOnly(s.Client().Backup(y.ctx, api.BackupRequest{To: backup})) })
	backedUp := len(s.alerts)
	y.handleIncident(s)
	y.work()
	y.forEachSite(y.checkHosts)
	for i := backedUp; i < len(s.alerts); i++ {
		s.alerts[i].lostAt = s
	}

	y.stop(s, true /* crash */)
	y.must(syscall.Unmount(s.Data, syscall.MNT_DETACH))
	y.mountDisk(s, 0, emptyDiskBytes)
	y.stepTo(today().Add(2 * oneDay))
	y.must(os.WriteFile(keyFile, []byte(s.recoveryKey), 0o600))
	s.Name = "n2"
	y.mustRun(s, "node", "restore", "--from", backup, "--key", keyFile, "--node", s.Name, "--listen", s.Addr, "--yes")
	y.must(y.launch(s))
	y.mustRun(s, "clock", "confirm", "--yes")
	y.awaitLink(s)
	y.awaitHealthDetail(s, "restore")
	y.work()

	// A forked stream would make every site above read its whole archive at each connection.
	balance, err := y.city.Client().Balance(y.ctx)
	if i := slices.IndexFunc(balance.Streams, func(b api.Balance) bool { return b.Branches > 1 }); i >= 0 {
		err = fmt.Errorf("got %+v, want one branch", balance.Streams[i])
	}
	y.assert("a restore forks no stream", y.city, err)
}
