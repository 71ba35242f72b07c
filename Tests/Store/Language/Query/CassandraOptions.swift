// What Cassandra 5.0.6 made of these options of a table, asked on 2026-12-17: what its schema shows of the first one,
// or its refusal; the kind alone where Marquee's words are others on purpose.

enum CassandraOptions {
  static let answers = #"""
    compaction = {'class':'SizeTieredCompactionStrategy'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'UnifiedCompactionStrategy'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy'}
    compaction = {'class':'DateTieredCompactionStrategy'}
      configuration: Unable to find compaction strategy class \#
    'org.apache.cassandra.db.compaction.DateTieredCompactionStrategy'
    compaction = {'class':'org.apache.cassandra.db.compaction.LeveledCompactionStrategy'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'Nope'}
      configuration: Unable to find compaction strategy class 'org.apache.cassandra.db.compaction.Nope'
    compaction = {'class':'org.apache.cassandra.db.compaction.Nope'}
      configuration: Unable to find compaction strategy class 'org.apache.cassandra.db.compaction.Nope'
    compaction = {}
      configuration: Missing sub-option 'class' for the 'compaction' option
    compaction = {'class':''}
      configuration: Unable to find compaction strategy class 'org.apache.cassandra.db.compaction.'
    compaction = {'min_threshold':'4'}
      configuration: Missing sub-option 'class' for the 'compaction' option
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'2'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '2'}
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'1'}
      configuration: Min compaction threshold cannot be less than 2 (got 1)
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'40'}
      configuration: Min compaction threshold (got 40) cannot be greater than max compaction threshold (got 32)
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'x'}
      configuration: Invalid value x for 'min_threshold' compaction sub-option - must be an integer
    compaction = {'class':'SizeTieredCompactionStrategy','max_threshold':'x'}
      configuration: Invalid value x for 'max_threshold' compaction sub-option - must be an integer
    compaction = {'class':'SizeTieredCompactionStrategy','max_threshold':'3'}
      configuration: Min compaction threshold (got 4) cannot be greater than max compaction threshold (got 3)
    compaction = {'class':'SizeTieredCompactionStrategy','max_threshold':'0'}
      configuration: Disabling compaction by setting compaction thresholds to 0 has been removed, set the \#
    compaction option 'enabled' to false instead.
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'0','max_threshold':'0'}
      configuration: Disabling compaction by setting compaction thresholds to 0 has been removed, set the \#
    compaction option 'enabled' to false instead.
    compaction = {'class':'SizeTieredCompactionStrategy','nope':'1'}
      configuration: Properties specified [nope] are not understood by SizeTieredCompactionStrategy
    compaction = {'class':'SizeTieredCompactionStrategy','min_sstable_size':'50'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_sstable_size': '50', 'min_threshold': '4'}
    compaction = {'class':'SizeTieredCompactionStrategy','min_sstable_size':'-1'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','min_sstable_size':'x'}
      configuration: x is not a parsable int (base10) for min_sstable_size
    compaction = {'class':'SizeTieredCompactionStrategy','bucket_low':'0.4'}
      {'bucket_low': '0.4', 'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'SizeTieredCompactionStrategy','bucket_low':'2'}
      configuration: bucket_high value (1.5) is less than or equal to the bucket_low value (2.0)
    compaction = {'class':'SizeTieredCompactionStrategy','bucket_high':'0.1'}
      configuration: bucket_high value (0.1) is less than or equal to the bucket_low value (0.5)
    compaction = {'class':'SizeTieredCompactionStrategy','bucket_high':'x'}
      configuration: x is not a parsable float for bucket_high
    compaction = {'class':'SizeTieredCompactionStrategy','bucket_low':'0.5','bucket_high':'0.5'}
      configuration: bucket_high value (0.5) is less than or equal to the bucket_low value (0.5)
    compaction = {'class':'SizeTieredCompactionStrategy','enabled':'false'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'enabled': 'false', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'SizeTieredCompactionStrategy','enabled':'maybe'}
      configuration: enabled should either be 'true' or 'false', not maybe
    compaction = {'class':'SizeTieredCompactionStrategy','enabled':'TRUE'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'enabled': 'TRUE', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_threshold':'0.3'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'tombstone_threshold': '0.3'}
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_threshold':'-1'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_threshold':'x'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_threshold':'0'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'tombstone_threshold': '0'}
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_threshold':'7'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'tombstone_threshold': '7'}
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_compaction_interval':'1000'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'tombstone_compaction_interval': '1000'}
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_compaction_interval':'-1'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','tombstone_compaction_interval':'x'}
      configuration: x is not a parsable int (base10) for tombstone_compaction_interval
    compaction = {'class':'SizeTieredCompactionStrategy','unchecked_tombstone_compaction':'true'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'unchecked_tombstone_compaction': 'true'}
    compaction = {'class':'SizeTieredCompactionStrategy','unchecked_tombstone_compaction':'x'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','log_all':'true'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'log_all': 'true', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'SizeTieredCompactionStrategy','log_all':'x'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','only_purge_repaired_tombstones':'true'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'only_purge_repaired_tombstones': 'true'}
    compaction = {'class':'SizeTieredCompactionStrategy','only_purge_repaired_tombstones':'x'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'only_purge_repaired_tombstones': 'x'}
    compaction = {'class':'SizeTieredCompactionStrategy','provide_overlapping_tombstones':'row'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'provide_overlapping_tombstones': 'row'}
    compaction = {'class':'SizeTieredCompactionStrategy','provide_overlapping_tombstones':'x'}
      configuration
    compaction = {'class':'SizeTieredCompactionStrategy','provide_overlapping_tombstones':'CELL'}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'provide_overlapping_tombstones': 'CELL'}
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':'4.0'}
      configuration: Invalid value 4.0 for 'min_threshold' compaction sub-option - must be an integer
    compaction = {'class':'SizeTieredCompactionStrategy','min_threshold':4}
      {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy','sstable_size_in_mb':'160'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'sstable_size_in_mb': '160'}
    compaction = {'class':'LeveledCompactionStrategy','sstable_size_in_mb':'0'}
      configuration
    compaction = {'class':'LeveledCompactionStrategy','sstable_size_in_mb':'x'}
      configuration: x is not a parsable int (base10) for sstable_size_in_mb
    compaction = {'class':'LeveledCompactionStrategy','fanout_size':'10'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'fanout_size': '10', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy','fanout_size':'0'}
      configuration
    compaction = {'class':'LeveledCompactionStrategy','fanout_size':'x'}
      configuration
    compaction = {'class':'LeveledCompactionStrategy','single_sstable_uplevel':'true'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'single_sstable_uplevel': 'true'}
    compaction = {'class':'LeveledCompactionStrategy','single_sstable_uplevel':'x'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'single_sstable_uplevel': 'x'}
    compaction = {'class':'LeveledCompactionStrategy','min_threshold':'4'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy','max_threshold':'4'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '4', \#
    'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy','bucket_low':'0.5'}
      {'bucket_low': '0.5', 'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'LeveledCompactionStrategy','sstable_size_in_mb':'5000000000'}
      configuration
    compaction = {'class':'LeveledCompactionStrategy','sstable_size_in_mb':'100000','fanout_size':'1000000'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'fanout_size': '1000000', \#
    'max_threshold': '32', 'min_threshold': '4', 'sstable_size_in_mb': '100000'}
    compaction = {'class':'LeveledCompactionStrategy','min_sstable_size':'1'}
      {'class': 'org.apache.cassandra.db.compaction.LeveledCompactionStrategy', 'max_threshold': '32', \#
    'min_sstable_size': '1', 'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_unit':'DAYS','compaction_window_size':'1'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'compaction_window_size': '1', \#
    'compaction_window_unit': 'DAYS', 'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_unit':'days'}
      configuration: days is not valid for compaction_window_unit
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_unit':'SECONDS'}
      configuration: SECONDS is not valid for compaction_window_unit
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_unit':'MINUTES'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'compaction_window_unit': \#
    'MINUTES', 'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_size':'0'}
      configuration
    compaction = {'class':'TimeWindowCompactionStrategy','compaction_window_size':'x'}
      configuration: x is not a parsable int (base10) for compaction_window_size
    compaction = {'class':'TimeWindowCompactionStrategy','timestamp_resolution':'MILLISECONDS'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4', 'timestamp_resolution': 'MILLISECONDS'}
    compaction = {'class':'TimeWindowCompactionStrategy','timestamp_resolution':'x'}
      configuration: x is not valid for timestamp_resolution
    compaction = {'class':'TimeWindowCompactionStrategy','expired_sstable_check_frequency_seconds':'10'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', \#
    'expired_sstable_check_frequency_seconds': '10', 'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','expired_sstable_check_frequency_seconds':'-1'}
      configuration
    compaction = {'class':'TimeWindowCompactionStrategy','expired_sstable_check_frequency_seconds':'x'}
      configuration: x is not a parsable int (base10) for expired_sstable_check_frequency_seconds
    compaction = {'class':'TimeWindowCompactionStrategy','unsafe_aggressive_sstable_expiration':'true'}
      configuration
    compaction = {'class':'TimeWindowCompactionStrategy','unsafe_aggressive_sstable_expiration':'x'}
      configuration
    compaction = {'class':'TimeWindowCompactionStrategy','min_threshold':'4','max_threshold':'32'}
      {'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', 'max_threshold': '32', \#
    'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','bucket_low':'0.5'}
      {'bucket_low': '0.5', 'class': 'org.apache.cassandra.db.compaction.TimeWindowCompactionStrategy', \#
    'max_threshold': '32', 'min_threshold': '4'}
    compaction = {'class':'TimeWindowCompactionStrategy','nope':'0.5'}
      configuration: Properties specified [nope] are not understood by TimeWindowCompactionStrategy
    compaction = {'class':'TimeWindowCompactionStrategy','min_threshold':'1'}
      configuration: Min compaction threshold cannot be less than 2 (got 1)
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'T4, L10'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'scaling_parameters': 'T4, L10'}
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'N'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'scaling_parameters': 'N'}
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'4'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'scaling_parameters': '4'}
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'-4'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'scaling_parameters': '-4'}
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'X4'}
      configuration: Scaling parameter X4 must match N|L[0-9]+|T[0-9]+|[+-]?[0-9]+
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'T1'}
      configuration: Fan factor cannot be lower than 2 in T1
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':''}
      configuration: Scaling parameter  must match N|L[0-9]+|T[0-9]+|[+-]?[0-9]+
    compaction = {'class':'UnifiedCompactionStrategy','scaling_parameters':'t4'}
      configuration: Scaling parameter t4 must match N|L[0-9]+|T[0-9]+|[+-]?[0-9]+
    compaction = {'class':'UnifiedCompactionStrategy','target_sstable_size':'1GiB'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'target_sstable_size': '1GiB'}
    compaction = {'class':'UnifiedCompactionStrategy','target_sstable_size':'1KiB'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','target_sstable_size':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','target_sstable_size':'100'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','target_sstable_size':'100 MB'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'target_sstable_size': '100 MB'}
    compaction = {'class':'UnifiedCompactionStrategy','base_shard_count':'4'}
      {'base_shard_count': '4', 'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy'}
    compaction = {'class':'UnifiedCompactionStrategy','base_shard_count':'0'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','base_shard_count':'x'}
      configuration: x is not a parsable int (base10) for base_shard_count
    compaction = {'class':'UnifiedCompactionStrategy','min_sstable_size':'100MiB'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'min_sstable_size': '100MiB'}
    compaction = {'class':'UnifiedCompactionStrategy','min_sstable_size':'-1'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','min_sstable_size':'0'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','sstable_growth':'0.5'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'sstable_growth': '0.5'}
    compaction = {'class':'UnifiedCompactionStrategy','sstable_growth':'2'}
      configuration: sstable_growth 2 must be between 0 and 1
    compaction = {'class':'UnifiedCompactionStrategy','sstable_growth':'33%'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'sstable_growth': '33%'}
    compaction = {'class':'UnifiedCompactionStrategy','sstable_growth':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','flush_size_override':'100MiB'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'flush_size_override': '100MiB'}
    compaction = {'class':'UnifiedCompactionStrategy','flush_size_override':'1KiB'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','flush_size_override':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','max_sstables_to_compact':'32'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'max_sstables_to_compact': '32'}
    compaction = {'class':'UnifiedCompactionStrategy','max_sstables_to_compact':'x'}
      configuration: x is not a parsable int (base10) for max_sstables_to_compact
    compaction = {'class':'UnifiedCompactionStrategy','max_sstables_to_compact':'-1'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'max_sstables_to_compact': '-1'}
    compaction = {'class':'UnifiedCompactionStrategy','overlap_inclusion_method':'none'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'overlap_inclusion_method': 'none'}
    compaction = {'class':'UnifiedCompactionStrategy','overlap_inclusion_method':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','overlap_inclusion_method':'TRANSITIVE'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', 'overlap_inclusion_method': \#
    'TRANSITIVE'}
    compaction = {'class':'UnifiedCompactionStrategy','expired_sstable_check_frequency_seconds':'10'}
      {'class': 'org.apache.cassandra.db.compaction.UnifiedCompactionStrategy', \#
    'expired_sstable_check_frequency_seconds': '10'}
    compaction = {'class':'UnifiedCompactionStrategy','expired_sstable_check_frequency_seconds':'0'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','expired_sstable_check_frequency_seconds':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','unsafe_aggressive_sstable_expiration':'x'}
      configuration
    compaction = {'class':'UnifiedCompactionStrategy','min_threshold':'4'}
      configuration: Properties specified [min_threshold] are not understood by UnifiedCompactionStrategy
    compaction = {'class':'UnifiedCompactionStrategy','nope':'4'}
      configuration: Properties specified [nope] are not understood by UnifiedCompactionStrategy
    compaction = {'class':'UnifiedCompactionStrategy','survival_factor':'1'}
      configuration: Properties specified [survival_factor] are not understood by UnifiedCompactionStrategy
    compaction = 'x'
      syntax: Invalid value for property 'compaction'. It should be a map.
    compression = {}
      {'enabled': 'false'}
    compression = {'enabled':'false'}
      {'enabled': 'false'}
    compression = {'enabled':false}
      {'enabled': 'false'}
    compression = {'enabled':'true'}
      configuration: Missing sub-option 'class' for the 'compression' option.
    compression = {'enabled':'false','class':'LZ4Compressor'}
      configuration: If the 'enabled' option is set to false no other options must be specified
    compression = {'class':'LZ4Compressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
    compression = {'class':'org.apache.cassandra.io.compress.LZ4Compressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
    compression = {'class':'SnappyCompressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.SnappyCompressor'}
    compression = {'class':'DeflateCompressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.DeflateCompressor'}
    compression = {'class':'ZstdCompressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.ZstdCompressor'}
    compression = {'class':'NoopCompressor'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.NoopCompressor'}
    compression = {'class':'Nope'}
      configuration: Could not create Compression for type org.apache.cassandra.io.compress.Nope
    compression = {'class':''}
      configuration: The 'class' option must not be empty. To disable compression use 'enabled' : false
    compression = {'sstable_compression':'LZ4Compressor'}
      configuration: Missing sub-option 'class' for the 'compression' option.
    compression = {'sstable_compression':''}
      configuration: Missing sub-option 'class' for the 'compression' option.
    compression = {'sstable_compression':'SnappyCompressor','chunk_length_kb':'64'}
      configuration: Missing sub-option 'class' for the 'compression' option.
    compression = {'class':'LZ4Compressor','sstable_compression':'LZ4Compressor'}
      configuration: Unknown compression options sstable_compression
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'64'}
      {'chunk_length_in_kb': '64', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'63'}
      configuration: chunk_length_in_kb must be a power of 2
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'0'}
      configuration: Invalid negative or null chunk_length_in_kb
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'-1'}
      configuration: Invalid negative or null chunk_length_in_kb
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'x'}
      configuration: Invalid value for chunk_length_in_kb
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':'4194304'}
      configuration: Value of chunk_length_in_kb is too large (4194304)
    compression = {'class':'LZ4Compressor','chunk_length':'16KiB'}
      configuration: Unknown compression options chunk_length
    compression = {'class':'LZ4Compressor','chunk_length_kb':'64'}
      configuration: Unknown compression options chunk_length_kb
    compression = {'class':'LZ4Compressor','chunk_length_kb':'64','chunk_length_in_kb':'64'}
      configuration: Unknown compression options chunk_length_kb
    compression = {'chunk_length_in_kb':'64'}
      configuration: Missing sub-option 'class' for the 'compression' option.
    compression = {'class':'LZ4Compressor','nope':'1'}
      configuration: Unknown compression options nope
    compression = {'class':'LZ4Compressor','crc_check_chance':'0.5'}
      configuration: Unknown compression options crc_check_chance
    compression = {'class':'LZ4Compressor','crc_check_chance':'2'}
      configuration: Unknown compression options crc_check_chance
    compression = {'class':'LZ4Compressor','min_compress_ratio':'1.5'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor', 'min_compress_ratio': \#
    '1.5'}
    compression = {'class':'LZ4Compressor','min_compress_ratio':'0.5'}
      configuration: min_compress_ratio can either be 0 or greater than or equal to 1
    compression = {'class':'LZ4Compressor','min_compress_ratio':'0'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
    compression = {'class':'LZ4Compressor','min_compress_ratio':'x'}
      configuration
    compression = {'class':'LZ4Compressor','max_compressed_length':'16KiB'}
      configuration: Unknown compression options max_compressed_length
    compression = {'class':'LZ4Compressor','lz4_compressor_type':'high'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor', \#
    'lz4_compressor_type': 'high'}
    compression = {'class':'LZ4Compressor','lz4_compressor_type':'x'}
      configuration
    compression = {'class':'LZ4Compressor','lz4_high_compressor_level':'9'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor', \#
    'lz4_high_compressor_level': '9'}
    compression = {'class':'LZ4Compressor','lz4_high_compressor_level':'99'}
      configuration
    compression = {'class':'LZ4Compressor','lz4_high_compressor_level':'x'}
      configuration
    compression = {'class':'LZ4Compressor','lz4_compressor_type':'high','lz4_high_compressor_level':'9'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor', \#
    'lz4_compressor_type': 'high', 'lz4_high_compressor_level': '9'}
    compression = {'class':'ZstdCompressor','compression_level':'3'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.ZstdCompressor', 'compression_level': \#
    '3'}
    compression = {'class':'ZstdCompressor','compression_level':'99'}
      configuration
    compression = {'class':'ZstdCompressor','compression_level':'x'}
      configuration
    compression = {'class':'ZstdCompressor','compression_level':'-5'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.ZstdCompressor', 'compression_level': \#
    '-5'}
    compression = {'class':'SnappyCompressor','compression_level':'3'}
      configuration: Unknown compression options compression_level
    compression = {'class':'DeflateCompressor','compression_level':'3'}
      configuration: Unknown compression options compression_level
    compression = {'enabled':'false','chunk_length_in_kb':'64'}
      configuration: If the 'enabled' option is set to false no other options must be specified
    compression = {'enabled':'x'}
      {'enabled': 'false'}
    compression = {'class':'LZ4Compressor','enabled':'true'}
      {'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}
    compression = {'class':'NoopCompressor','chunk_length_in_kb':'4'}
      {'chunk_length_in_kb': '4', 'class': 'org.apache.cassandra.io.compress.NoopCompressor'}
    compression = {'enabled':'false','nope':'1'}
      configuration: If the 'enabled' option is set to false no other options must be specified
    compression = {'class':'org.apache.cassandra.io.compress.ZstdDictionaryCompressor'}
      configuration: Could not create Compression for type org.apache.cassandra.io.compress.ZstdDictionaryCompressor
    compression = {'class':'LZ4Compressor','chunk_length_in_kb':''}
      configuration: Invalid value for chunk_length_in_kb
    compression = 'x'
      syntax: Invalid value for property 'compression'. It should be a map.
    caching = {}
      {'keys': 'NONE', 'rows_per_partition': 'NONE'}
    caching = {'keys':'ALL'}
      {'keys': 'ALL', 'rows_per_partition': 'NONE'}
    caching = {'keys':'NONE'}
      {'keys': 'NONE', 'rows_per_partition': 'NONE'}
    caching = {'keys':'all'}
      {'keys': 'ALL', 'rows_per_partition': 'NONE'}
    caching = {'keys':'x'}
      configuration: Invalid value 'x' for caching sub-option 'keys': only 'ALL' and 'NONE' are allowed
    caching = {'keys':'10'}
      configuration: Invalid value '10' for caching sub-option 'keys': only 'ALL' and 'NONE' are allowed
    caching = {'rows_per_partition':'ALL'}
      {'keys': 'NONE', 'rows_per_partition': 'ALL'}
    caching = {'rows_per_partition':'none'}
      {'keys': 'NONE', 'rows_per_partition': 'NONE'}
    caching = {'rows_per_partition':'10'}
      {'keys': 'NONE', 'rows_per_partition': '10'}
    caching = {'rows_per_partition':10}
      {'keys': 'NONE', 'rows_per_partition': '10'}
    caching = {'rows_per_partition':'-1'}
      configuration: Invalid value '-1' for caching sub-option 'rows_per_partition': only 'ALL', 'NONE', and \#
    integer values are allowed
    caching = {'rows_per_partition':'0'}
      {'keys': 'NONE', 'rows_per_partition': 'NONE'}
    caching = {'rows_per_partition':'x'}
      configuration: Invalid value 'x' for caching sub-option 'rows_per_partition': only 'ALL', 'NONE', and integer \#
    values are allowed
    caching = {'rows_per_partition':'5000000000'}
      configuration
    caching = {'nope':'1'}
      configuration: Invalid caching sub-options [nope]: only 'keys' and 'rows_per_partition' are allowed
    caching = {'keys':'NONE','rows_per_partition':'120'}
      {'keys': 'NONE', 'rows_per_partition': '120'}
    caching = 'ALL'
      syntax: Invalid value for property 'caching'. It should be a map.
    caching = 'all'
      syntax: Invalid value for property 'caching'. It should be a map.
    caching = {'keys':''}
      configuration: Invalid value '' for caching sub-option 'keys': only 'ALL' and 'NONE' are allowed
    caching = {'keys':'ALL','nope':'x'}
      configuration: Invalid caching sub-options [nope]: only 'keys' and 'rows_per_partition' are allowed
    bloom_filter_fp_chance = 0.1
      0.1
    bloom_filter_fp_chance = 0
      configuration: bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got 0.0)
    bloom_filter_fp_chance = 1
      1.0
    bloom_filter_fp_chance = 1.0
      1.0
    bloom_filter_fp_chance = 1.1
      configuration: bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got 1.1)
    bloom_filter_fp_chance = -0.1
      configuration: bloom_filter_fp_chance must be larger than 6.71E-5 and less than or equal to 1.0 (got -0.1)
    bloom_filter_fp_chance = 'x'
      syntax: Invalid double value x for 'bloom_filter_fp_chance'
    bloom_filter_fp_chance = '0.5'
      0.5
    bloom_filter_fp_chance = 1e-3
      0.001
    bloom_filter_fp_chance = true
      syntax: Invalid double value true for 'bloom_filter_fp_chance'
    bloom_filter_fp_chance = {}
      syntax: Invalid value for property 'bloom_filter_fp_chance'. It should be a string
    crc_check_chance = 0.1
      0.1
    crc_check_chance = 1.1
      configuration: crc_check_chance must be larger than or equal to 0 and smaller than or equal to 1.0 (got 1.1)
    crc_check_chance = 1e-3
      0.001
    speculative_retry = '99p'
      99p
    speculative_retry = '99PERCENTILE'
      99p
    speculative_retry = '99.9p'
      99.9p
    speculative_retry = '99.9percentile'
      99.9p
    speculative_retry = '50ms'
      50ms
    speculative_retry = '50.5ms'
      50ms
    speculative_retry = '50MS'
      50ms
    speculative_retry = 'ALWAYS'
      ALWAYS
    speculative_retry = 'always'
      ALWAYS
    speculative_retry = 'NEVER'
      NEVER
    speculative_retry = 'NONE'
      NEVER
    speculative_retry = 'none'
      NEVER
    speculative_retry = 'never'
      NEVER
    speculative_retry = 'x'
      configuration: Invalid value x for option 'speculative_retry'
    speculative_retry = '100p'
      configuration
    speculative_retry = '101p'
      configuration
    speculative_retry = '0p'
      configuration
    speculative_retry = '-1p'
      configuration: Invalid value -1p for option 'speculative_retry'
    speculative_retry = '-5ms'
      configuration: Invalid value -5ms for option 'speculative_retry'
    speculative_retry = '0ms'
      0ms
    speculative_retry = 'min(99p, 50ms)'
      MIN(99p,50ms)
    speculative_retry = 'MIN(99p,50ms)'
      MIN(99p,50ms)
    speculative_retry = 'max(99p, 50ms)'
      MAX(99p,50ms)
    speculative_retry = 'min(99p)'
      configuration: Invalid value min(99p) for option 'speculative_retry'
    speculative_retry = 'min(99p,99p)'
      configuration
    speculative_retry = 'min(50ms,20ms)'
      configuration
    speculative_retry = 'min(always,99p)'
      configuration: Invalid value min(always,99p) for option 'speculative_retry'
    speculative_retry = ''
      configuration: Invalid value  for option 'speculative_retry'
    speculative_retry = '99'
      configuration: Invalid value 99 for option 'speculative_retry'
    speculative_retry = 50
      configuration: Invalid value 50 for option 'speculative_retry'
    speculative_retry = 'MAX(99P,50MS)'
      MAX(99p,50ms)
    speculative_retry = 'min(99p,50ms,1p)'
      configuration: Invalid value min(99p,50ms,1p) for option 'speculative_retry'
    speculative_retry = '1.0p'
      1p
    speculative_retry = '99.00p'
      99p
    speculative_retry = ' 99p'
      configuration: Invalid value  99p for option 'speculative_retry'
    speculative_retry = '10ms '
      configuration: Invalid value 10ms  for option 'speculative_retry'
    speculative_retry = 'hybrid'
      configuration: Invalid value hybrid for option 'speculative_retry'
    speculative_retry = {}
      syntax: Invalid value for property 'speculative_retry'. It should be a string
    additional_write_policy = '99PERCENTILE'
      99p
    additional_write_policy = 'x'
      configuration
    read_repair = 'BLOCKING'
      BLOCKING
    read_repair = 'NONE'
      NONE
    read_repair = 'none'
      NONE
    read_repair = 'blocking'
      BLOCKING
    read_repair = 'x'
      configuration
    read_repair = ''
      configuration
    read_repair = 'ASYNC'
      configuration
    read_repair = 1
      configuration
    memtable = 'default'
      null
    memtable = 'trie'
      trie
    memtable = 'skiplist'
      skiplist
    memtable = 'nope'
      configuration: Memtable configuration "nope" not found.
    memtable = ''
      configuration: Memtable configuration "" not found.
    memtable = {}
      syntax: Invalid value for property 'memtable'. It should be a string
    memtable = 'DEFAULT'
      configuration: Memtable configuration "DEFAULT" not found.
    min_index_interval = 0
      configuration: min_index_interval must be greater than or equal to 1 (got 0)
    min_index_interval = 1
      1
    min_index_interval = -1
      configuration: min_index_interval must be greater than or equal to 1 (got -1)
    min_index_interval = 100
      100
    min_index_interval = 2048
      2048
    min_index_interval = 2049
      configuration: max_index_interval must be greater than or equal to min_index_interval (2049) (got 2048)
    min_index_interval = 10000000000
      syntax: Invalid integer value 10000000000 for 'min_index_interval'
    min_index_interval = 1.5
      syntax: Invalid integer value 1.5 for 'min_index_interval'
    min_index_interval = 'x'
      syntax: Invalid integer value x for 'min_index_interval'
    min_index_interval = '128'
      128
    min_index_interval = 630720000
      configuration: max_index_interval must be greater than or equal to min_index_interval (630720000) (got 2048)
    min_index_interval = 630720001
      configuration: max_index_interval must be greater than or equal to min_index_interval (630720001) (got 2048)
    min_index_interval = true
      syntax: Invalid integer value true for 'min_index_interval'
    min_index_interval = {}
      syntax: Invalid value for property 'min_index_interval'. It should be a string
    max_index_interval = 100
      configuration: max_index_interval must be greater than or equal to min_index_interval (128) (got 100)
    max_index_interval = 2049
      2049
    default_time_to_live = -1
      configuration: default_time_to_live must be greater than or equal to 0 (got -1)
    default_time_to_live = 630720001
      configuration: default_time_to_live must be less than or equal to 630720000 (got 630720001)
    memtable_flush_period_in_ms = -1
      configuration: memtable_flush_period_in_ms must be greater than or equal to 0 (got -1)
    min_index_interval = 200 AND max_index_interval = 100
      configuration: max_index_interval must be greater than or equal to min_index_interval (200) (got 100)
    min_index_interval = 200 AND max_index_interval = 200
      200
    min_index_interval = 3000 AND max_index_interval = 4000
      3000
    allow_auto_snapshot = 'no'
      false
    allow_auto_snapshot = 'x'
      syntax: Invalid boolean value x for 'allow_auto_snapshot'. Positive values can be '1', 'true' or 'yes'. \#
    Negative values can be '0', 'false' or 'no'.
    extensions = {'a':'b'}
      {}
    comment = {}
      syntax: Invalid value for property 'comment'. It should be a string
    dclocal_read_repair_chance = 0.1
      syntax: Unknown property 'dclocal_read_repair_chance'
    read_repair_chance = 0.1
      syntax: Unknown property 'read_repair_chance'
    read_repair_chance = 2
      syntax: Unknown property 'read_repair_chance'
    read_repair_chance = {}
      syntax: Unknown property 'read_repair_chance'
    replicate_on_write = true
      syntax: Unknown property 'replicate_on_write'
    compaction = {'class':'LeveledCompactionStrategy'} AND compression = {'class':'Nope'}
      configuration: Could not create Compression for type org.apache.cassandra.io.compress.Nope
    index_interval = 1
      syntax: Unknown property 'index_interval'
    populate_io_cache_on_flush = false
      syntax: Unknown property 'populate_io_cache_on_flush'
    speculative_write_threshold = 1
      syntax: Unknown property 'speculative_write_threshold'
    """#
}
