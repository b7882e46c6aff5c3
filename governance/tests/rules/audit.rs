//! Tests of the audit log's hash chain: each kind of tampering is detected and classified.

use chrono::TimeDelta;
use governance::audit::{
    Chain, Checkpoint, Fault, FaultKind, Format, Hash, Header, Line, RetainedHash, Row, Seal, SealedEntry, SigningKey,
    TrustedKeys, VerificationSummary, Verifier, Writer, link,
};
use governance::ids::{BreakGlassSessionId, EventId, OrganizationId, RequestId, TokenId};
use governance::samples::{ANA, API, BO, EU_1, PRODUCTION, noon};
use governance::wire::audit::{VerificationStatus, VerificationView};
use governance::{Target, Timestamp};
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

const NORTHWIND: OrganizationId = OrganizationId(Uuid::from_u128(0xa1));
const CONTOSO: OrganizationId = OrganizationId(Uuid::from_u128(0xb2));
const EVENT_COUNT: u64 = 100;

fn event_time(sequence: u64) -> Timestamp {
    noon() + Duration::from_micros(sequence * 1_000_001)
}

fn entry(organization: OrganizationId, sequence: u64) -> SealedEntry {
    let id = |kind: u128| Uuid::from_u128((kind << 64) + u128::from(sequence));
    SealedEntry {
        id: EventId(id(7)),
        organization,
        sequence,
        at: event_time(sequence),
        actor: (!sequence.is_multiple_of(3)).then_some(ANA),
        token: sequence.is_multiple_of(5).then(|| TokenId(id(8))),
        kind: "request.reviewed".to_owned(),
        subject: format!("#{sequence} release.deploy to api / production"),
        target: Some(Target { project: Some(API), environment: Some(PRODUCTION), cluster: None }),
        request: Some(RequestId(id(9))),
        session: None,
        detail: json!({ "verdict": "approve", "comment": format!("fine – {sequence}") }),
        prominent: false,
        // Mix unsalted (version 1) and salted (version 2) events, as in a log that began before salts existed.
        seal: if sequence.is_multiple_of(2) { Seal::Salted(Hash([8; 32])) } else { Seal::Plain },
    }
}

/// Links the entries into a hash chain, as the audit log does.
fn build_chain(entries: impl IntoIterator<Item = SealedEntry>) -> Vec<Row> {
    let mut last = Hash::GENESIS;
    let row = |entry: SealedEntry| {
        last = link(last, entry.digest());
        (entry, last)
    };
    entries.into_iter().map(row).collect()
}

fn log_of(organization: OrganizationId) -> Vec<Row> {
    build_chain((1..=EVENT_COUNT).map(|sequence| entry(organization, sequence)))
}

fn log() -> Vec<Row> {
    log_of(NORTHWIND)
}

fn key() -> SigningKey {
    SigningKey::from_bytes(&[7; 32])
}

fn checkpoint_of(row: &Row) -> Checkpoint {
    Checkpoint::sign(row.0.organization, row.0.sequence, row.1, event_time(1000), &key())
}

fn header(rows: &[Row]) -> Header {
    Header {
        format: Format::V2,
        organization: NORTHWIND,
        organization_name: "Northwind".to_owned(),
        public_key: key().public(),
        exported_at: event_time(2000),
        first: 1,
        previous: Hash::GENESIS,
        head: checkpoint_of(rows.last().unwrap()),
        filter: Value::Null,
    }
}

/// Verifies the rows as an export whose header comes from the untampered log.
fn verify_export(rows: &[Row]) -> Result<VerificationSummary, Fault> {
    let mut verifier = Verifier::new(&header(&log()), key().public(), Vec::new())?;
    for (entry, hash) in rows {
        verifier.verify_line(Line::Event(Box::new(entry.clone()), *hash))?;
    }
    verifier.finish()
}

/// Verifies the rows as the server does, against the organization's event count.
fn verify_stored(rows: &[Row]) -> Result<(), Fault> {
    let mut chain = Chain::start(NORTHWIND);
    chain.check(rows)?;
    chain.check_head(EVENT_COUNT)
}

fn unwrap_fault<T: std::fmt::Debug>(result: Result<T, Fault>) -> (FaultKind, u64) {
    let fault = result.unwrap_err();
    (fault.kind, fault.sequence)
}

