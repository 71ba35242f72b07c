#!/usr/bin/env bash
# Makes the damaged and unusual sources of test_media_cases.py.
#
#   make.sh OUTPUT TOOLS     TOOLS is a folder with ffmpeg and ffprobe
#
# In most, a white frame and a beep fall on each whole second, so that sync can be measured to a frame.
set -euo pipefail
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
tools=$(realpath "$2")
mkdir -p "$1"
cd "$1"

ff() { "$tools/ffmpeg" -nostdin -loglevel error -y "$@"; }
edit() { python3 "$here/edit_bytes.py" "$@"; }
# flashes SIZE RATE SECONDS
flashes() { echo "color=c=0x202020:s=$1:r=$2:d=$3,drawbox=w=iw:h=ih:t=fill:c=white:enable='lt(mod(t+0.001,1),1/$2)'"; }
# beeps SECONDS [PERIOD]
beeps() { echo "aevalsrc='0.7*sin(2*PI*1000*t)*lt(mod(t,${2:-1}),0.04)':s=48000:d=$1"; }
# generate FILTER_GRAPH OPTIONS...
generate() { ff -f lavfi -i "$@"; }
# pair VIDEO_GRAPH AUDIO_GRAPH OPTIONS...
pair() { generate "$1" -f lavfi -i "${@:2}"; }
# synced SIZE RATE SECONDS OPTIONS...
synced() { pair "$(flashes "$1" "$2" "$3")" "$(beeps "$3")" "${@:4}"; }
first_60_percent() { head -c $(($(stat -c %s "$1") * 6 / 10)) "$1"; }

h264=(-c:v libx264 -preset ultrafast -pix_fmt yuv420p -threads 2)
usual=("${h264[@]}" -c:a aac)
transport=("${usual[@]}" -g 25 -bf 2 -preset medium -f mpegts)
vp8=(-c:v libvpx -deadline realtime -cpu-used 8 -c:a libopus)
generate color=c=green:s=200x300 -frames:v 1 cover.jpg

# Timestamps and durations
pair testsrc2=s=320x180:r=25:d=6 "$(beeps 6)" -vf "select='eq(n,0)+eq(n,50)+eq(n,75)'" -fps_mode vfr "${usual[@]}" \
  -bf 0 -bsf:v "setts=duration=if(eq(N\,2)\,3/TB\,DURATION)" slideshow.mp4
pair color=c=red:s=320x320:r=25:d=0.04 sine=f=440:d=8 "${usual[@]}" cover_song.mp4
pair color=c=red:s=320x320:r=1:d=1 sine=f=440:d=8 "${h264[@]}" -c:a libopus cover_song.mkv
synced 320x180 30 8 -vf "select='lt(mod(n,30),2)+gt(random(1),0.35)'" -fps_mode vfr "${usual[@]}" vfr_phone.mp4
pair "$(flashes 320x180 25 3)" "$(beeps 9)" "${usual[@]}" long_audio.mp4
ff -itsoffset 2 -f lavfi -i "$(flashes 320x180 25 4)" -f lavfi -i "$(beeps 6)" "${usual[@]}" late_video.mkv
generate "$(flashes 320x180 25 6)" -itsoffset 2 -f lavfi -i "$(beeps 4)" "${usual[@]}" late_audio.mkv
synced 64x36 25 2 "${usual[@]}" -bf 0 -bsf:v "setts=ts=if(eq(N\,49)\,2000/TB\,TS)" outlier.mkv
synced 320x180 25 12 "${usual[@]}" -bf 2 -preset medium -g 125 gop.mp4
ff -ss 3.4 -i gop.mp4 -t 6 -c copy editlist.mp4
generate testsrc2=s=320x180:r=1/2:d=10 "${h264[@]}" timelapse.mp4
synced 160x90 240 3 "${usual[@]}" slowmo.mov
generate color=c=red:s=320x180:r=25:d=0.04 "${h264[@]}" one.mp4

# Transport streams: timestamps that wrap or restart, formats that change midway, two programmes
synced 320x180 25 8 "${transport[@]}" -output_ts_offset 95440 ts_wrap.ts
synced 320x180 25 4 "${transport[@]}" first.ts
cat first.ts first.ts >ts_join.ts
synced 640x360 25 4 "${transport[@]}" first.ts
synced 320x240 25 4 "${transport[@]}" -output_ts_offset 4 second.ts
cat first.ts second.ts >ts_res.ts
synced 320x180 25 4 "${transport[@]}" -c:a ac3 -ac 2 first.ts
synced 320x180 25 4 "${transport[@]}" -c:a ac3 -ac 6 -output_ts_offset 4 second.ts
cat first.ts second.ts >ts_aud.ts
synced 320x180 25 4 -f lavfi -i testsrc2=s=160x90:r=25:d=4 -f lavfi -i sine=f=300:d=4 -map 0 -map 1 -map 2 -map 3 \
  "${transport[@]}" -program title=One:st=0:st=1 -program title=Two:st=2:st=3 \
  -metadata:s:a:0 language=eng -metadata:s:a:1 language=deu ts_prog.ts

