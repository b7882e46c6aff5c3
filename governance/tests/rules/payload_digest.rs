//! Checks the code against the test vectors in `docs/reference/payload-digest.md`.

use governance::payloads::payload::ExactJson;
use governance::{Digest, Payload};

const DOCS: &str = include_str!("../../../docs/reference/payload-digest.md");

#[test]
fn the_documented_payloads_have_the_documented_digests() {
    let (_, vectors) = DOCS.split_once("## Test vectors\n\n```text\n").unwrap();
    let (vectors, _) = vectors.split_once("```").unwrap();
    let mut digests = Vec::new();
    for vector in vectors.split("\n\n") {
        let value = |name: &str| vector.lines().find_map(|line| line.strip_prefix(name)).unwrap().trim_start();
        let json: ExactJson = value("json").parse().unwrap();
        assert_eq!(json.canonical(), value("canonical"));
        let digest = Payload::Json { json, before: None }.digest();
        assert_eq!(digest, Digest::compute(value("canonical")));
        assert_eq!(digest.to_string(), value("digest"));
        digests.push(digest.to_string());
    }
    digests.sort();
    digests.dedup();
    assert_eq!(digests.len(), 6, "different payloads never share a digest");
}