/// Tampers with the log and returns the fault. Asserts that export and database verification agree.
fn fault_after(tamper: impl Fn(&mut Vec<Row>)) -> (FaultKind, u64) {
    let mut rows = log();
    tamper(&mut rows);
    let (exported, stored) = (unwrap_fault(verify_export(&rows)), unwrap_fault(verify_stored(&rows)));
    assert_eq!(exported, stored, "an export and the database are judged alike");
    stored
}

/// Renumbers the rows by position, as an attacker would to hide a gap or a duplicate.
fn renumber(rows: &mut [Row]) {
    for (row, sequence) in rows.iter_mut().zip(1..) {
        row.0.sequence = sequence;
    }
}

fn forged_entry(sequence: u64) -> SealedEntry {
    SealedEntry { id: EventId(Uuid::from_u128(0xf)), actor: Some(BO), ..entry(NORTHWIND, sequence) }
}

#[test]
fn untampered_log_is_intact() {
    let intact = verify_export(&log()).unwrap();
    assert_eq!((intact.first, intact.last, intact.events(), intact.checkpoints), (1, EVENT_COUNT, EVENT_COUNT, 1));
    assert_eq!(verify_stored(&log()), Ok(()));
}

#[test]
fn edit_of_any_field_is_detected() {
    type Edit = fn(&mut Row);
    let edits: &[(&str, Edit)] = &[
        ("id", |row| row.0.id = EventId(Uuid::nil())),
        ("sequence, down", |row| row.0.sequence = 3),
        ("sequence, up", |row| row.0.sequence = 70),
        ("sequence, far up", |row| row.0.sequence = u64::MAX),
        ("at", |row| row.0.at += Duration::from_micros(1)),
        ("actor", |row| row.0.actor = Some(BO)),
        ("actor, removed", |row| row.0.actor = None),
        ("token", |row| row.0.token = None),
        ("kind", |row| row.0.kind = "request.rejected".to_owned()),
        ("subject", |row| row.0.subject.push('.')),
        ("target", |row| row.0.target = None),
        ("target's cluster", |row| row.0.target = row.0.target.map(|target| Target { cluster: Some(EU_1), ..target })),
        ("request", |row| row.0.request = None),
        ("session", |row| row.0.session = Some(BreakGlassSessionId(Uuid::nil()))),
        ("detail", |row| row.0.detail["comment"] = json!("never")),
        ("detail, removed", |row| row.0.detail = Value::Null),
        ("detail, added to", |row| row.0.detail["more"] = json!(1)),
        ("prominent", |row| row.0.prominent = true),
        ("hash", |row| row.1 = Hash([1; 32])),
    ];
    for (field, edit) in edits {
        for sequence in [10, 55, EVENT_COUNT] {
            let row = sequence as usize - 1;
            assert_eq!(
                fault_after(|rows| edit(&mut rows[row])),
                (FaultKind::Edited, sequence),
                "{field} of #{sequence}"
            );
        }
    }
    assert_eq!(fault_after(|rows| rows[49].0.organization = CONTOSO), (FaultKind::Foreign, 50));
}

#[test]
fn edit_with_a_recomputed_hash_is_detected_at_the_next_event() {
    let edit = |rows: &mut Vec<Row>| {
        rows[49].0.subject.push('.');
        rows[49].1 = link(rows[48].1, rows[49].0.digest());
    };
    assert_eq!(fault_after(edit), (FaultKind::Edited, 51));
}

/// Replaces the event's subject and detail, as an erasure does.
fn erase_row(row: &mut Row, key: &SigningKey) {
    let new_id = EventId(Uuid::from_u128(0xe));
    row.0 = row.0.clone().erased("Erased person 1".to_owned(), json!({ "verdict": "approve" }), new_id, key);
}

/// Signs an erased event again with `key`.
fn signed_by(entry: &SealedEntry, key: &SigningKey) -> SealedEntry {
    entry.clone().erased(entry.subject.clone(), entry.detail.clone(), entry.id, key)
}