# Other containers
synced 320x180 25 6 -c:v mpeg4 -bf 2 -q:v 4 -c:a libmp3lame avi_b.avi
synced 320x180 25 6 -vf "select='not(between(mod(n,25),5,14))'" -fps_mode passthrough -c:v mpeg4 -q:v 4 \
  -c:a libmp3lame avi_drop.avi
synced 320x180 30 5 "${vp8[@]}" -f webm -live 1 - >webm_live.webm
synced 640x360 25 3 "${vp8[@]}" first.webm
synced 960x540 25 3 "${vp8[@]}" second.webm
printf 'file %s.webm\n' first second >parts.txt
ff -f concat -i parts.txt -c copy vp8_res.webm

# Interlacing and telecine
interlace=interlace=scan=tff:lowpass=0,format=yuv420p
pair testsrc2=s=352x288:r=50:d=4 "$(beeps 4)" -vf "$interlace,setsar=16/11" -c:v mpeg2video -flags +ildct+ilme \
  -b:v 3M -c:a mp2 -f mpegts inter.ts
generate testsrc2=s=352x288:r=50:d=4 -vf "$interlace" -c:v libx264 -preset ultrafast -flags +ildct+ilme \
  -x264-params tff=1 mbaff.mp4
generate "color=c=0x202020:s=352x288:r=24000/1001:d=8,drawbox=w=iw:h=ih:t=fill:c=white:enable='eq(mod(n,24),0)'" \
  -c:v mpeg2video -bf 0 -g 12 -b:v 1M film.m2v
edit film.m2v pulldown.m2v soft-telecine
ff -framerate 30000/1001 -f mpegvideo -i pulldown.m2v -f lavfi -i "$(beeps 8 1001/1000)" -map 0 -map 1 -c:v copy \
  -bsf:v "setts=ts=(floor(N/2)*5+mod(N\,2)*3)*1001/60000/TB" -c:a mp2 -f mpegts telecine.ts

# Rotation and pixel aspect ratio
generate color=c=blue:s=320x180:r=25:d=2,drawbox=w=80:h=45:c=red:t=fill "${h264[@]}" upright.mp4
ff -display_rotation:v:0 -90 -i upright.mp4 -c copy rot90.mp4
ff -display_rotation:v:0 -180 -i upright.mp4 -c copy rot180.mp4
ff -display_rotation:v:0 -90 -display_hflip:v:0 -i upright.mp4 -c copy mirror.mp4
generate testsrc2=s=720x576:r=25:d=2,setsar=64/45 -c:v mpeg2video -b:v 4M anam.mpg
generate color=c=blue:s=180x160:r=25:d=2,drawbox=w=45:h=40:c=red:t=fill,setsar=4/3 "${h264[@]}" upright.mp4
ff -display_rotation:v:0 -90 -i upright.mp4 -c copy rotanam.mp4

# Colour
bars=smptehdbars=s=320x180:r=25:d=2
# hdr_bars ZSCALE_OPTIONS MORE_FILTERS X265_PARAMETERS OPTIONS...
hdr_bars() {
  generate "$bars" -vf "zscale=tin=bt709:min=bt709:pin=bt709:rin=tv:p=bt2020:npl=203:$1,format=yuv420p10le$2" \
    -c:v libx265 -preset ultrafast -x265-params "log-level=error:crf=8:$3" "${@:4}"
}
pq=t=smpte2084:m=bt2020nc:r=tv
wide=colorprim=bt2020:colormatrix=bt2020nc
display="G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,50)"
untagged=,setparams=color_primaries=unknown:colorspace=unknown
hdr_bars "$pq" "" "hdr10=1:$wide:transfer=smpte2084:master-display=$display:max-cll=1000,400" hdr10.mp4
hdr_bars "$pq" "" "lossless=1:$wide:transfer=smpte2084" pq_lossless.mp4
hdr_bars t=arib-std-b67:m=bt2020nc:r=tv "" "$wide:transfer=arib-std-b67" hlg.mp4
hdr_bars "$pq" "$untagged:color_trc=smpte2084" transfer=smpte2084 pq_half.mkv
hdr_bars t=smpte2084:m=ictcp:r=pc "$untagged:color_trc=unknown:range=pc" range=full -tag:v hvc1 ictcp.mp4
edit ictcp.mp4 dv5.mp4 dolby-vision-5
generate "$bars" -vf format=rgb24 -c:v libx264rgb -preset ultrafast rgb.mkv
generate "$bars" -vf scale=out_range=pc:out_color_matrix=bt709,format=yuvj420p -c:v libx264 -preset ultrafast \
  -color_range pc -colorspace bt709 -color_primaries bt709 -color_trc bt709 full.mp4
