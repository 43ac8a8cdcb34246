package netflow

import (
	"cmp"
	"math"
	"time"

	"github.com/netsampler/goflow2/v2/decoders/netflow"
)

// These are the information elements (numbered field types) with which an exporter describes itself. They appear in
// each flow, or in option records, which are records about the exporter and not about a flow.
const (
	elementSamplingInterval = 34
	elementSamplerID        = 48
	elementRandomInterval   = 50
	elementSystemInit       = 160
	elementSelectorID       = 302
	elementPacketInterval   = 305 // number of consecutive packets that are sampled
	elementPacketSpace      = 306 // number of packets that are then skipped
	elementSampleSize       = 309
	elementPopulation       = 310
	elementProbability      = 311

	scopeInterface = 2 // NetFlow v9 numbers scopes separately from elements
	// optionCost is the memory, in bytes, that is charged for one stored option.
	optionCost = 64
)

// samplerKey identifies what a sampling rate applies to. domain is an observation domain, which is a part of the
// exporter, such as a line card. Within it, the key selects one sampler or one ingress interface by its id. If element
// is 0, the rate applies to the whole domain.
type samplerKey struct {
	domain  uint32
	element uint16 // elementSamplerID or elementIngress
	id      uint64
}

// exporterOptions holds the sampling rates and boot times that one exporter has reported.
type exporterOptions struct {
	rates     map[samplerKey]uint64
	bootTimes map[uint32]time.Time // by observation domain
}

// findElement returns the value of the first field in list that is one of the given standard elements.
func findElement(list []netflow.DataField, elements ...uint16) (uint64, bool) {
	for _, f := range list {
		for _, want := range elements {
			// PenProvided marks a vendor-specific element, which has a private enterprise number.
			if b, ok := f.Value.([]byte); f.Type == want && ok && !f.PenProvided && len(b) > 0 {
				return decodeUint(b), true
			}
		}
	}
	return 0, false
}

// statedRate returns the sampling rate that a record states, as packets per sample, or 0 if it states none. Exporters
// state it in one of five ways: as runs of sampled and skipped packets, as a sample size out of a population, as a
// probability, or directly in either of two elements.
func statedRate(list []netflow.DataField) uint64 {
	rate := 0.0
	if interval, _ := findElement(list, elementPacketInterval); interval > 0 {
		if space, ok := findElement(list, elementPacketSpace); ok {
			rate = 1 + float64(space)/float64(interval)
		} else {
			rate = float64(interval) // some exporters give the rate itself here
		}
	} else if size, _ := findElement(list, elementSampleSize); size > 0 {
		population, _ := findElement(list, elementPopulation)
		rate = float64(population) / float64(size)
	} else if bits, _ := findElement(list, elementProbability); bits != 0 {
		if bits <= math.MaxUint32 { // reduced-size encoding as a float32
			rate = 1 / float64(math.Float32frombits(uint32(bits)))
		} else {
			rate = 1 / math.Float64frombits(bits)
		}
	} else if n, _ := findElement(list, elementRandomInterval); n > 0 {
		rate = float64(n)
	} else {
		n, _ := findElement(list, elementSamplingInterval)
		rate = float64(n)
	}
	if rate >= 1 && rate <= math.MaxUint32 {
		return uint64(math.Round(rate))
	}
	return 0
}

// applyOptions stores the boot time and the sampling rate in an option record. version is 9 for NetFlow v9, and 10 for
// IPFIX. Options count towards the exporter's memory limit, and new ones are dropped once it is reached.
func (s *exporterState) applyOptions(version uint16, domain uint32, r netflow.OptionsDataRecord) {
	if s.rates == nil {
		s.rates = map[samplerKey]uint64{}
		s.bootTimes = map[uint32]time.Time{}
	}
	if ms, _ := findElement(r.OptionsValues, elementSystemInit); ms > 0 {
		if _, known := s.bootTimes[domain]; known || s.reserveMemory(optionCost) == nil {
			s.bootTimes[domain] = unixMillis(ms)
		}
	}
	rate := statedRate(r.OptionsValues)
	if rate == 0 {
		return
	}
	interfaceScope := uint16(elementIngress)
	if version == 9 {
		interfaceScope = scopeInterface
	}
	// The rate applies to the whole domain, unless the record's scope fields name one interface.
	scopeKey := samplerKey{domain: domain}
	if interfaceIndex, ok := findElement(r.ScopesValues, interfaceScope); ok && interfaceIndex != 0 {
		scopeKey = samplerKey{domain: domain, element: elementIngress, id: interfaceIndex}
	}
	keys := []samplerKey{scopeKey}
	// If the record names a sampler, store the rate for that too. scopeKey is still needed, because flows often do not
	// name their sampler. IPFIX may name the sampler in a scope field.
	id, hasID := findElement(r.OptionsValues, elementSamplerID, elementSelectorID)
	if !hasID && version != 9 {
		id, hasID = findElement(r.ScopesValues, elementSamplerID, elementSelectorID)
	}
	if hasID {
		keys = append(keys, samplerKey{domain: domain, element: elementSamplerID, id: id})
	}
	for _, key := range keys {
		if _, known := s.rates[key]; known || s.reserveMemory(optionCost) == nil {
			s.rates[key] = rate
		}
	}
}

// samplingRate returns how many packets each sampled packet of a flow represents, or 0 if that is unknown.
func (o *exporterOptions) samplingRate(domain uint32, flow []netflow.DataField) uint64 {
	if rate := statedRate(flow); rate > 0 || len(o.rates) == 0 {
		return rate
	}
	if id, ok := findElement(flow, elementSamplerID, elementSelectorID); ok {
		// Some devices describe their samplers in domain 0 only.
		inDomainZero := samplerKey{domain: 0, element: elementSamplerID, id: id}
		inOwnDomain := samplerKey{domain: domain, element: elementSamplerID, id: id}
		if rate := cmp.Or(o.rates[inOwnDomain], o.rates[inDomainZero]); rate > 0 {
			return rate
		}
	}
	if interfaceIndex, ok := findElement(flow, elementIngress); ok {
		if rate := o.rates[samplerKey{domain: domain, element: elementIngress, id: interfaceIndex}]; rate > 0 {
			return rate
		}
	}
	return o.rates[samplerKey{domain: domain}]
}
