# The peer at its best: the settings that Cassandra 5.0 recommends for a new cluster
# (trie memtables and sstables, unified compaction, Paxos v2), with the commit log synced
# every 10 s as Cassandra ships it, or in batch mode with PEER_SYNC.
cluster_name: peer
num_tokens: 16
allocate_tokens_for_local_replication_factor: 3
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: GossipingPropertyFileSnitch
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "@SEED@"
storage_compatibility_mode: NONE
commitlog_sync: @SYNC@
commitlog_disk_access_mode: legacy
commitlog_total_space: 1024MiB
disk_failure_policy: stop
memtable:
  configurations:
    skiplist:
      class_name: SkipListMemtable
    trie:
      class_name: TrieMemtable
    default:
      inherits: trie
memtable_allocation_type: offheap_objects
memtable_heap_space: 256MiB
memtable_offheap_space: 256MiB
sstable:
  selected_format: bti
default_compaction:
  class_name: UnifiedCompactionStrategy
  parameters:
    scaling_parameters: T4
uuid_sstable_identifiers_enabled: true
paxos_variant: v2
paxos_state_purging: repaired
internode_compression: dc
dynamic_snitch_badness_threshold: 1.0
materialized_views_enabled: true
sasi_indexes_enabled: true
transient_replication_enabled: true
user_defined_functions_enabled: true
drop_compact_storage_enabled: true
authenticator: @AUTH@
authorizer: @AUTHZ@