#[test]
fn erased_events_leave_the_log_intact_and_are_counted() {
    let mut rows = log();
    // Row 49 is salted (version 2). Row 50 is unsalted (version 1) and is erased twice.
    for row in [49, 50, 50, 99] {
        erase_row(&mut rows[row], &key());
    }
    assert_eq!(verify_stored(&rows), Ok(()));
    let intact = verify_export(&rows).unwrap();
    assert_eq!((intact.events(), intact.erased), (EVENT_COUNT, 3));
    let digests = |rows: &[Row]| rows.iter().map(|row| row.0.digest()).collect::<Vec<_>>();
    assert_eq!(digests(&rows), digests(&log()));
    let keeps_id = |row: usize| rows[row].0.id == log()[row].0.id;
    assert_eq!((keeps_id(49), keeps_id(50)), (true, false), "only version 1 needs another id");
}

#[test]
fn erasure_requires_the_key_and_can_change_only_subject_and_detail() {
    let fault_for = |row: usize, forge: &dyn Fn(&mut SealedEntry)| {
        let mut rows = log();
        erase_row(&mut rows[row], &key());
        forge(&mut rows[row].0);
        unwrap_fault(verify_export(&rows))
    };
    let stranger = SigningKey::from_bytes(&[9; 32]);
    for (row, sequence) in [(48, 49), (49, 50)] {
        let forged = (FaultKind::ForgedErasure, sequence);
        assert_eq!(fault_for(row, &|entry| entry.subject.push('.')), forged);
        assert_eq!(fault_for(row, &|entry| entry.detail = Value::Null), forged);
        let resign = |entry: &mut SealedEntry| *entry = signed_by(entry, &stranger);
        assert_eq!(fault_for(row, &resign), (FaultKind::UnknownKey, sequence));
        let disguise = |entry: &mut SealedEntry| {
            resign(entry);
            let Seal::Erased(erasure) = &mut entry.seal else { panic!("{entry:?}") };
            erasure.key = key().public().id();
        };
        assert_eq!(fault_for(row, &disguise), forged);
        let other = |entry: &mut SealedEntry| {
            let Seal::Erased(erasure) = &mut entry.seal else { panic!("{entry:?}") };
            let (RetainedHash::Digest(left) | RetainedHash::Words(left)) = &mut erasure.left;
            *left = Hash([1; 32]);
        };
        assert_eq!(fault_for(row, &other), (FaultKind::Edited, sequence));
    }
    // The original digest still covers the actor, action and time, even if the key signs other values.
    let rewrite = |entry: &mut SealedEntry| {
        entry.actor = Some(BO);
        *entry = signed_by(entry, &key());
    };
    assert_eq!(fault_for(49, &rewrite), (FaultKind::Edited, 50));
}

#[test]
fn deleted_events_are_reported_as_missing() {
    assert_eq!(fault_after(|rows| drop(rows.remove(0))), (FaultKind::Missing, 1));
    assert_eq!(fault_after(|rows| drop(rows.remove(49))), (FaultKind::Missing, 50));
    assert_eq!(fault_after(|rows| drop(rows.drain(9..90))), (FaultKind::Missing, 10));
}

#[test]
fn deleted_events_are_reported_as_missing_after_renumbering() {
    for (from, to) in [(0, 1), (49, 50), (49, 80)] {
        let tamper = |rows: &mut Vec<Row>| {
            rows.drain(from..to);
            renumber(rows);
        };
        assert_eq!(fault_after(tamper), (FaultKind::Missing, from as u64 + 1), "{from}..{to}");
    }
}

#[test]
fn truncated_log_is_reported_as_cut() {
    assert_eq!(fault_after(|rows| drop(rows.pop())), (FaultKind::Cut, EVENT_COUNT));
    assert_eq!(fault_after(|rows| rows.truncate(10)), (FaultKind::Cut, 11));
    assert_eq!(fault_after(Vec::clear), (FaultKind::Cut, 1));
}

#[test]
fn inserted_event_is_detected() {
    for place in [0, 49, 99] {
        let sequence = place as u64 + 1;
        let tamper = |rows: &mut Vec<Row>| rows.insert(place, (forged_entry(sequence), Hash([2; 32])));
        assert_eq!(fault_after(tamper), (FaultKind::Inserted, sequence));
        let renumbered = |rows: &mut Vec<Row>| {
            tamper(rows);
            renumber(rows);
        };
        assert_eq!(fault_after(renumbered), (FaultKind::Inserted, sequence), "renumbered");
    }
}

