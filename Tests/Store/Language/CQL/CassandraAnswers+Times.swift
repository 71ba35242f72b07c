// What Cassandra 5.0.6 answered to texts of timestamps and dates, asked on 2026-12-17. Left out is what Marquee takes
// and Cassandra does not, such as the years beyond 9999 that it shows itself, and abbreviations of which Java guesses
// what is meant (IST is UTC there).

extension CassandraAnswers {
  static let times = #"""
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 UTC')
      ok 0000018e0e8a8d68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.1')
      ok 0000018e0e8a8dcc
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.12')
      ok 0000018e0e8a8de0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.123')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.123456')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.1234567Z')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.123456789Z')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.1234567891Z')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45.1234567891Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15:45Z')
      ok 0000018e0e8a8d68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15:45z')
      2200 Unable to parse a date/time from '2024-03-05T12:15:45z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05t12:15:45Z')
      2200 Unable to parse a date/time from '2024-03-05t12:15:45Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05')
      ok 0000018e0be8f400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05+0100')
      ok 0000018e0bb20580
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 +0100')
      ok 0000018e0bb20580
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05Z')
      ok 0000018e0be8f400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 PST')
      ok 0000018e0da06800
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05PST')
      2200 Unable to parse a date/time from '2024-03-05PST'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15')
      ok 0000018e0e89dda0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12')
      2200 Unable to parse a date/time from '2024-03-05 12'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15+01')
      ok 0000018e0e52ef20
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15+01:30')
      ok 0000018e0e3777e0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 GMT')
      ok 0000018e0e8a8d68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 gmt')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45 gmt'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 PST')
      ok 0000018e10420168
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45PST')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45PST'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 PST')
      ok 000001908452eae8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 PDT')
      ok 000001908452eae8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 PDT')
      ok 0000018e10420168
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 EST')
      ok 0000019083ae1f68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 CET')
      ok 0000019082648868
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 MST')
      ok 00000190841bfc68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 CST')
      ok 0000019083e50de8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 JST')
      ok 0000019080e402e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 MSK')
      ok 00000190822d99e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 AEST')
      ok 0000019080ad1468
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 PT')
      ok 000001908452eae8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 HST')
      ok 0000019084f7b668
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 AKST')
      ok 000001908489d968
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 WET')
      ok 00000190829b76e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 EET')
      ok 00000190822d99e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 SGT')
      ok 00000190811af168
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 UT')
      ok 0000019082d26568
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 Z')
      ok 0000019082d26568
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45 America/New_York')
      ok 0000018e0f9d35e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 America/New_York')
      ok 0000019083ae1f68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05T12:15 Europe/London')
      ok 00000190829ac720
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 europe/london')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 europe/london'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 Europe/London')
      ok 000001907ff9dd80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-10 02:30:00 America/New_York')
      ok 0000018e2744bcc0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-11-03 01:30:00 America/New_York')
      ok 00000192f08067c0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2050-07-05 12:15:45 America/New_York')
      ok 0000024f8a92bf68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '1850-01-01 00:00 America/New_York')
      ok fffffc8e50a9fad0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 EST5EDT')
      ok 0000019083ae1f68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 GMT+5')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 GMT+5'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 GMT+05:30')
      ok 0000019081a445a8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 GMT+0530')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 GMT+0530'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 UTC+1')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 UTC+1'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 UTC+01:00')
      ok 00000190829b76e8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 UTC-3')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 UTC-3'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 Nowhere/Land')
      2200 Unable to parse a date/time from '2024-07-05 12:15:45 Nowhere/Land'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 Asia/Kolkata')
      ok 0000019081a445a8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-05 12:15:45 Asia/Calcutta')
      ok 0000019081a445a8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-02-30')
      ok 0000018df2292800
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-02-30 10:00')
      ok 0000018df44e7900
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-02-30 10:00Z')
      ok 0000018df44e7900
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2023-02-29 00:00')
      ok 000001869551a000
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-04-31 00:00Z')
      ok 0000018f2c4d1400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-13-01')
      2200 Unable to parse a date/time from '2024-13-01'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 25:00')
      2200 Unable to parse a date/time from '2024-03-05 25:00'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 24:00')
      ok 0000018e110f5000
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 24:00Z')
      ok 0000018e110f5000
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:60Z')
      2200 Unable to parse a date/time from '2024-03-05 12:60Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:60Z')
      2200 Unable to parse a date/time from '2024-03-05 12:15:60Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '1582-10-10 00:00+0000')
      ok fffff4e2dfa4e000
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '0001-01-01 00:00+0000')
      ok ffffc77cedd32800
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '9999-12-31 23:59:59+0000')
      ok 0000e677d21fd818
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '10000-01-01 00:00+0000')
      ok 0000e677d21fdc00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '+10000-01-01')
      ok 0000e677d21fdc00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '-0001-01-01')
      ok ffffc76e394a7400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '+300000000-01-01 00:00Z')
      2200 Unable to parse a date/time from '+300000000-01-01 00:00Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '+999999999-01-01 00:00Z')
      2200 Unable to parse a date/time from '+999999999-01-01 00:00Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '1709640945123')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '-1')
      ok ffffffffffffffff
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '+5')
      2200 Unable to parse a date/time from '+5'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '9223372036854775808')
      2200 Unable to make long (for date) from: '9223372036854775808'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-3-5 1:2:3')
      ok 0000018e0c21c2f8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-3-5 1:2:3Z')
      ok 0000018e0c21c2f8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-3-5')
      2200 Unable to parse a date/time from '2024-3-5'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-3-5 1:2')
      ok 0000018e0c21b740
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-3-5T1:2:3')
      ok 0000018e0c21c2f8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '24-3-5')
      2200 Unable to parse a date/time from '24-3-5'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '224-3-5')
      2200 Unable to parse a date/time from '224-3-5'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.123 +0000')
      ok 0000018e0e8a8de3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+00:00:00')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+00:00:00'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+01:02:03')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+01:02:03'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+1')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+1'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+19')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+19'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+1800')
      ok 0000018e0aadc868
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+18:01')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+18:01'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45+0160')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45+0160'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, ' 2024-03-05')
      2200 Unable to parse a date/time from ' 2024-03-05'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 ')
      2200 Unable to parse a date/time from '2024-03-05 '
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05  12:15')
      2200 Unable to parse a date/time from '2024-03-05  12:15'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45  Z')
      2200 Unable to parse a date/time from '2024-03-05 12:15:45  Z'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.')
      ok 0000018e0e8a8d68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15:45.Z')
      ok 0000018e0e8a8d68
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15:45.123+0530')
      ok 0000018e0d5c6e23
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T12:15:45.123 PST')
      ok 0000018e104201e3
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '20240305')
      ok 000000000134d7b1
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024/03/05')
      2200 Unable to parse a date/time from '2024/03/05'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05T')
      2200 Unable to parse a date/time from '2024-03-05T'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-03-05 12:15.5')
      2200 Unable to parse a date/time from '2024-03-05 12:15.5'
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-03-05')
      ok 80004d4b
    INSERT INTO all_types (k, date_c) VALUES (1, '-5877641-06-23')
      ok 00000000
    INSERT INTO all_types (k, date_c) VALUES (1, '-5877641-06-22')
      2200 Input date -5877641-06-22 is less than min supported date -5877641-06-23T00:00Z
    INSERT INTO all_types (k, date_c) VALUES (1, '5881580-07-11')
      2200 Unable to coerce '5881580-07-11' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '+5881580-07-11')
      ok ffffffff
    INSERT INTO all_types (k, date_c) VALUES (1, '5881580-07-12')
      2200 Unable to coerce '5881580-07-12' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '+5881580-07-12')
      2200 Input date +5881580-07-12 is greater than max supported date +5881580-07-11T00:00Z
    INSERT INTO all_types (k, date_c) VALUES (1, '0000-01-01')
      ok 7ff50558
    INSERT INTO all_types (k, date_c) VALUES (1, '1582-10-10')
      ok 7ffdd788
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-2-3')
      2200 Unable to coerce '2024-2-3' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-2-03')
      2200 Unable to coerce '2024-2-03' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2147483648')
      ok 80000000
    INSERT INTO all_types (k, date_c) VALUES (1, '0')
      ok 00000000
    INSERT INTO all_types (k, date_c) VALUES (1, '-1')
      2200 Unable to make unsigned int (for date) from: '-1'
    INSERT INTO all_types (k, date_c) VALUES (1, '+1')
      2200 Unable to coerce '+1' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '4294967295')
      ok ffffffff
    INSERT INTO all_types (k, date_c) VALUES (1, '4294967296')
      2200 Unable to make unsigned int (for date) from: '4294967296'
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-13-01')
      2200 Unable to coerce '2024-13-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-02-30')
      2200 Unable to coerce '2024-02-30' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2023-02-29')
      2200 Unable to coerce '2023-02-29' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-04-31')
      2200 Unable to coerce '2024-04-31' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-04-32')
      2200 Unable to coerce '2024-04-32' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '10000-01-01')
      2200 Unable to coerce '10000-01-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '+10000-01-01')
      ok 802cc0a1
    INSERT INTO all_types (k, date_c) VALUES (1, '+2024-01-01')
      2200 Unable to coerce '+2024-01-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '+02024-01-01')
      ok 80004d0b
    INSERT INTO all_types (k, date_c) VALUES (1, '-0100-01-01')
      ok 7ff476ac
    INSERT INTO all_types (k, date_c) VALUES (1, '-100-01-01')
      2200 Unable to coerce '-100-01-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '100-01-01')
      2200 Unable to coerce '100-01-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '-10000-01-01')
      ok 7fbd4a0f
    INSERT INTO all_types (k, date_c) VALUES (1, '02024-01-01')
      2200 Unable to coerce '02024-01-01' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-03-05 ')
      2200 Unable to coerce '2024-03-05 ' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, '2024-03-05T00:00')
      2200 Unable to coerce '2024-03-05T00:00' to a formatted date (long)
    INSERT INTO all_types (k, date_c) VALUES (1, 'now')
      2200 Unable to coerce 'now' to a formatted date (long)
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 PST')
      ok 0000018d0eb59e00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 PST')
      ok 00000190b7c41780
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 MST')
      ok 0000018d0e7eaf80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 MST')
      ok 00000190b78d2900
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 CST')
      ok 0000018d0e47c100
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 CST')
      ok 00000190b7563a80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 EST')
      ok 0000018d0e10d280
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 EST')
      ok 00000190b71f4c00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 EDT')
      ok 0000018d0e10d280
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 EDT')
      ok 00000190b71f4c00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 AST')
      ok 0000018d0dd9e400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 AST')
      ok 00000190b6e85d80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 NST')
      ok 0000018d0dbe6cc0
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 NST')
      ok 00000190b6cce640
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 AKST')
      ok 0000018d0eec8c80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 AKST')
      ok 00000190b7fb0600
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 HST')
      ok 0000018d0f237b00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 HST')
      ok 00000190b868e300
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 WET')
      ok 0000018d0cfe2a00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 WET')
      ok 00000190b60ca380
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 CET')
      ok 0000018d0cc73b80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 CET')
      ok 00000190b5d5b500
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 CEST')
      ok 0000018d0cc73b80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 CEST')
      ok 00000190b5d5b500
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 EET')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 EET')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 MSK')
      ok 0000018d0c595e80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 MSK')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 PKT')
      ok 0000018d0beb8180
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 PKT')
      ok 00000190b530e980
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 SGT')
      ok 0000018d0b46b600
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 SGT')
      ok 00000190b48c1e00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 HKT')
      ok 0000018d0b46b600
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 HKT')
      ok 00000190b48c1e00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 JST')
      ok 0000018d0b0fc780
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 JST')
      ok 00000190b4552f80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 KST')
      ok 0000018d0b0fc780
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 KST')
      ok 00000190b4552f80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 AEST')
      ok 0000018d0aa1ea80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 AEST')
      ok 00000190b41e4100
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 AWST')
      ok 0000018d0b46b600
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 AWST')
      ok 00000190b48c1e00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 NZST')
      ok 0000018d0a340d80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 NZST')
      ok 00000190b3b06400
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 ART')
      ok 0000018d0da2f580
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 ART')
      ok 00000190b6e85d80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 BRT')
      ok 0000018d0da2f580
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 BRT')
      ok 00000190b6e85d80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 SAST')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 SAST')
      ok 00000190b5d5b500
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 CAT')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 CAT')
      ok 00000190b5d5b500
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 EAT')
      ok 0000018d0c595e80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 EAT')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 WAT')
      ok 0000018d0cc73b80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 WAT')
      ok 00000190b60ca380
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Iran')
      ok 0000018d0c3de740
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Iran')
      ok 00000190b5834f40
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Cuba')
      ok 0000018d0e10d280
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Cuba')
      ok 00000190b71f4c00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Egypt')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Egypt')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Eire')
      ok 0000018d0cfe2a00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Eire')
      ok 00000190b60ca380
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Europe/Kiev')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Europe/Kiev')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 US/Eastern')
      ok 0000018d0e10d280
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 US/Eastern')
      ok 00000190b71f4c00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Antarctica/Troll')
      ok 0000018d0cfe2a00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Antarctica/Troll')
      ok 00000190b5d5b500
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 America/Indiana/Knox')
      ok 0000018d0e47c100
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 America/Indiana/Knox')
      ok 00000190b7563a80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 America/Argentina/Buenos_Aires')
      ok 0000018d0da2f580
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 America/Argentina/Buenos_Aires')
      ok 00000190b6e85d80
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-01-15 12:00 Israel')
      ok 0000018d0c904d00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-07-15 12:00 Israel')
      ok 00000190b59ec680
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '24-07-31 00:59')
      ok ffffc82a2c781c20
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '1-5-29 23:00:59')
      ok ffffc77fecf0abf8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '124-7-31 1:2')
      ok ffffcb08e948ab40
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '24-07-31')
      2200 Unable to parse a date/time from '24-07-31'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '0-1-1 0:0')
      2200 Unable to parse a date/time from '0-1-1 0:0'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '12345-1-12')
      2200 Unable to parse a date/time from '12345-1-12'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00:07 +01:00:00')
      ok 0000019259f9f758
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00:07 +01:00:30')
      ok 0000019259f98228
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00:07+01:00:00')
      2200 Unable to parse a date/time from '2024-10-05 01:00:07+01:00:00'
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00 GMT+01:00:00')
      ok 0000019259f9dc00
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00:07 +18:00:00')
      ok 00000192565420d8
    INSERT INTO all_types (k, timestamp_c) VALUES (1, '2024-10-05 01:00:07 +18:00:01')
      2200 Unable to parse a date/time from '2024-10-05 01:00:07 +18:00:01'
    """#
}
