//! What is never shown: passwords, keys, and the addresses of people.

use super::item::Item;
use crate::data::import;

/// Parts of keys that name something secret. `[secrets]` in `models/*/import.toml` has more.
const SECRET: [&str; 23] = [
    "passw",
    "passphrase",
    "secret",
    "auth_pass",
    "requirepass",
    "masterauth",
    "primaryauth",
    "sst_auth",
    "credentials",
    "api_key",
    "apikey",
    "access_key",
    "auth_token",
    "bearer_token",
    "private_key",
    "api_token",
    "bot_token",
    "webhook",
    "api_url",
    "routing_key",
    "service_key",
    "certificatekey",
    "tlsbootstraptoken",
];

/// Is this the key of a password, or of something like it?
pub(super) fn is_secret_key(key: &str) -> bool {
    let key = key.to_ascii_lowercase().replace('-', "_");
    if import::all().any(|data| data.secrets.keys.contains(&key)) {
        return true;
    }
    let is_file = ["file", "path", "_dir"]
        .iter()
        .any(|end| key.ends_with(end));
    let ends = ["pass", "pwd", "_pw", "_pin", "_token", "_cookie"];
    let of_systems = import::all().flat_map(|data| &data.secrets.key_parts);
    let mut parts = of_systems.map(String::as_str).chain(SECRET);
    !is_file && (ends.iter().any(|end| key.ends_with(end)) || parts.any(|part| key.contains(part)))
}

/// Does a text have a password in it: `--requirepass abc`, `user:abc@host`?
pub fn has_secret(text: &str) -> bool {
    // A token with which a node joins Kubernetes; its key, `token`, is a time to Corosync.
    let is_part = |part: &str, length| {
        part.len() == length && part.bytes().all(|c| c.is_ascii_alphanumeric())
    };
    if text
        .split_once('.')
        .is_some_and(|(id, secret)| is_part(id, 6) && is_part(secret, 16))
    {
        return true;
    }
    let mut words = text
        .split([' ', '\t', ';', '&', '?', ',', '"', '\'', '[', ']'])
        .filter(|word| !word.is_empty())
        .peekable();
    let mut clients = import::all().flat_map(|data| &data.secrets.password_clients);
    let asks_with_password = clients.any(|client| text.contains(client));
    // `pcs host auth -u USER -p WORD`
    if ["-u", "-p"]
        .iter()
        .all(|option| words.clone().any(|word| word == *option))
    {
        return true;
    }
    while let Some(word) = words.next() {
        // `redis-cli -a WORD`, `curl -u USER:WORD`, `https://host/path?key=WORD`
        let next = words.peek().copied().unwrap_or_default();
        let is_login = ["-u", "--user"].contains(&word) && next.contains(':');
        let is_query = text.contains("://")
            && ["key=", "token=", "api-key="]
                .iter()
                .any(|key| word.starts_with(key));
        if word == "-a" && asks_with_password
            || is_login
            || is_query
            || word.starts_with("--api-key")
        {
            return true;
        }
        let (key, value) = word.split_once(['=', ':']).unwrap_or((word, ""));
        let has_value = !value.is_empty() || !next.is_empty();
        if is_secret_key(key.trim_start_matches('-')) && has_value {
            return true;
        }
        if let Some((_, rest)) = word.split_once("://")
            && let Some((user, _)) = rest.split_once('@')
            && user.contains(':')
        {
            return true;
        }
    }
    false
}

/// `name@example.org`: a person, or a list of them.
fn has_mail_address(text: &str) -> bool {
    text.split([' ', ',', ';', '<', '>', '"', '\''])
        .any(|word| {
            word.split_once('@').is_some_and(|(who, domain)| {
                let letters = |c: char| c.is_ascii_alphanumeric() || "._%+-".contains(c);
                let end = domain.rsplit('.').next().unwrap_or_default();
                !who.is_empty()
                && who.chars().all(letters)
                && domain.contains('.')
                && domain.chars().all(letters)
                && (2..=24).contains(&end.len())
                && end.chars().all(|c| c.is_ascii_alphabetic())
                // `getty@tty1.service` is nobody.
                && !["service", "socket", "timer", "target"].contains(&end)
            })
        })
}

/// Is what an item says nobody's business?
pub fn is_secret(path: &str, item: &Item) -> bool {
    let keys = [item.key.as_str(), item.name.as_str()];
    let last = path.rsplit('.').next().unwrap_or_default();
    let is_login = item.key == "stats" && item.name == "auth";
    // For Corosync a token is a time.
    let is_token = item.key == "token" && item.number().is_none() && item.seconds().is_none();
    is_login
        || is_token && !item.value.is_empty()
        || keys.into_iter().chain([last]).any(is_secret_key)
        || has_secret(&item.value)
        || has_mail_address(&item.value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_and_people_are_secret_and_times_are_not() {
        for key in [
            "auth_pass",
            "StoragePass",
            "os_password",
            "shared-secret",
            "requirepass",
        ] {
            assert!(is_secret_key(key), "{key}");
        }
        for key in [
            "token",
            "passive",
            "pass_through",
            "bypass_mode",
            "password_file",
        ] {
            assert!(!is_secret_key(key), "{key}");
        }
        assert!(has_secret("redis-server --requirepass abc"));
        assert!(has_secret("mysql://root:abc@db/x"));
        assert!(!has_secret("http://10.0.0.1:8500"));
        assert!(has_mail_address("Ops <ops@example.org>"));
        assert!(!has_mail_address("quic4@:443"));
        assert!(!has_mail_address("127.0.0.1:7000@17000"));
    }
}