#[test]
fn inserted_event_with_a_valid_hash_is_detected() {
    let tamper = |rows: &mut Vec<Row>| {
        let entry = forged_entry(50);
        let hash = link(rows[48].1, entry.digest());
        rows.insert(49, (entry, hash));
    };
    assert_eq!(fault_after(tamper), (FaultKind::Inserted, 50));
    let renumbered = |rows: &mut Vec<Row>| {
        tamper(rows);
        renumber(rows);
    };
    assert_eq!(fault_after(renumbered), (FaultKind::Inserted, 50));
}

#[test]
fn several_inserted_events_are_detected() {
    let tamper = |rows: &mut Vec<Row>| {
        rows.splice(49..49, (50..60).map(|sequence| (forged_entry(sequence), Hash([3; 32]))));
        renumber(rows);
    };
    assert_eq!(fault_after(tamper), (FaultKind::Inserted, 50));
}

#[test]
fn duplicated_event_is_reported_as_inserted() {
    let beside = |rows: &mut Vec<Row>| rows.insert(50, rows[49].clone());
    assert_eq!(fault_after(beside), (FaultKind::Inserted, 51));
    let further_on = |rows: &mut Vec<Row>| rows.insert(60, rows[49].clone());
    assert_eq!(fault_after(further_on), (FaultKind::Inserted, 61));
}

#[test]
fn swapped_adjacent_events_are_reported_as_reordered() {
    let with_their_hashes = |rows: &mut Vec<Row>| rows.swap(49, 50);
    assert_eq!(fault_after(with_their_hashes), (FaultKind::Reordered, 50));
    let without = |rows: &mut Vec<Row>| {
        let (one, other) = (rows[49].0.clone(), rows[50].0.clone());
        (rows[49].0, rows[50].0) = (other, one);
    };
    assert_eq!(fault_after(without), (FaultKind::Reordered, 50));
    for swap in [with_their_hashes as fn(&mut Vec<Row>), without] {
        let renumbered = |rows: &mut Vec<Row>| {
            swap(rows);
            renumber(rows);
        };
        assert_eq!(fault_after(renumbered), (FaultKind::Reordered, 50), "renumbered");
    }
}

#[test]
fn moved_event_is_reported_as_reordered() {
    let back = |rows: &mut Vec<Row>| {
        let row = rows.remove(79);
        rows.insert(49, row);
    };
    assert_eq!(fault_after(back), (FaultKind::Reordered, 50));
    let forth = |rows: &mut Vec<Row>| {
        let row = rows.remove(49);
        rows.insert(79, row);
    };
    assert_eq!(fault_after(forth), (FaultKind::Reordered, 50));
    for moved in [back as fn(&mut Vec<Row>), forth] {
        let renumbered = |rows: &mut Vec<Row>| {
            moved(rows);
            renumber(rows);
        };
        assert_eq!(fault_after(renumbered), (FaultKind::Reordered, 50), "renumbered");
    }
}

#[test]
fn event_moved_far_earlier_is_reordered_and_far_later_is_missing() {
    let back = |rows: &mut Vec<Row>| {
        let row = rows.remove(98);
        rows.insert(4, row);
    };
    assert_eq!(fault_after(back), (FaultKind::Reordered, 5));
    let forth = |rows: &mut Vec<Row>| {
        let row = rows.remove(4);
        rows.insert(98, row);
    };
    assert_eq!(fault_after(forth), (FaultKind::Missing, 5));
}

#[test]
fn events_of_another_organization_are_reported_as_foreign() {
    let others = log_of(CONTOSO);
    assert_eq!(fault_after(|rows| rows[49] = others[49].clone()), (FaultKind::Foreign, 50));
    let disguised = |rows: &mut Vec<Row>| {
        rows[49] = others[49].clone();
        rows[49].0.organization = NORTHWIND;
    };
    assert_eq!(fault_after(disguised), (FaultKind::Edited, 50));
    assert_eq!(fault_after(|rows| *rows = log_of(CONTOSO)), (FaultKind::Foreign, 1));
}

