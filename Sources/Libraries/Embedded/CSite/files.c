// A new file of Sources/Site gets its three lines here.
#include "csite.h"

static const csite_file files[] = {
  {"app.js", (const unsigned char[]){
#embed "../../Site/app.js"
  , 0}},
  {"frame/api.js", (const unsigned char[]){
#embed "../../Site/frame/api.js"
  , 0}},
  {"frame/avatars.js", (const unsigned char[]){
#embed "../../Site/frame/avatars.js"
  , 0}},
  {"frame/cards.js", (const unsigned char[]){
#embed "../../Site/frame/cards.js"
  , 0}},
  {"frame/dom.js", (const unsigned char[]){
#embed "../../Site/frame/dom.js"
  , 0}},
  {"frame/focus.js", (const unsigned char[]){
#embed "../../Site/frame/focus.js"
  , 0}},
  {"frame/forms.js", (const unsigned char[]){
#embed "../../Site/frame/forms.js"
  , 0}},
  {"frame/german.js", (const unsigned char[]){
#embed "../../Site/frame/german.js"
  , 0}},
  {"frame/header.js", (const unsigned char[]){
#embed "../../Site/frame/header.js"
  , 0}},
  {"frame/net.js", (const unsigned char[]){
#embed "../../Site/frame/net.js"
  , 0}},
  {"frame/notice.js", (const unsigned char[]){
#embed "../../Site/frame/notice.js"
  , 0}},
  {"frame/peek.js", (const unsigned char[]){
#embed "../../Site/frame/peek.js"
  , 0}},
  {"frame/problems.js", (const unsigned char[]){
#embed "../../Site/frame/problems.js"
  , 0}},
  {"frame/router.js", (const unsigned char[]){
#embed "../../Site/frame/router.js"
  , 0}},
  {"frame/session.js", (const unsigned char[]){
#embed "../../Site/frame/session.js"
  , 0}},
  {"frame/texts.js", (const unsigned char[]){
#embed "../../Site/frame/texts.js"
  , 0}},
  {"icon.svg", (const unsigned char[]){
#embed "../../Site/icon.svg"
  , 0}},
  {"index.html", (const unsigned char[]){
#embed "../../Site/index.html"
  , 0}},
  {"pages/account.js", (const unsigned char[]){
#embed "../../Site/pages/account.js"
  , 0}},
  {"pages/billboard.js", (const unsigned char[]){
#embed "../../Site/pages/billboard.js"
  , 0}},
  {"pages/browse.js", (const unsigned char[]){
#embed "../../Site/pages/browse.js"
  , 0}},
  {"pages/door.js", (const unsigned char[]){
#embed "../../Site/pages/door.js"
  , 0}},
  {"pages/home.js", (const unsigned char[]){
#embed "../../Site/pages/home.js"
  , 0}},
  {"pages/lists.js", (const unsigned char[]){
#embed "../../Site/pages/lists.js"
  , 0}},
  {"pages/membership.js", (const unsigned char[]){
#embed "../../Site/pages/membership.js"
  , 0}},
  {"pages/profiles.js", (const unsigned char[]){
#embed "../../Site/pages/profiles.js"
  , 0}},
  {"pages/title.js", (const unsigned char[]){
#embed "../../Site/pages/title.js"
  , 0}},
  {"pages/watch.js", (const unsigned char[]){
#embed "../../Site/pages/watch.js"
  , 0}},
  {"player/abr.js", (const unsigned char[]){
#embed "../../Site/player/abr.js"
  , 0}},
  {"player/controls.js", (const unsigned char[]){
#embed "../../Site/player/controls.js"
  , 0}},
  {"player/engine.js", (const unsigned char[]){
#embed "../../Site/player/engine.js"
  , 0}},
  {"player/feed.js", (const unsigned char[]){
#embed "../../Site/player/feed.js"
  , 0}},
  {"player/keys.js", (const unsigned char[]){
#embed "../../Site/player/keys.js"
  , 0}},
  {"player/link.js", (const unsigned char[]){
#embed "../../Site/player/link.js"
  , 0}},
  {"player/menus.js", (const unsigned char[]){
#embed "../../Site/player/menus.js"
  , 0}},
  {"player/playback.js", (const unsigned char[]){
#embed "../../Site/player/playback.js"
  , 0}},
  {"player/prompts.js", (const unsigned char[]){
#embed "../../Site/player/prompts.js"
  , 0}},
  {"player/subtitles.js", (const unsigned char[]){
#embed "../../Site/player/subtitles.js"
  , 0}},
  {"player/thumbnails.js", (const unsigned char[]){
#embed "../../Site/player/thumbnails.js"
  , 0}},
  {"player/tracks.js", (const unsigned char[]){
#embed "../../Site/player/tracks.js"
  , 0}},
  {"style.css", (const unsigned char[]){
#embed "../../Site/style.css"
  , 0}},
};

size_t csite_count(void) { return sizeof files / sizeof *files; }
csite_file csite_at(size_t place) { return files[place]; }
