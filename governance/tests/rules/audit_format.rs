//! Checks the code against the test vectors in `docs/reference/audit-format.md`.

use governance::audit::{
    Checkpoint, Hash, Header, Line, PublicKey, Seal, SealedEntry, SigningKey, Verifier, Writer, link,
};
use serde_json::Value;

const DOCS: &str = include_str!("../../../docs/reference/audit-format.md");

/// Returns the first code block in `language` that follows the text `after`.
fn code_block(after: &str, language: &str) -> &'static str {
    let (_, rest) = DOCS.split_once(after).unwrap();
    let (_, rest) = rest.split_once(&format!("```{language}\n")).unwrap();
    rest.split_once("```").unwrap().0
}

/// Returns the values for `name` in a block of `name value` lines.
fn values(block: &'static str, name: &str) -> Vec<&'static str> {
    block.lines().filter_map(|line| line.strip_prefix(name)).map(str::trim_start).collect()
}

/// Returns the header and the lines of the first export that follows the text `after`.
fn export(after: &str) -> (Header, impl Iterator<Item = &'static str>) {
    let mut lines = code_block(after, "jsonl").lines();
    (Header::read(lines.next().unwrap().as_bytes()).unwrap(), lines)
}

#[test]
fn the_documented_events_have_the_documented_bytes_digests_and_hashes() {
    let vectors = code_block("## Test vectors", "text");
    let [canonical, digests, hashes] = ["canonical ", "digest ", "hash "].map(|name| values(vectors, name));
    assert_eq!((canonical.len(), digests.len(), hashes.len()), (3, 3, 3));
    let mut before = Hash::GENESIS;
    for ((canonical, digest), hash) in canonical.into_iter().zip(digests).zip(hashes) {
        let line = format!("{},\"hash\":\"{hash}\"}}", canonical.strip_suffix('}').unwrap());
        let Ok(Line::Event(entry, stored)) = Line::read(line.as_bytes()) else { panic!("{line}") };
        assert_eq!(String::from_utf8(entry.canonical()).unwrap(), canonical);
        assert_eq!(entry.digest().to_string(), digest);
        before = link(before, entry.digest());
        assert_eq!((before.to_string().as_str(), before), (hash, stored));
    }
}

#[test]
fn documented_key_signs_the_documented_checkpoint() {
    let vectors = code_block("A checkpoint of the third", "text");
    let value = |name| values(vectors, name)[0];
    let secret: Hash = value("secret ").parse().unwrap();
    let key = SigningKey::from_bytes(&secret.0);
    let public: PublicKey = code_block("A checkpoint of the third", "pem").parse().unwrap();
    assert_eq!((key.public(), public.to_string().as_str()), (public, code_block("A checkpoint of the third", "pem")));
    assert_eq!(public.id().to_string(), value("key "));
    let (header, _) = export("The export of these three");
    let Checkpoint { organization, sequence, hash, at, .. } = header.head;
    assert_eq!(Checkpoint::sign(organization, sequence, hash, at, &key), header.head);
    assert_eq!(header.head.signature.to_string(), value("signature "));
    assert_eq!(header.head.verify(&public), Ok(()));
}

#[test]
fn the_documented_exports_are_intact() {
    for (after, included, erased) in [("The export of these three", 1, 0), (ERASED_EXPORT_INTRO, 3, 2)] {
        let (header, lines) = export(after);
        let mut verifier = Verifier::new(&header, header.public_key, vec![header.head]).unwrap();
        for line in lines {
            verifier.read(line.as_bytes()).unwrap();
        }
        let intact = verifier.finish().unwrap();
        assert_eq!((intact.shown, intact.erased, intact.omitted), (included, erased, 2));
        assert_eq!((intact.checkpoints, intact.witnesses), (1, 1));
    }
}

/// The sentence in the docs that precedes the export with erased events.
const ERASED_EXPORT_INTRO: &str = "An export with both of her events";

/// Parses a version 1 event from its documented canonical form.
fn parse_entry(canonical: &str) -> SealedEntry {
    let line = format!("{},\"hash\":\"{}\"}}", canonical.strip_suffix('}').unwrap(), Hash::GENESIS);
    let Ok(Line::Event(entry, _)) = Line::read(line.as_bytes()) else { panic!("{line}") };
    *entry
}

#[test]
fn the_documented_event_of_version_2_has_the_documented_digest_and_hash() {
    let vectors = code_block("### Version 2 and erased words", "text");
    let value = |name| values(vectors, name)[0];
    let words: Value = serde_json::from_str(value("words ")).unwrap();
    let mut members: Value = serde_json::from_str(value("hashed ")).unwrap();
    let left = ["words", "version"].map(|name| members.as_object_mut().unwrap().remove(name).unwrap());
    assert_eq!(left, [Value::from(value("w ")), Value::from(2)]);
    members["detail"] = words["detail"].clone();
    members["subject"] = words["subject"].clone();
    let entry =
        SealedEntry { seal: Seal::Salted(value("salt ").parse().unwrap()), ..parse_entry(&members.to_string()) };
    assert_eq!(entry.digest().to_string(), value("digest "));
    let before: Hash = values(code_block("## Test vectors", "text"), "hash ")[2].parse().unwrap();
    assert_eq!(link(before, entry.digest()).to_string(), value("hash "));
}

#[test]
fn documented_key_signs_the_documented_erasures() {
    let secret: Hash = values(code_block("A checkpoint of the third", "text"), "secret ")[0].parse().unwrap();
    let key = SigningKey::from_bytes(&secret.0);
    let vectors = code_block("### Version 2 and erased words", "text");
    let salt = values(vectors, "salt ")[0].parse().unwrap();
    let second = parse_entry(values(code_block("## Test vectors", "text"), "canonical ")[1]);
    let (header, lines) = export(ERASED_EXPORT_INTRO);
    let mut erasure_count = 0;
    for line in lines {
        let Ok(Line::Event(documented, hash)) = Line::read(line.as_bytes()) else { continue };
        let Seal::Erased(_) = documented.seal else { continue };
        let before = if documented.sequence == 2 {
            second.clone()
        } else {
            SealedEntry { subject: "member Ana Ruiz".to_owned(), seal: Seal::Salted(salt), ..(*documented).clone() }
        };
        let erased = before.erased(documented.subject.clone(), documented.detail.clone(), documented.id, &key);
        assert_eq!(erased, *documented);
        let mut writer = Writer::new(&header);
        writer.take();
        writer.event(&erased, hash);
        assert_eq!(String::from_utf8(writer.finish()).unwrap(), format!("{line}\n"));
        erasure_count += 1;
    }
    assert_eq!(erasure_count, 2);
}
