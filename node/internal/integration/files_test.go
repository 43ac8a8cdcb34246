package integration

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/feature/filescan"
	"fengsui/node/feature/filescan/filescanmod"
)

func TestFilesOfTrafficAndMailAreJudged(t *testing.T) {
	t.Parallel()
	c := packettest.NewCapture()
	talk := func(client, server string, turns ...string) {
		v := c.TCP(netip.MustParseAddrPort(client), netip.MustParseAddrPort(server)).Handshake()
		for i, text := range turns {
			if text != "" {
				v.Send([]packet.Direction{packet.ToServer, packet.ToClient}[i%2], []byte(text))
			}
		}
		v.Close()
	}
	for i, body := range []string{"<html>a page</html>", "#!/bin/sh\necho hello\n"} {
		talk(fmt.Sprint("10.0.0.5:4000", i), "192.0.2.1:80", "GET /a HTTP/1.1\r\nHost: a\r\n\r\n",
			fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
	}
	mail := "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Disposition: attachment; filename=x.php\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
		base64.StdEncoding.EncodeToString([]byte(`<?php eval($_POST[1]);`)) + "\r\n--b--\r\n"
	talk("192.0.2.1:40000", "10.0.0.6:25", "", "220 a ESMTP\r\n", "EHLO b\r\n", "250 a\r\n", "MAIL FROM:<a@b>\r\n",
		"250 ok\r\n", "RCPT TO:<c@d>\r\n", "250 ok\r\n",
		"DATA\r\n", "354 go\r\n", mail+".\r\n", "250 ok\r\n")
	talk("10.0.0.7:40000", "10.0.0.6:110", "", "+OK POP3\r\n", "USER c\r\n", "+OK\r\n",
		"RETR 1\r\n", "+OK\r\n"+mail+".\r\n")
	talk("10.0.0.8:40000", "10.0.0.6:143", "", "* OK IMAP4rev1\r\n",
		"a FETCH 1 BODY[]\r\n", fmt.Sprintf("* 1 FETCH (BODY[] {%d}\r\n%s)\r\na OK\r\n", len(mail), mail))
	path := filepath.Join(t.TempDir(), "files.pcap")
	if err := os.WriteFile(path, c.Pcap(binary.LittleEndian, false), 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	n := w.add("440106", "n1", "")
	n.cfg.Files.Store, n.cfg.Files.Judge = filepath.Join(n.cfg.Data, "files"), true
	n.start()
	sure(n.StartReplay(t.Context(), api.ReplayRequest{Path: path, Wait: true}))
	w.until("the script is clean, and the attachment an alert by each of three protocols", func() error {
		page, alerts := sure(filescanmod.ListSamples.Call(t.Context(), n.Client,
			filescan.Filter{Verdict: "malicious"})), sure(n.Alerts(t.Context(), api.AlertFilter{})).Alerts
		if page.Verdicts["clean"] != 1 || page.Total != 1 || page.Files[0].Last.Origin != filescan.FromMail ||
			len(alerts) != 3 || alerts[0].Indicator != page.Files[0].SHA256 || alerts[0].DestIP != "10.0.0.6" {
			return fmt.Errorf("%+v, %+v", page, alerts)
		}
		return nil
	})
}
