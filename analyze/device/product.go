package device

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"fengsui/capture/event"
)

// Kinds of devices, the values of alert.LabelDeviceKind.
const (
	KindFirewall  = "firewall"
	KindIPS       = "ips"
	KindWAF       = "waf"
	KindAntivirus = "antivirus"
	KindPlatform  = "platform"
)

var kinds = []string{KindFirewall, KindIPS, KindWAF, KindAntivirus, KindPlatform}

// product is a make of security device. id is the prefix of the rule names in its alerts, name is its display name, and
// kind is one of the Kind constants.
type product struct{ id, name, kind string }

const suricata = "suricata"

// products describes the products whose log formats have a built-in parser (a mapping pack). The key is the event's
// dataset, which is Event.Kind.
var products = map[string]product{
	"360-skylar":         {name: "天擎", kind: KindAntivirus},
	"antiy-avl":          {name: "安天 AVL", kind: KindAntivirus},
	"aviatrix":           {name: "Aviatrix", kind: KindFirewall},
	"barracuda-waf":      {name: "Barracuda WAF", kind: KindWAF},
	"chaitin-safeline":   {name: "长亭雷池", kind: KindWAF},
	"checkpoint":         {name: "Check Point", kind: KindFirewall},
	"cisco-asa":          {name: "Cisco ASA", kind: KindFirewall},
	"cisco-meraki":       {name: "Cisco Meraki", kind: KindFirewall},
	"dbapp-apt":          {name: "安恒明御 APT", kind: KindIPS},
	"dbapp-waf":          {name: "安恒明御 WAF", kind: KindWAF},
	"dptech-ad":          {name: "迪普抗 DDoS", kind: KindIPS},
	"dptech-dsp":         {name: "迪普数据库审计", kind: KindPlatform},
	"dptech-fw":          {name: "迪普防火墙", kind: KindFirewall},
	"f5":                 {name: "F5 BIG-IP", kind: KindWAF},
	"fortinet":           {name: "FortiGate", kind: KindFirewall},
	"h3c":                {name: "H3C", kind: KindFirewall},
	"hillstone":          {name: "山石网科", kind: KindFirewall},
	"huawei-usg":         {name: "华为 USG", kind: KindFirewall},
	"huawei-vrp":         {name: "华为 VRP", kind: KindFirewall},
	"juniper":            {name: "Juniper", kind: KindFirewall},
	"legendsec-themis":   {name: "网神防火墙", kind: KindFirewall},
	"netscaler":          {name: "NetScaler", kind: KindWAF},
	"nsfocus-ads":        {name: "绿盟 ADS", kind: KindIPS},
	"nsfocus-das":        {name: "绿盟数据库审计", kind: KindPlatform},
	"nsfocus-ips":        {name: "绿盟 IPS", kind: KindIPS},
	"nsfocus-waf":        {name: "绿盟 WAF", kind: KindWAF},
	"oem-gateway":        {name: "安全网关", kind: KindFirewall},
	"palo-alto":          {name: "Palo Alto", kind: KindFirewall},
	"qianxin-nds":        {name: "奇安信 NDS", kind: KindIPS},
	"qianxin-ngfw":       {name: "奇安信防火墙", kind: KindFirewall},
	"qianxin-skyeye":     {name: "奇安信天眼", kind: KindPlatform},
	"qianxin-vmsec":      {name: "奇安信服务器安全", kind: KindAntivirus},
	"sangfor-ac":         {name: "深信服 AC", kind: KindFirewall},
	"sangfor-af":         {name: "深信服 AF", kind: KindFirewall},
	"sangfor-das":        {name: "深信服数据库审计", kind: KindPlatform},
	"sangfor-edr":        {name: "深信服 EDR", kind: KindAntivirus},
	"sangfor-osm":        {name: "堡垒机", kind: KindPlatform},
	"sangfor-sip":        {name: "深信服 SIP", kind: KindPlatform},
	"sophos":             {name: "Sophos", kind: KindFirewall},
	"topsec-idp":         {name: "天融信 IDP", kind: KindIPS},
	"topsec-ngtos":       {name: "天融信防火墙", kind: KindFirewall},
	"topsec-tos":         {name: "天融信 TOS", kind: KindFirewall},
	"venustech-tianqing": {name: "启明星辰天清", kind: KindIPS},
	"venustech-tiantian": {name: "启明星辰天阗", kind: KindIPS},
	suricata:             {name: "Suricata", kind: KindIPS},
}

// partBytesMax limits each part of a device's name, such as the product or the host name.
const partBytesMax = 64

// productOf returns the product that reported an event. A product that is not in products is described by the event's
// observer fields, in which the reporting device identifies itself.
func productOf(e *event.Event) product {
	if p, ok := products[e.Kind]; ok {
		p.id = e.Kind
		return p
	}
	vendor, name := e.Text(event.ObserverVendor), e.Text(event.ObserverProduct)
	if !strings.HasPrefix(name, vendor) {
		name = vendor + " " + name
	}
	name = cmp.Or(cleanText(name, partBytesMax), cleanText(e.Kind, partBytesMax))
	return product{id: strings.ToLower(strings.ReplaceAll(name, " ", "-")), name: name, kind: guessKind(e, name)}
}

// guessKind returns the kind of an unlisted product. It uses the type that the event declares, or else infers the kind
// from the event's content and the product's name.
func guessKind(e *event.Event, productName string) string {
	declared := e.Text(event.ObserverType)
	hasFile := e.Find(event.FilePath) != nil || e.Find(event.FileName) != nil
	hasConnection := e.Find(event.SourceIP) != nil && e.Find(event.DestinationIP) != nil
	// words is the name in lower case, with a space around each word. hasKeyword takes alternatives separated by "|",
	// so an alternative with spaces around it matches only a whole word.
	words := splitWords(productName)
	switch {
	case slices.Contains(kinds, declared):
		return declared
	case isMalware(e) && hasFile && !hasConnection:
		return KindAntivirus
	case hasKeyword(words, " waf | asm |web application firewall"):
		return KindWAF
	case hasKeyword(words, " ips | ids | zeek "):
		return KindIPS
	case hasKeyword(words, "firewall|防火墙"):
		return KindFirewall
	}
	return KindPlatform
}

// deviceName returns the product and the place from which it reports, as in "华为 USG (FW-1, 10.0.0.1)". Neither the
// host name nor the sender alone tells devices apart: many keep their default host name, and many send their logs
// through the same relay.
func deviceName(e *event.Event, p product) string {
	if own := e.Text(event.ObserverIP); own != "" {
		return p.name + " (" + cleanText(own, partBytesMax) + ")"
	}
	var places []string
	host := cleanText(cmp.Or(e.Text(event.ObserverName), e.Text(event.ObserverHostname)), partBytesMax)
	if host != "" && !strings.HasPrefix(host, "localhost") {
		places = append(places, host)
	}
	if sender, err := netip.ParseAddr(e.Text(event.Sender)); err == nil && sender.String() != host {
		places = append(places, sender.WithZone("").String())
	}
	// Logs that are read from a file or a message queue have no sender address, so use the name of the log input.
	place := cmp.Or(strings.Join(places, ", "), e.Text(event.Collector))
	if place == "" {
		return p.name
	}
	return p.name + " (" + place + ")"
}

// cleanText returns text on one line, without control characters, and cut to maxBytes.
func cleanText(text string, maxBytes int) string {
	text = strings.ToValidUTF8(text[:min(len(text), maxBytes)], "")
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) }
	return strings.Join(strings.FieldsFunc(text, isSeparator), " ")
}
