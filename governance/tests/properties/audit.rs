//! Property tests of the audit log's hash chain.

use crate::properties::config;
use governance::Target;
use governance::audit::{
    Chain, Checkpoint, Fault, FaultKind, Format, Hash, Header, Line, Row, Seal, SealedEntry, SigningKey,
    VerificationSummary, Verifier, Writer, link,
};
use governance::ids::{BreakGlassSessionId, EnvironmentId, EventId, MemberId, OrganizationId, RequestId, TokenId};
use governance::ids::{ClusterId, ProjectId};
use governance::samples::noon;
use proptest::collection::{btree_map, vec};
use proptest::option;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::Duration;
use uuid::Uuid;

const ORGANIZATION: OrganizationId = OrganizationId(Uuid::from_u128(1));

fn any_id<Id: From<Uuid> + std::fmt::Debug>() -> impl Strategy<Value = Id> {
    any::<u128>().prop_map(|number| Uuid::from_u128(number).into())
}

fn any_detail() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        any::<i64>().prop_map(Value::from),
        any::<u64>().prop_map(Value::from),
        any::<f64>().prop_map(Value::from),
        any::<String>().prop_map(Value::from),
    ];
    leaf.prop_recursive(3, 16, 4, |inner| {
        prop_oneof![
            vec(inner.clone(), 0..4).prop_map(Value::from),
            btree_map(any::<String>(), inner, 0..4).prop_map(|members| Value::Object(members.into_iter().collect())),
        ]
    })
}

fn any_target() -> impl Strategy<Value = Target> {
    (option::of(any_id::<ProjectId>()), option::of(any_id::<EnvironmentId>()), option::of(any_id::<ClusterId>()))
        .prop_map(|(project, environment, cluster)| Target { project, environment, cluster })
}

prop_compose! {
    fn any_entry()(
        id in any_id::<EventId>(),
        micros in 0u64..1 << 50,
        actor in option::of(any_id::<MemberId>()),
        token in option::of(any_id::<TokenId>()),
        texts in any::<(String, String)>(),
        target in option::of(any_target()),
        request in option::of(any_id::<RequestId>()),
        session in option::of(any_id::<BreakGlassSessionId>()),
        detail in any_detail(),
        prominent in any::<bool>(),
        salt in option::of(any::<[u8; 32]>()),
    ) -> SealedEntry {
        let at = noon() + Duration::from_micros(micros);
        let (kind, subject) = texts;
        SealedEntry {
            id, organization: ORGANIZATION, sequence: 0, at, actor, token, kind, subject, target, request, session,
            detail, prominent, seal: salt.map_or(Seal::Plain, |salt| Seal::Salted(Hash(salt))),
        }
    }
}

fn build_chain(entries: Vec<SealedEntry>) -> Vec<Row> {
    let mut last = Hash::GENESIS;
    let numbered = entries.into_iter().zip(1..).map(|(entry, sequence)| SealedEntry { sequence, ..entry });
    let row = |entry: SealedEntry| {
        last = link(last, entry.digest());
        (entry, last)
    };
    numbered.map(row).collect()
}

prop_compose! {
    fn any_log()(entries in vec(any_entry(), 1..12)) -> Vec<Row> { build_chain(entries) }
}

fn signing_key() -> SigningKey {
    SigningKey::from_bytes(&[7; 32])
}

/// Returns the export header for a log whose last event has this sequence number and hash.
fn header(sequence: u64, hash: Hash) -> Header {
    Header {
        format: Format::V2,
        organization: ORGANIZATION,
        organization_name: String::new(),
        public_key: signing_key().public(),
        exported_at: noon(),
        first: 1,
        previous: Hash::GENESIS,
        head: Checkpoint::sign(ORGANIZATION, sequence, hash, noon(), &signing_key()),
        filter: Value::Null,
    }
}

/// Writes `rows` as an export, then verifies it line by line against `header`, which describes the untampered log.
fn export_and_verify(rows: &[Row], header: &Header) -> Result<VerificationSummary, Fault> {
    let mut writer = Writer::new(header);
    writer.take();
    rows.iter().for_each(|(entry, hash)| writer.event(entry, *hash));
    let mut verifier = Verifier::new(header, signing_key().public(), Vec::new())?;
    for line in writer.finish().split_inclusive(|byte| *byte == b'\n') {
        verifier.read(line)?;
    }
    verifier.finish()
}

prop_compose! {
    /// Generates erasures to apply in order: an event's index with its replacement subject, detail and ID.
    fn any_erasures()(
        erasures in vec((any::<prop::sample::Index>(), any::<String>(), any_detail(), any_id::<EventId>()), 1..8),
    ) -> Vec<(prop::sample::Index, String, Value, EventId)> { erasures }
}