#[test]
fn rewritten_log_reports_the_range_since_the_last_valid_checkpoint() {
    let rows = log();
    let mut entries: Vec<SealedEntry> = rows.iter().map(|row| row.0.clone()).collect();
    entries[59].actor = Some(BO);
    let rewritten = build_chain(entries);
    assert_eq!(unwrap_fault(verify_export(&rewritten)), (FaultKind::CheckpointMismatch, 1));
    let mut chain = Chain::start(NORTHWIND);
    for (signed, end) in [(40, 40), (80, 80)] {
        chain.check(&rewritten[chain.sequence() as usize..end]).unwrap();
        let checkpoint = checkpoint_of(&rows[signed - 1]);
        let checked = chain.check_checkpoint(&checkpoint, &key().public());
        if signed == 40 {
            checked.unwrap();
        } else {
            let fault = checked.unwrap_err();
            assert_eq!((fault.kind, fault.sequence), (FaultKind::CheckpointMismatch, 41));
            assert!(fault.description.ends_with("The change is among #41 to #80"), "{fault}");
        }
    }
}

#[test]
fn checkpoint_with_an_invalid_signature_is_reported_as_forged() {
    let rows = log();
    let genuine = checkpoint_of(&rows[99]);
    assert_eq!(genuine.verify(&key().public()), Ok(()));
    type Forge = fn(&mut Checkpoint);
    let forgeries: &[Forge] = &[
        |it| it.organization = CONTOSO,
        |it| it.sequence = 99,
        |it| it.hash = Hash([4; 32]),
        |it| it.at += Duration::from_micros(1),
        |it| it.signature = Checkpoint::sign(CONTOSO, 1, Hash::GENESIS, noon(), &key()).signature,
    ];
    for forge in forgeries {
        let mut checkpoint = genuine;
        forge(&mut checkpoint);
        assert_eq!(unwrap_fault(checkpoint.verify(&key().public())).0, FaultKind::ForgedCheckpoint, "{checkpoint:?}");
        let header = Header { head: checkpoint, ..header(&rows) };
        let begun = Verifier::new(&header, key().public(), Vec::new());
        assert_eq!(unwrap_fault(begun).0, FaultKind::ForgedCheckpoint);
    }
}

#[test]
fn export_signed_by_another_key_is_reported_as_unknown_key_not_forged() {
    let other_key = SigningKey::from_bytes(&[9; 32]);
    let head = Checkpoint::sign(NORTHWIND, EVENT_COUNT, log()[99].1, noon(), &other_key);
    let header = Header { head, public_key: other_key.public(), ..header(&log()) };
    assert_eq!(unwrap_fault(Verifier::new(&header, key().public(), Vec::new())), (FaultKind::UnknownKey, EVENT_COUNT));
    assert_eq!(unwrap_fault(head.verify(&key().public())), (FaultKind::UnknownKey, EVENT_COUNT));
    assert!(Verifier::new(&header, header.public_key, Vec::new()).is_ok(), "it fits in itself");
    // An export that names a known key's id, but is signed with another key, is a forgery.
    let disguised = Header { head: Checkpoint { key: key().public().id(), ..head }, ..header };
    assert_eq!(
        unwrap_fault(Verifier::new(&disguised, key().public(), Vec::new())),
        (FaultKind::ForgedCheckpoint, EVENT_COUNT)
    );
}

