// Package tier keeps records of partitions in an object store (tiered storage, KIP-405).
// docs/operate/tiered_storage.md is the guide, tla/TieredStorage.tla the model.
//
// The metadata have one meta.RemoteLog for each partition. It names the root of a tree of immutable objects, in which
// each object has the checksums of those below it:
//
//	RemoteLog --> root page --> page --> page --> segment: blocks of batches | index | producers
//	                       '--> page --> segment
//	                       '--> segment
//
// A remote segment has at most 16 MiB of one local segment, so that it needs one request and little memory. It has
// only records of decided transactions, and lists the aborted ones.
//
// A few new records would cost a segment and a page at each upload. Instead they become the *tail*: a last segment that
// the RemoteLog names itself, and that lies in a *pack*, one object with the tails of many partitions (pack.go). The
// next upload replaces the tail by a longer one, or by a segment that also replaces small ones before it
// (writer_tail.go). No page lists a tail, so the metadata alone say which packs are in use.
//
// The leader changes the log in four steps. Nothing is deleted in either tier before the last one:
//
//	Writer puts new objects, and reads them back
//	  -> the controller commits the new RemoteLog, if it is based on the current one
//	    -> package bucket uploads metadata that contain it: it is *saved*, a restore would use it or a later one
//	      -> replicas delete what it has; package bucket deletes the objects that it lacks, after a delay
//
// The name of an object has the metadata version that its writer had replayed. If a RemoteLog with a higher version
// lacks the object, all later ones do. So a deposed leader or a late request can delete nothing that is needed. The
// header of a pack has that version for each tail, and the pack is deleted when this rule allows it for all of them.
//
// Client (client.go) sends the requests of one machine and has its cache. Log (log.go) finds segments and blocks,
// and serves reads and lookups. Download copies a backup back into a local log. Package replicas decides when each of
// them runs. Scanner (scan.go) reads the store as a whole, for package bucket and for commands. Lag (lag.go)
// measures what the store lacks.
package tier
