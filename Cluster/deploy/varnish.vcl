# Varnish as Marquee's CDN (cdn.provider: varnish), for /etc/varnish/default.vcl. It needs varnish-vmod-digest.
# It holds secrets, so only root and the group varnish may read it. cdn.md explains the setup.
vcl 4.1;

import blob;
import digest;
import directors;
import std;

probe ready { .url = "/ready"; .interval = 1s; .window = 3; .threshold = 2; .initial = 2; }

backend node1 { .host = "node1.example.org"; .port = "8080"; .probe = ready; }
backend node2 { .host = "node2.example.org"; .port = "8080"; .probe = ready; }
backend node3 { .host = "node3.example.org"; .port = "8080"; .probe = ready; }

sub vcl_init {
    new nodes = directors.round_robin();
    nodes.add_backend(node1);
    nodes.add_backend(node2);
    nodes.add_backend(node3);
}

sub marquee_keys {
    # The text of cdn.key_file.
    set req.http.Marquee-Key = "";
    # During a rotation, the other key. An empty key matches nothing.
    set req.http.Marquee-Second-Key = "";
}

sub marquee_origin_secret {
    # A line of cdn.origin_secret_file.
    set bereq.http.Marquee-Origin-Secret = "";
}

sub marquee_check_expiry {
    if (std.time(req.http.Marquee-Expires, now - 1s) <= now) {
        return (synth(403, "The URL has expired"));
    }
}

# A token is the HMAC-SHA256 of one track's folder and the expiry, as in Bunny's token authentication.
sub marquee_check_signature {
    # A player may reorder the parameters, and escape them differently.
    if (req.url !~ {"(?x) ^/cdn/([a-z0-9][a-z0-9.-]*)/[a-z0-9]+\.mp4 (?=\?) (?=.*[?&]token=HS256-[\w-]{43}(&|$))
        (?=.*[?&]token_ignore_params=true(&|$)) (?=.*[?&]token_path=(/|%2[Ff])cdn(/|%2[Ff])\1(/|%2[Ff])(&|$))
        (?=.*[?&]expires=[0-9]{1,12}(&|$))"}) {
        return (synth(403, "The URL is not signed"));
    }
    call marquee_keys;
    set req.http.Marquee-Folder = regsub(req.url, "^(/cdn/[^/]+/).*", "\1");
    set req.http.Marquee-Message = req.http.Marquee-Folder + req.http.Marquee-Expires
        + "token_ignore_params=true&token_path=" + req.http.Marquee-Folder;
    # Comparing digests keeps the time of the comparison from telling how much of a token is right.
    set req.http.Marquee-Token = digest.hash_sha256(regsub(req.url, "^.*?[?&]token=HS256-([^&]*).*", "\1"));
    call marquee_try_key;
    if (req.http.Marquee-Token != "valid") {
        set req.http.Marquee-Key = req.http.Marquee-Second-Key;
        call marquee_try_key;
    }
    unset req.http.Marquee-Key;
    unset req.http.Marquee-Second-Key;
    if (req.http.Marquee-Token != "valid") {
        return (synth(403, "The signature is wrong"));
    }
}

sub marquee_try_key {
    if (req.http.Marquee-Key != "" && req.http.Marquee-Token == digest.hash_sha256(blob.transcode(HEX, BASE64URLNOPAD,
        encoded = regsub(digest.hmac_sha256(req.http.Marquee-Key, req.http.Marquee-Message), "^0x", "")))) {
        set req.http.Marquee-Token = "valid";
    }
}

sub vcl_recv {
    if (req.method == "OPTIONS") {
        return (synth(204));
    }
    if (req.method != "GET" && req.method != "HEAD") {
        return (synth(405));
    }
    set req.http.Marquee-Expires = regsub(req.url, "^.*?[?&]expires=([0-9]+).*", "\1");
    call marquee_check_signature;
    call marquee_check_expiry;
    # All viewers share one object.
    set req.url = regsub(req.url, "\?.*", "");
    set req.backend_hint = nodes.backend();
    unset req.http.Authorization;
    unset req.http.Cookie;
    unset req.http.Marquee-Can-Retry;
    return (hash);
}

sub vcl_hash {
    hash_data(req.url);
    return (lookup);
}

sub vcl_backend_fetch {
    call marquee_origin_secret;
    # After these, another node is tried.
    set bereq.connect_timeout = 2s;
    set bereq.first_byte_timeout = 6s;
    set bereq.between_bytes_timeout = 10s;
}

sub vcl_backend_response {
    # Another node may reach the file. A node that sheds load says when to come back.
    if (beresp.status == 503 && beresp.http.Retry-After != "1" && bereq.retries < 2) {
        return (retry);
    }
    if (beresp.status != 200) {
        set beresp.uncacheable = true;
        set beresp.ttl = 1s;
    }
    return (deliver);
}

sub vcl_backend_error {
    if (bereq.retries < 2) {
        return (retry);
    }
    set beresp.http.Cache-Control = "no-store";
    set beresp.ttl = 0s;
    set beresp.grace = 0s;
    return (deliver);
}

sub vcl_deliver {
    set resp.http.Access-Control-Allow-Origin = "*";
}

sub vcl_synth {
    set resp.http.Access-Control-Allow-Origin = "*";
    set resp.http.Access-Control-Allow-Headers = "*";
    set resp.http.Access-Control-Max-Age = "86400";
    set resp.http.Cache-Control = "no-store";
    return (deliver);
}