#[test]
fn checkpoint_signed_by_a_former_key_is_verified_with_that_key() {
    let rows = log();
    let (former, stranger) = (SigningKey::from_bytes(&[8; 32]), SigningKey::from_bytes(&[9; 32]));
    let sign_checkpoint = |by: &SigningKey| Checkpoint::sign(NORTHWIND, 30, rows[29].1, noon(), by);
    let keys = TrustedKeys::from_iter([key().public(), former.public()]);
    let verified = |keys: TrustedKeys, line: Checkpoint, witness: Checkpoint| {
        let mut verifier = Verifier::new(&header(&rows), keys, vec![witness])?;
        for (entry, hash) in &rows {
            verifier.verify_line(Line::Event(Box::new(entry.clone()), *hash))?;
            if entry.sequence == line.sequence {
                verifier.verify_line(Line::Checkpoint(line))?;
            }
        }
        verifier.finish()
    };
    let intact = verified(keys.clone(), sign_checkpoint(&former), sign_checkpoint(&former)).unwrap();
    assert_eq!((intact.checkpoints, intact.witnesses), (2, 1));
    let unknown = (FaultKind::UnknownKey, 30);
    assert_eq!(unwrap_fault(verified(keys.clone(), sign_checkpoint(&former), sign_checkpoint(&stranger))), unknown);
    assert_eq!(unwrap_fault(verified(keys.clone(), sign_checkpoint(&stranger), sign_checkpoint(&former))), unknown);
    assert_eq!(
        unwrap_fault(verified(key().public().into(), sign_checkpoint(&key()), sign_checkpoint(&former))),
        unknown
    );
    let disguised = Checkpoint { key: former.public().id(), ..sign_checkpoint(&stranger) };
    assert_eq!(unwrap_fault(verified(keys, sign_checkpoint(&former), disguised)), (FaultKind::ForgedCheckpoint, 30));
    let fault = TrustedKeys::default().verify(&sign_checkpoint(&former)).unwrap_err();
    assert!(fault.description.contains(&former.public().id().to_string()), "{fault}");
}

#[test]
fn verification_message_says_how_much_of_the_log_was_checked() {
    let view = |swept: u64, swept_at: Option<i64>| VerificationView {
        status: VerificationStatus::Intact,
        count: 250,
        verified: 240,
        checked_at: Some(noon()),
        swept,
        swept_at: swept_at.map(|before| noon() - TimeDelta::minutes(before)),
        checkpoint: None,
        key: None,
        unsigned: None,
        fault: None,
        found_at: None,
        advice: None,
    };
    assert_eq!(view(0, Some(0)).summary(), "The whole audit log is verified, up to #240. Nothing was changed.");
    for swept_at in [None, Some(5)] {
        let message = view(100, swept_at).summary();
        assert!(
            message.contains("from #1 to #100, and new events up to #240.") && !message.contains("whole"),
            "{message}"
        );
    }
    let never = VerificationView { checked_at: None, ..view(0, None) };
    assert_eq!(never.summary(), "The audit log hasn't been verified yet.");
}

#[test]
fn checkpoint_must_directly_follow_the_event_it_signs() {
    let rows = log();
    let verify_at = |signed: usize, after: usize| {
        let mut chain = Chain::start(NORTHWIND);
        chain.check(&rows[..after]).unwrap();
        chain.check_checkpoint(&checkpoint_of(&rows[signed - 1]), &key().public())
    };
    assert_eq!(verify_at(40, 40), Ok(()));
    assert_eq!(unwrap_fault(verify_at(40, 30)), (FaultKind::Missing, 31));
    assert_eq!(unwrap_fault(verify_at(40, 50)), (FaultKind::Reordered, 40));
    let foreign = checkpoint_of(&log_of(CONTOSO)[0]);
    let mut chain = Chain::start(NORTHWIND);
    chain.check(&rows[..1]).unwrap();
    assert_eq!(unwrap_fault(chain.check_checkpoint(&foreign, &key().public())), (FaultKind::Foreign, 1));
}

#[test]
fn checkpoint_saved_outside_the_log_must_match_the_chain() {
    let rows = log();
    let verified = |witness: Checkpoint| {
        let mut verifier = Verifier::new(&header(&rows), key().public(), vec![witness])?;
        for (entry, hash) in &rows {
            verifier.verify_line(Line::Event(Box::new(entry.clone()), *hash))?;
        }
        verifier.finish()
    };
    assert_eq!(verified(checkpoint_of(&rows[29])).unwrap().witnesses, 1);
    let other = Checkpoint::sign(NORTHWIND, 30, Hash([5; 32]), noon(), &key());
    assert_eq!(unwrap_fault(verified(other)), (FaultKind::CheckpointMismatch, 1));
    let newer = Checkpoint::sign(NORTHWIND, EVENT_COUNT + 20, Hash([5; 32]), noon(), &key());
    assert_eq!(unwrap_fault(verified(newer)), (FaultKind::Cut, EVENT_COUNT + 1));
    assert_eq!(unwrap_fault(verified(checkpoint_of(&log_of(CONTOSO)[29]))), (FaultKind::Foreign, 30));
}

