// Package provider reads a tenant's networks, instances, audit trail and security findings from a cloud, in one
// vendor-neutral form. It supports the APIs of Alibaba Cloud, Huawei Cloud and Tencent Cloud.
//
// The package only reads; it stores and evaluates nothing. Responses are untrusted input, and their size is limited.
// They are parsed leniently, because the same field is a number in one version of an API and a string in the next. The
// parameters of audited calls are dropped, because they contain tokens.
//
// No call was tested against a real cloud. Each item below names a call with its API version, then the vendor's
// material that it was compared with (API reference, SDK or examples), and then its peculiarities.
//
//   - Alibaba DescribeVpcs (2016-04-28): Go SDK models and endpoints. Note: government regions use the central host,
//     also for ECS.
//   - DescribeInstances (2014-05-26): the reference's example; SDK models. Note: IPv4 of every interface; no IPv6.
//   - LookupEvents (2020-07-06): the reference; the SDK's request and endpoints. Note: cn-beijing-gov-1 and several
//     finance regions use the central host. Unchecked: whether every region lists logins.
//   - DescribeSuspEvents (2018-12-03): TypeScript SDK models; no example. Note: pending, confirmed, being handled and
//     being blocked count as open.
//   - Huawei vpcs (v1): Go SDK models; no example. Note: this version reports no secondary networks.
//   - cloudservers/detail (v1): the reference; SDK models. Note: offset counts pages; the public cloud prefers marker.
//   - traces (v3): Go SDK models; no example. Note: updateTracker to disabled stops a trail; the trace's name is
//     inferred from the call's.
//   - event/events (v5): Go SDK models; no example. Note: hosts, not containers.
//   - Tencent DescribeVpcs, DescribeInstances (2017-03-12): tencentcloud-cli examples; the SDK's requests. Note:
//     includes secondary networks.
//   - DescribeEvents (2019-03-19): tencentcloud-cli example; SDK models; the reference. Note: ModifyAuditTrack to
//     status 0 stops a trail. If the region is refused, ap-guangzhou is used. Unchecked: whether it lists all regions'
//     calls.
//   - DescribeMalWareList, DescribeBruteAttackList (2018-02-28): the same. Note: brute-force attacks are read by their
//     last attempt. Unchecked: the time format in filters.
//
// A Cloud is safe for concurrent use.
package provider