/// Generates an edit that changes one field of a row.
fn any_edit() -> impl Strategy<Value = fn(&mut Row)> {
    prop::sample::select(vec![
        (|row| row.0.id.0 = flip_last_bit(row.0.id.0)) as fn(&mut Row),
        |row| row.0.sequence += 1,
        |row| row.0.sequence -= 1,
        |row| row.0.at += Duration::from_micros(1),
        |row| row.0.actor = row.0.actor.map_or(Some(MemberId(Uuid::nil())), |_| None),
        |row| row.0.actor = Some(MemberId(row.0.actor.map_or(Uuid::nil(), |id| flip_last_bit(id.0)))),
        |row| row.0.token = row.0.token.map_or(Some(TokenId(Uuid::nil())), |_| None),
        |row| row.0.kind.push('\u{0}'),
        |row| row.0.subject.insert(0, ' '),
        |row| row.0.target = row.0.target.map_or(Some(Target::ORGANIZATION), |_| None),
        |row| row.0.request = row.0.request.map_or(Some(RequestId(Uuid::nil())), |_| None),
        |row| row.0.session = row.0.session.map_or(Some(BreakGlassSessionId(Uuid::nil())), |_| None),
        |row| row.0.detail = json!([row.0.detail]),
        |row| row.0.prominent = !row.0.prominent,
        |row| row.1.0[31] ^= 1,
    ])
}

fn flip_last_bit(id: Uuid) -> Uuid {
    Uuid::from_u128(id.as_u128() ^ 1)
}

/// Verifies the log in two batches. Returns its last sequence number and hash, or the position and kind of the fault.
fn verify_in_two_batches(rows: &[Row], split: usize) -> Result<(u64, Hash), (u64, FaultKind)> {
    let (one, other) = rows.split_at(split);
    let fault = |fault: governance::audit::Fault| (fault.sequence, fault.kind);
    let mut chain = Chain::start(ORGANIZATION);
    chain.check(one).map_err(fault)?;
    let mut chain = Chain::resume(ORGANIZATION, chain.sequence(), chain.hash());
    chain.check(other).map_err(fault)?;
    Ok((chain.sequence(), chain.hash()))
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn entry_bytes_are_canonical_json(entry in any_entry()) {
        prop_assert_eq!(entry.canonical(), serde_json_canonicalizer::to_vec(&entry).unwrap());
    }

    #[test]
    fn export_line_round_trips(log in any_log()) {
        for (entry, hash) in log {
            let mut writer = Writer::new(&header(1, hash));
            writer.take();
            writer.event(&entry, hash);
            let line = writer.finish();
            let Ok(Line::Event(read, stored)) = Line::read(&line) else { panic!("{}", String::from_utf8_lossy(&line)) };
            prop_assert_eq!(read.digest(), entry.digest());
            prop_assert_eq!(stored, hash);
        }
    }

    #[test]
    fn intact_log_verifies_wherever_it_is_split(log in any_log(), split in any::<prop::sample::Index>()) {
        let end = (log.len() as u64, log[log.len() - 1].1);
        prop_assert_eq!(verify_in_two_batches(&log, split.index(log.len() + 1)), Ok(end));
    }

    #[test]
    fn erasures_keep_the_log_intact_and_tampering_is_still_detected(
        mut log in any_log(), erasures in any_erasures(), at in any::<prop::sample::Index>(), edit in any_edit(),
    ) {
        let (length, last) = (log.len(), log[log.len() - 1].1);
        let header = header(length as u64, last);
        let mut erased = BTreeSet::new();
        for (event, subject, detail, new_id) in erasures {
            let event = event.index(length);
            erased.insert(event);
            log[event].0 = log[event].0.clone().erased(subject, detail, new_id, &signing_key());
        }
        prop_assert_eq!(export_and_verify(&log, &header).map(|intact| intact.erased), Ok(erased.len() as u64));
        prop_assert_eq!(verify_in_two_batches(&log, 0), Ok((length as u64, last)));

        let (at, sequence_number) = (at.index(length), at.index(length) as u64 + 1);
        let fault_in = |log: &[Row]| export_and_verify(log, &header).unwrap_err();
        let mut edited = log.clone();
        edit(&mut edited[at]);
        let fault = fault_in(&edited);
        prop_assert_eq!(fault.sequence, sequence_number);
        prop_assert!(matches!(fault.kind, FaultKind::Edited | FaultKind::ForgedErasure), "{}", fault);

        let mut forged = log.clone();
        let stranger = SigningKey::from_bytes(&[9; 32]);
        forged[at].0 = forged[at].0.clone().erased("nobody".to_owned(), Value::Null, EventId(Uuid::nil()), &stranger);
        prop_assert_eq!((fault_in(&forged).sequence, fault_in(&forged).kind), (sequence_number, FaultKind::UnknownKey));
        if let Seal::Erased(erasure) = &mut forged[at].0.seal {
            erasure.key = signing_key().public().id();
        }
        prop_assert_eq!((fault_in(&forged).sequence, fault_in(&forged).kind), (sequence_number, FaultKind::ForgedErasure));

        log.remove(at);
        prop_assert_eq!(fault_in(&log).sequence, sequence_number);
    }

    #[test]
    fn single_edit_is_detected_at_its_position_wherever_the_log_is_split(
        mut log in any_log(), at in any::<prop::sample::Index>(), edit in any_edit(), split in any::<prop::sample::Index>(),
    ) {
        let at = at.index(log.len());
        edit(&mut log[at]);
        let found = (at as u64 + 1, FaultKind::Edited);
        prop_assert_eq!(verify_in_two_batches(&log, 0), Err(found));
        prop_assert_eq!(verify_in_two_batches(&log, split.index(log.len() + 1)), Err(found));
    }
}