/// Returns a partial export that starts at #11 and includes only every tenth event.
fn partial_export(rows: &[Row]) -> (Header, Vec<String>) {
    let header = Header { first: 11, previous: rows[9].1, filter: json!({ "every": 10 }), ..header(rows) };
    let mut writer = Writer::new(&header);
    for (entry, hash) in &rows[10..] {
        match entry.sequence % 10 {
            0 => writer.event(entry, *hash),
            _ => writer.omit(entry.sequence, entry.digest()),
        }
        if entry.sequence == 55 {
            writer.checkpoint(&checkpoint_of(&rows[54]));
        }
    }
    let text = String::from_utf8(writer.finish()).unwrap();
    let mut lines = text.lines().map(str::to_owned);
    assert_eq!(Header::read(lines.next().unwrap().as_bytes()), Ok(header.clone()));
    (header, lines.collect())
}

fn verify_lines(header: &Header, lines: &[String]) -> Result<VerificationSummary, Fault> {
    let mut verifier = Verifier::new(header, key().public(), Vec::new())?;
    for line in lines {
        verifier.read(line.as_bytes())?;
    }
    verifier.finish()
}

#[test]
fn partial_export_is_verified_with_the_digests_of_omitted_events() {
    let (header, lines) = partial_export(&log());
    let intact = verify_lines(&header, &lines).unwrap();
    let counts = (intact.first, intact.last, intact.shown, intact.omitted, intact.checkpoints);
    assert_eq!(counts, (11, 100, 9, 81, 2));
}

#[test]
fn unreadable_event_is_exported_and_reported_as_the_fault() {
    let rows = log();
    let mut writer = Writer::new(&header(&rows));
    for (entry, hash) in &rows {
        match entry.sequence {
            40 => writer.unreadable(40, "Event #40 can't be read"),
            _ => writer.event(entry, *hash),
        }
    }
    let text = String::from_utf8(writer.finish()).unwrap();
    let lines: Vec<String> = text.lines().skip(1).map(str::to_owned).collect();
    assert_eq!(lines.len() as u64, EVENT_COUNT, "what follows stands there, too");
    assert_eq!(unwrap_fault(verify_lines(&header(&rows), &lines)), (FaultKind::Unreadable, 40));
}

#[test]
fn tampering_with_a_partial_export_is_detected() {
    let (header, lines) = partial_export(&log());
    let tampered = |tamper: &dyn Fn(&mut Vec<String>)| {
        let mut lines = lines.clone();
        tamper(&mut lines);
        unwrap_fault(verify_lines(&header, &lines))
    };
    let position = |text: &str| lines.iter().position(|line| line.contains(text)).unwrap();
    let event = position("\"sequence\":30,");
    assert_eq!(tampered(&|lines| drop(lines.remove(event))), (FaultKind::Missing, 30));
    assert_eq!(tampered(&|lines| drop(lines.remove(event - 1))), (FaultKind::Missing, 21));
    assert_eq!(tampered(&|lines| drop(lines.pop())), (FaultKind::Cut, 100));
    assert_eq!(tampered(&|lines| lines.insert(event, lines[event - 1].clone())), (FaultKind::Inserted, 21));
    assert_eq!(tampered(&|lines| lines[event] = lines[event].replace("fine", "bad")), (FaultKind::Edited, 30));
    let digest = log()[24].0.digest().to_string();
    let other = Hash::sha256("other").to_string();
    assert_eq!(
        tampered(&|lines| lines[event - 1] = lines[event - 1].replace(&digest, &other)),
        (FaultKind::Edited, 30),
        "it shows at the next hash"
    );
    let checkpoint = position("\"checkpoint\"");
    assert_eq!(tampered(&|lines| lines.swap(checkpoint, checkpoint + 1)), (FaultKind::Reordered, 55));
    let more = String::from_utf8(Vec::from(lines[event].as_bytes())).unwrap();
    assert_eq!(tampered(&|lines| lines.push(more.clone())), (FaultKind::Inserted, 101));
}

