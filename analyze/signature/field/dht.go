package field

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto/dht"
)

// bitTorrentDHT defines what rules can match in BitTorrent DHT. The protocol has no keywords of its own, so rules can
// match only its parser's anomalies, with app-layer-event.
func bitTorrentDHT() Protocol {
	return Protocol{App: flow.AppBitTorrentDHT, Events: dht.Anomalies}
}
