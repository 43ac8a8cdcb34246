package tunnel

import (
	"math"
	"time"

	"fengsui/capture/flow"
)

const (
	// minPause is the silence that separates two bursts. A burst is one exchange, such as a command and its output.
	minPause = time.Second
	// maxAnswerDelay is how long the client may take to begin its answer.
	maxAnswerDelay = 3 * time.Second

	// A flow is driven by its server if the server sends requests and the client answers them, as in a reverse shell.
	// A side leads an exchange by sending its first data. A flow counts as driven once the server has led minLead more
	// exchanges than the client. Chat programs have both kinds of exchange, so the client's lead is remembered up to
	// maxClientLead.
	minLead       = 3
	maxClientLead = 12
	// minSurplus is how many bytes an answer must have beyond its request, so that it is no mere acknowledgement.
	minSurplus = 24
	// One answer must have at least minLargeAnswer bytes, and be largeAnswerFactor times the size of its request.
	minLargeAnswer    = 512
	largeAnswerFactor = 4
	// maxHeartbeat is the size up to which a message may be a heartbeat, and counts for neither side.
	maxHeartbeat = 128

	// A standby is a pause of at least minStandby, as when a client waits to be called by its server. The two sizes
	// are the minimum bytes of the server's request after a standby, and of the client's answer.
	minStandby        = 2 * time.Second
	minStandbyRequest = 8 // excludes the single byte with which a printer asks for more data
	minStandbyAnswer  = 1024

	// A session is a burst in which the client answers minSessionAnswers times, with minSessionUpload bytes in all.
	minSessionAnswers = 8
	minSessionUpload  = 8192
	// maxLoginUpload is how much a client may send to set up its connection and to log in.
	maxLoginUpload = 6144
)

// turnState measures which side speaks first after a pause, and how much each side then sends.
type turnState struct {
	lastData int64     // time of the latest data in Unix nanoseconds
	bytes    [2]uint32 // of the current burst, by direction
	// answers, lastRequest and requestsVary describe the exchanges that the server led.
	answers          sizeRange
	lastRequest      uint16 // the low 16 bits of the size of the server's latest request
	earlierUpload    uint16 // bytes that the client sent before the current burst; stops at its maximum
	requestsVary     bool
	packets          uint8          // of the current burst; stops at its maximum
	lead             int8           // exchanges led by the server, minus those led by the client
	answerCount      uint8          // times that the client followed the server in this burst; stops at its maximum
	starter, speaker flow.Direction // directions of the current burst's first packet and of the latest packet
	isUnprompted     bool           // the server began the current burst, and had also ended the previous one
	isFirstBurst     bool           // the current burst came soon after the flow began
	followsStandby   bool           // a long pause came before the current burst
	hasLargeAnswer   bool
	// mayEndCommand means that the server began the current burst of an SSH connection with more than the single short
	// message that opens a channel or carries a command. The output and exit status of a slow command look like this.
	mayEndCommand bool
}

type sizeRange struct{ smallest, largest uint32 }

func (r *sizeRange) add(size uint32) {
	if r.smallest == 0 || size < r.smallest {
		r.smallest = size
	}
	r.largest = max(r.largest, size)
}

// startWaiting notes the time of the handshake, from which the pause before the first data is measured.
func (t *turnState) startWaiting(at time.Time) {
	if t.packets == 0 {
		t.lastData = at.UnixNano()
	}
}

// add counts new data. It reports whether the data ends a burst that shows the flow to be driven by its server.
func (t *turnState) add(at time.Time, dir flow.Direction, size uint32, isSSH bool) (isDriven bool) {
	now := at.UnixNano()
	pause := time.Duration(now - t.lastData)
	// The client's first data in a burst still belongs to that burst if it arrives within maxAnswerDelay.
	isLateAnswer := dir == flow.ToServer && t.bytes[flow.ToServer] == 0 && pause < maxAnswerDelay
	switch {
	case t.packets == 0:
		t.followsStandby = t.lastData != 0 && pause >= minStandby
		t.isFirstBurst = !t.followsStandby
		t.starter = dir
	case pause >= minPause && !isLateAnswer:
		isDriven = t.endBurst()
		t.isFirstBurst = false
		t.followsStandby = pause >= minStandby
		t.isUnprompted = dir == flow.ToClient && t.speaker == flow.ToClient
		t.starter = dir
		t.packets = 0
		t.answerCount = 0
		t.mayEndCommand = false
	case dir == flow.ToServer && t.speaker == flow.ToClient:
		if t.answerCount == 0 {
			t.mayEndCommand = isSSH && (t.packets > 1 || t.bytes[flow.ToClient] > maxHeartbeat)
		}
		increment(&t.answerCount)
	}
	t.speaker = dir
	t.lastData = now
	t.bytes[dir] += min(size, math.MaxUint32-t.bytes[dir])
	if t.packets < math.MaxUint8 {
		t.packets++
	}
	return isDriven
}