generate color=c=red@0.0:s=320x180:r=25:d=2,format=rgba,drawbox=x=80:y=45:w=160:h=90:c=lime@1:t=fill:replace=1 \
  -c:v qtrle alpha.mov

# Audio: many languages, many channels, a gap, and codecs that ffmpeg cannot decode
languages=(eng eng jpn fre ger spa ita por rus zho)
inputs=()
tracks=()
for index in "${!languages[@]}"; do
  inputs+=(-f lavfi -i "sine=f=$((200 + index * 100)):d=3")
  tracks+=(-map $((index + 1)) "-metadata:s:a:$index" "language=${languages[index]}")
done
short=$(flashes 320x180 25 3)
generate "$short" "${inputs[@]}" -map 0 "${tracks[@]}" "${usual[@]}" -b:a 48k -disposition:a:0 0 \
  -metadata:s:a:1 title="Director's commentary" -disposition:a:1 comment -disposition:a:2 default langs.mkv
tones=$(printf '|0.2*sin(2*PI*%d*t)' 200 300 400 50 600 700 800 900)
pair "$short" "aevalsrc='${tones#|}':c=7.1:s=96000:d=3" -f lavfi -i sine=f=500:r=11025:d=3 \
  -f lavfi -i sine=f=600:r=22050:d=3 -map 0 -map 1 -map 2 -map 3 "${h264[@]}" \
  -c:a:0 flac -c:a:1 pcm_s16le -c:a:2 libvorbis -ac:a:2 1 surround.mkv
synced 320x180 25 8 "${usual[@]}" -bsf:a "noise=drop='between(pts*tb\,3.3\,5.2)'" audio_gap.mkv
pair "$short" sine=f=440:d=3 -f lavfi -i sine=f=880:d=3 -map 0 -map 1 -map 2 "${usual[@]}" two_tracks.mp4
edit two_tracks.mp4 apac.mov audio-codec apac
edit two_tracks.mp4 ac4.mp4 audio-codec ac-4
edit two_tracks.mp4 mpegh.mp4 audio-codec mhm1
ff -i two_tracks.mp4 -map 0:0 -map 0:1 -c copy one_track.mp4
edit one_track.mp4 ac4_only.mp4 audio-codec ac-4

# Subtitles, chapters and covers
printf '%d\n00:00:%s --> 00:00:%s\n%s\n\n' 1 00,500 01,500 'Hello <i>there</i>' 2 02,000 03,000 'Über 字幕' >cues.srt
echo ';FFMETADATA1' >chapters.txt
printf '[CHAPTER]\nTIMEBASE=1/1000\nSTART=%d\nEND=%d\ntitle=%s\n' 0 2000 One 2000 4000 Two >>chapters.txt
synced 320x180 25 4 -i cues.srt -i cues.srt -i chapters.txt -map 0 -map 1 -map 2 -map 3 -map_metadata 4 "${usual[@]}" \
  -c:s:0 srt -c:s:1 ass -metadata:s:s:0 language=eng -metadata:s:s:1 language=deu -disposition:s:1 forced \
  -attach cover.jpg -metadata:s:t mimetype=image/jpeg -metadata:s:t filename=cover.jpg subs.mkv
synced 320x180 25 4 -i cues.srt -map 0 -map 1 -map 2 "${usual[@]}" -c:s mov_text -metadata:s:s:0 language=eng subs.mp4
synced 320x180 25 4 -i cover.jpg -map 2 -map 0 -map 1 -c:v:0 copy -c:v:1 libx264 -preset ultrafast -pix_fmt yuv420p \
  -c:a aac -disposition:v:0 0 -disposition:v:1 default poster.mkv

# Damage: truncated files, and an unreadable key frame
pair testsrc2=s=320x180:r=25:d=10 "$(beeps 10)" "${usual[@]}" -movflags +faststart whole.mp4
ff -i whole.mp4 -c copy whole.mkv
ff -i whole.mp4 -c copy -movflags 0 moov_last.mp4
first_60_percent whole.mp4 >trunc.mp4
first_60_percent whole.mkv >trunc.mkv
first_60_percent moov_last.mp4 >nomoov.mp4
synced 160x90 25 60 -c:v libx265 -preset ultrafast -pix_fmt yuv420p -tag:v hvc1 -c:a aac \
  -x265-params keyint=12:min-keyint=12:scenecut=0:bframes=0:open-gop=0:log-level=error intact.mp4
packet=$("$tools/ffprobe" -v error -select_streams v:0 -show_entries packet=pos,size -of csv=p=0 intact.mp4 | sed -n 301p)
edit intact.mp4 glitch.mp4 zero "$packet"

# Not videos
generate sine=d=3 -c:a aac audio_only.m4a
generate sine=d=3 -i cover.jpg -map 0 -map 1 -c:a aac -c:v copy -disposition:v attached_pic audio_cover.m4a
generate sine=d=3 -c:a libmp3lame song.mp3
cp cover.jpg picture.jpg
generate testsrc2=s=160x90:r=10:d=2 anim.gif
