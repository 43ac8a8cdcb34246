package field

import (
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	nfsproto "fengsui/capture/proto/nfs"
	tlsproto "fengsui/capture/proto/tls"
	ws "fengsui/capture/proto/websocket"
)

// TestConditions: what keywords with a syntax of their own take and mean, as Suricata 8 does.
func TestConditions(t *testing.T) {
	nfs := &View{Tx: &nfsproto.Transaction{Version: 3, Operations: []uint32{3}}}
	frame := &View{Tx: &ws.Transaction{State: proto.State{Only: flow.ToServer}, Flags: ws.FlagFin}, Dir: flow.ToServer}
	tls := &View{Tx: &tlsproto.Transaction{Latest: tlsproto.ClientHelloStage}}
	for _, c := range []struct {
		parse func(string) (func(*View) bool, error)
		view  *View
		text  string
		want  bool
	}{
		{parseNFSProcedure, nfs, "1-3", true},
		{parseNFSProcedure, nfs, "3<>6", true},
		{parseNFSProcedure, nfs, "!1-3", false},
		{parseNFSProcedure, nfs, "!4-6", true},
		{parseNFSProcedure, nfs, "lookup", true},
		{parseNFSProcedure, nfs, ">=4", false},
		{parseWebSocketFlags, frame, "fin,!comp", true},
		{parseWebSocketFlags, frame, "comp", false},
		{parseWebSocketFlags, frame, "&0x80", true},
		{parseWebSocketFlags, frame, "&0x80!=0x80", false},
		{parseWebSocketFlags, frame, "0x80", true},
		{parseWebSocketFlags, frame, "!1-3", true},
		{parseSSLState, tls, "client_hello|server_hello", true},
		{parseSSLState, tls, "!client_hello", false},
		{parseSSLState, tls, "!client_hello,!server_hello", true},
		{parseSSLState, tls, "!client_hello|server_hello", false},
	} {
		match, err := c.parse(c.text)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
		} else if match(c.view) != c.want {
			t.Errorf("%s: %v", c.text, !c.want)
		}
	}
	for _, text := range []string{
		"SETTINGS_ENABLE_PUSH=0",
		"SETTINGS_HEADER_TABLE_SIZE 4096",
		"settings_header_table_size>1kb",
		"SETTINGS_MAX_FRAME_SIZE !1-3",
	} {
		if _, err := parseHTTP2Settings(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