// endBurst evaluates the current burst, and reports whether the flow is driven by its server.
func (t *turnState) endBurst() bool {
	up, down := t.bytes[flow.ToServer], t.bytes[flow.ToClient]
	t.bytes = [2]uint32{}
	t.earlierUpload = uint16(min(uint64(t.earlierUpload)+uint64(up), math.MaxUint16))
	serverBegan := t.starter == flow.ToClient
	// The client has answered if it sent clearly more than the server did. In a push, the server delivers data and the
	// client at most acknowledges it. A push counts for the client, like an ordinary request.
	isAnswered := up > down && up-down >= max(minSurplus, down/2)
	isPush := serverBegan && down > maxHeartbeat && down >= up
	isClientRequest := !serverBegan && down > 0 && max(up, down) > maxHeartbeat
	// Tools such as Ansible run one command after another in one SSH connection. After a command's late result, the
	// client opens a session, names the next command, and only then sends its input.
	const minSessionTurns = 3
	isNextCommand := serverBegan && t.mayEndCommand && t.answerCount >= minSessionTurns
	switch {
	case t.isFirstBurst:
		// Handshakes and logins are led by the client in any case.
	case serverBegan && isAnswered && !isNextCommand:
		t.lead = min(t.lead+1, minLead)
		request := uint16(down & math.MaxUint16)
		t.requestsVary = t.requestsVary || t.lastRequest != 0 && request != t.lastRequest
		t.lastRequest = request
		t.answers.add(up)
		t.hasLargeAnswer = t.hasLargeAnswer || up >= minLargeAnswer && up/largeAnswerFactor >= down
		// Polls, long polls and acknowledged uploads repeat their sizes in at least one direction. To exclude them, the
		// requests must differ in size, and the largest answer must be at least twice the smallest.
		varies := t.requestsVary && t.answers.largest/2 >= t.answers.smallest
		return t.lead == minLead && t.hasLargeAnswer && varies
	case isPush || isClientRequest || isNextCommand:
		t.lead = max(t.lead-1, -maxClientLead)
	}
	return false
}

// isAnswerAfterStandby reports whether the server has sent a request after a standby, and the client is sending a large
// answer although it had sent almost nothing before, not even a login.
func (t *turnState) isAnswerAfterStandby() bool {
	up, down := t.bytes[flow.ToServer], t.bytes[flow.ToClient]
	return t.followsStandby && t.starter == flow.ToClient && t.earlierUpload <= maxHeartbeat &&
		down >= minStandbyRequest && up >= minStandbyAnswer && up/largeAnswerFactor >= down
}

// isFirstCall reports whether the server has begun the current burst unasked after a standby, and the client had sent
// no more than a login before. Such a burst is the server's first request to a waiting client.
func (t *turnState) isFirstCall() bool {
	return t.isUnprompted && t.followsStandby && t.earlierUpload <= maxLoginUpload
}

// isServingSession reports whether the client has begun to serve a session without pauses, such as a remote desktop.
func (t *turnState) isServingSession() bool {
	up, down := t.bytes[flow.ToServer], t.bytes[flow.ToClient]
	return t.answerCount >= minSessionAnswers && t.isFirstCall() && up >= minSessionUpload && up/largeAnswerFactor >= down
}

// The sizes of the messages of a SOCKS 5 handshake for an IPv4 address. A greeting has one more byte for each method.
const (
	socksGreetingSize = 2
	socksChoiceSize   = 2
	socksRequestSize  = 10
	maxSOCKSMethods   = 3
	maxSOCKSName      = 40 // how many bytes longer a request may be if it has a host name instead
	// maxOverhead is how many bytes encryption and framing may add to each message.
	maxOverhead = 96
)

// sizeHistory holds the size of the last packet in each of the last four turns, oldest first. A turn is a series of
// packets in one direction. In a SOCKS handshake, the four turns are the greeting, the choice of a method, the request
// and the reply.
type sizeHistory struct {
	sizes   [4]uint8
	speaker flow.Direction
}

// add reports whether the packet completes four turns with the sizes of a SOCKS handshake, all with the same overhead.
func (h *sizeHistory) add(dir flow.Direction, size int) bool {
	if dir != h.speaker {
		h.speaker = dir
		copy(h.sizes[:], h.sizes[1:])
	}
	h.sizes[3] = uint8(min(size, math.MaxUint8) & math.MaxUint8)
	overhead := h.overhead()
	methods := int(h.sizes[0]) - overhead - socksGreetingSize
	// The reply has the size of a request for an IPv4 address, so any surplus of the request is due to a host name.
	surplus := int(h.sizes[2]) - int(h.sizes[3])
	return overhead >= 0 && overhead <= maxOverhead && methods >= 1 && methods <= maxSOCKSMethods &&
		int(h.sizes[3]) == overhead+socksRequestSize && surplus >= 0 && surplus <= maxSOCKSName
}

// hasHostName reports whether the request was longer than one for an IPv4 address.
func (h *sizeHistory) hasHostName() bool { return h.sizes[2] > h.sizes[3] }

// overhead returns the bytes added to each message. It derives them from the choice of a method, whose size is fixed.
func (h *sizeHistory) overhead() int { return int(h.sizes[1]) - socksChoiceSize }