#[test]
fn malformed_line_is_reported_with_its_line_number() {
    let (header, lines) = partial_export(&log());
    let tampered = |line: usize, text: String| {
        let mut lines = lines.clone();
        lines[line] = text;
        let fault = verify_lines(&header, &lines).unwrap_err();
        (fault.kind, fault.description)
    };
    let event = &lines[1];
    let unreadable = [
        "{}".to_owned(),
        "[]".to_owned(),
        lines[0].replacen('{', "{\"subject\":\"x\",", 1),
        "{\"omitted\":{\"sequence\":20,\"digests\":[]}}".to_owned(),
        event.replacen('{', "{\"note\":1,", 1),
        event.replacen('{', "{\"actor\":null,", 1),
        event.replace("\"comment\"", "\"comment\":\"\",\"comment\""),
        event.replace("\"hash\":\"", "\"hash\":\"A"),
        event.replacen(".", ".0", 1),
    ];
    for text in unreadable {
        let (kind, message) = tampered(1, text.clone());
        assert_eq!(kind, FaultKind::Unreadable, "{text}");
        assert!(message.starts_with("Line 3, after #19, can't be read: "), "{message}");
    }
    let (kind, message) = tampered(1, event[..100].to_owned());
    assert_eq!(
        (kind, message.as_str()),
        (FaultKind::Cut, "The first missing event is #20: line 3, after #19, is cut off")
    );
}

#[test]
fn inconsistent_header_is_rejected() {
    let header_fault = |header: Header| unwrap_fault(Verifier::new(&header, key().public(), Vec::new()));
    let header = header(&log());
    assert_eq!(header_fault(Header { first: 0, ..header.clone() }), (FaultKind::Unreadable, 0));
    assert_eq!(header_fault(Header { first: 102, ..header.clone() }), (FaultKind::Unreadable, 102));
    assert_eq!(header_fault(Header { previous: Hash([6; 32]), ..header.clone() }), (FaultKind::Edited, 1));
    assert_eq!(header_fault(Header { organization: CONTOSO, ..header.clone() }), (FaultKind::Foreign, 100));
    assert_eq!(header_fault(Header { first: 101, ..header.clone() }), (FaultKind::CheckpointMismatch, 100));
    let endless = Checkpoint::sign(NORTHWIND, u64::MAX, Hash::GENESIS, noon(), &key());
    assert_eq!(
        header_fault(Header { first: u64::MAX, head: endless, ..header.clone() }),
        (FaultKind::Unreadable, u64::MAX)
    );
    assert!(Verifier::new(&Header { first: 101, previous: log()[99].1, ..header }, key().public(), Vec::new()).is_ok());
}

#[test]
fn public_key_round_trips_through_pem_and_invalid_pem_is_rejected() {
    let public = key().public();
    let pem = public.to_string();
    assert_eq!(pem.parse(), Ok(public));
    assert_eq!(pem.replace('\n', "\r\n").parse(), Ok(public));
    assert!(pem.replace("PUBLIC", "PRIVATE").parse::<governance::audit::PublicKey>().is_err());
    assert!(pem.replace("MCow", "MCox").parse::<governance::audit::PublicKey>().is_err());
    assert_eq!(SigningKey::from_bytes(&key().to_bytes()).public(), public);
    assert_eq!(format!("{:?}", key()), format!("SigningKey({})", public.id()));
}

#[test]
fn trusted_keys_contain_only_the_given_keys() {
    let keys = TrustedKeys::from_iter([key().public()]);
    assert!(keys.contains(&key().public()));
    assert!(!keys.contains(&SigningKey::from_bytes(&[9; 32]).public()));
}

#[test]
fn advice_fits_the_kind_of_fault() {
    for (kind, advice) in [
        (FaultKind::Edited, "Compare this event"),
        (FaultKind::Missing, "the missing events"),
        (FaultKind::Cut, "the newer events"),
        (FaultKind::UnknownKey, "whose key"),
    ] {
        assert!(kind.advice().contains(advice), "{kind:?}");
    }
}

#[test]
fn edit_after_omitted_events_names_them_as_suspects() {
    let (header, mut lines) = partial_export(&log());
    let event = lines.iter().position(|line| line.contains("\"sequence\":30,")).unwrap();
    lines[event] = lines[event].replace("fine", "bad");
    let fault = verify_lines(&header, &lines).unwrap_err();
    assert!(fault.description.contains("one of the 9 filtered-out events"), "{fault}");
}
