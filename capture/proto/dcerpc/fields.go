package dcerpc

import "fengsui/capture/event"

// Fields holds the event field names for a call. Calls in named pipes use different names from calls over TCP, so that
// rules and searches can distinguish them.
type Fields struct {
	Request, Response                event.Name // PDU types
	CallID, Opnum                    event.Name
	RequestFragments, RequestBytes   event.Name
	ResponseFragments, ResponseBytes event.Name
	Object                           event.Name
	Interfaces, Versions, Results    event.Name // parallel lists
	Endpoint, Status                 event.Name
	AuthType, AuthLevel              event.Name
	Activity                         event.Name
}

// directFields returns the field names for a call outside SMB.
func directFields() *Fields {
	return &Fields{
		Request:           event.DCERPCRequest,
		Response:          event.DCERPCResponse,
		CallID:            event.DCERPCCallID,
		Opnum:             event.DCERPCOpnum,
		RequestFragments:  event.DCERPCReqFragCnt,
		RequestBytes:      event.DCERPCReqStubDataSize,
		ResponseFragments: event.DCERPCResFragCnt,
		ResponseBytes:     event.DCERPCResStubDataSize,
		Object:            event.DCERPCObject,
		Interfaces:        event.DCERPCInterfacesUUID,
		Versions:          event.DCERPCInterfacesVersion,
		Results:           event.DCERPCInterfacesACKResult,
		Endpoint:          event.DCERPCEndpoint,
		Status:            event.DCERPCStatus,
		AuthType:          event.DCERPCAuthType,
		AuthLevel:         event.DCERPCAuthLevel,
		Activity:          event.DCERPCActivityuuid,
	}
}
