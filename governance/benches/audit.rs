//! Benchmarks verifying an export of 1,000,000 events, as a ratio to reading the same file and hashing it once with
//! SHA-256, and the audit report as a ratio to verifying: `cargo bench -p governance --features report --bench audit`.
//!
//! Ratios within one run are comparable across machines, but absolute times aren't. Each time is the fastest of several
//! runs. Set `AUDIT_EXPORT` to a path to keep the export for `countersign audit verify`.

#[allow(dead_code, reason = "this benchmark only needs the timing helper")]
mod organization;

use governance::audit::{
    Checkpoint, ExportStream, Format, Hash, Header, Seal, SealedEntry, SigningKey, VerificationSummary, Verifier,
    Writer, link,
};
use governance::event::{Actor, Event};
use governance::ids::{ClaimId, EventId, OrganizationId, RequestId};
use governance::reporting::evidence::Evidence;
use governance::reporting::report::{CheckResult, ReportFormat, ReportStream, Selection};
use governance::request::{RequestInput, ReviewInput, Verdict};
use governance::samples::{self, ANA, CY, EL, noon};
use governance::{Facts, Refusal, Request, Timestamp};
use organization::fastest_run;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;
use uuid::Uuid;

const EVENTS: u64 = 1_000_000;
/// The number of events between checkpoints.
const CHECKPOINT_INTERVAL: u64 = 10_000;
const ORGANIZATION: OrganizationId = OrganizationId(Uuid::from_u128(1));

fn event_time(sequence: u64) -> Timestamp {
    noon() + Duration::from_micros(sequence * 1_000_003)
}

/// Returns the events of a request that two people approve, and that then runs.
fn request_events(number: u64, facts: &Facts) -> Result<Vec<(Event, Evidence)>, Refusal> {
    let (id, claim) = (RequestId(Uuid::from_u128(number.into())), ClaimId(Uuid::nil()));
    let (digest, by, now) = (governance::Digest::compute(number.to_be_bytes()), Actor::member(EL), noon());
    let opened = Request::open(RequestInput { id, number, digest, ..samples::request_input() }, facts, now)?;
    let first = opened.request.clone().review(ReviewInput::new(ANA, Verdict::Approve), facts, now)?;
    let second =
        first.request.clone().review(ReviewInput::new(CY, Verdict::Approve).with_comment("Fine"), facts, now)?;
    let claimed = second.request.clone().claim(facts, by, claim, digest, now)?.outcome;
    let done = claimed.request.clone().report(facts, by, claim, Ok(String::new()), now)?;
    let all = opened.then(first).then(second).then(claimed).then(done);
    Ok(all.events().iter().cloned().zip(Evidence::for_outcome(&all, facts)).collect())
}

fn entries(facts: &Facts) -> impl Iterator<Item = SealedEntry> {
    let events = (1..).flat_map(|number| request_events(number, facts).expect("the sample request runs"));
    (1..=EVENTS).zip(events).map(|(sequence, (event, mut evidence))| {
        if sequence == 1 {
            evidence.prepend_changes(Evidence::baseline(facts).remove(0));
        }
        let mut detail = json!(event.detail)["detail"].take();
        if !evidence.is_empty() {
            detail["evidence"] = json!(evidence);
        }
        SealedEntry {
            id: EventId(Uuid::from_u128(sequence.into())),
            organization: ORGANIZATION,
            sequence,
            at: event_time(sequence),
            actor: event.actor.member_id(),
            token: None,
            kind: event.detail.kind().key().to_owned(),
            subject: event.subject,
            target: event.target,
            request: event.request,
            session: None,
            detail,
            prominent: false,
            seal: Seal::Salted(Hash([7; 32])),
        }
    })
}

/// Writes the export. Hashes the events twice, because the header comes first but contains the final hash.
fn write_export(path: &Path) -> std::io::Result<()> {
    let key = SigningKey::from_bytes(&[7; 32]);
    let facts = samples::facts();
    let last = entries(&facts).fold(Hash::GENESIS, |last, entry| link(last, entry.digest()));
    let sign = |sequence, hash| Checkpoint::sign(ORGANIZATION, sequence, hash, event_time(sequence), &key);
    let header = Header {
        format: Format::V2,
        organization: ORGANIZATION,
        organization_name: "Northwind".to_owned(),
        public_key: key.public(),
        exported_at: event_time(EVENTS),
        first: 1,
        previous: Hash::GENESIS,
        head: sign(EVENTS, last),
        filter: Value::Null,
    };
    let (mut writer, mut file, mut hash) = (Writer::new(&header), File::create(path)?, Hash::GENESIS);
    for entry in entries(&facts) {
        let sequence = entry.sequence;
        hash = link(hash, entry.digest());
        writer.event(&entry, hash);
        if sequence.is_multiple_of(CHECKPOINT_INTERVAL) {
            writer.checkpoint(&sign(sequence, hash));
            file.write_all(&writer.take())?;
        }
    }
    file.write_all(&writer.finish())
}

fn read_and_hash(path: &Path) -> std::io::Result<[u8; 32]> {
    let (mut file, mut hash, mut buffer) = (File::open(path)?, Sha256::new(), vec![0; 1 << 20]);
    loop {
        let count = file.read(&mut buffer)?;
        if count == 0 {
            return Ok(hash.finalize().into());
        }
        hash.update(&buffer[..count]);
    }
}

fn verify_export(path: &Path) -> Result<VerificationSummary, Box<dyn std::error::Error>> {
    let (mut file, mut line) = (BufReader::with_capacity(1 << 20, File::open(path)?), Vec::new());
    file.read_until(b'\n', &mut line)?;
    let header = Header::read(&line)?;
    let mut verifier = Verifier::new(&header, header.public_key, Vec::new())?;
    loop {
        line.clear();
        if file.read_until(b'\n', &mut line)? == 0 {
            return Ok(verifier.finish()?);
        }
        verifier.read(&line)?;
    }
}

/// Builds the report, writes it in every format, and returns the number of requests that passed.
fn report(path: &Path) -> Result<usize, Box<dyn std::error::Error>> {
    let mut stream = ReportStream::new(ExportStream::new(None, Vec::new()), Selection::default());
    let (mut file, mut buffer) = (File::open(path)?, vec![0; 1 << 20]);
    while let count @ 1.. = file.read(&mut buffer)? {
        stream.push(&buffer[..count]).map_err(|why| format!("{why:?}"))?;
    }
    let report = stream.finish().map_err(|why| format!("{why:?}"))?;
    ReportFormat::ALL.iter().try_for_each(|format| report.write(*format, &mut std::io::sink()))?;
    if report.is_ok() { Ok(report.count(CheckResult::Passed)) } else { Err(report.verdict().into()) }
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let export_path = std::env::var_os("AUDIT_EXPORT").map(PathBuf::from);
    let path =
        export_path.clone().unwrap_or_else(|| std::env::temp_dir().join(format!("audit-{}.jsonl", std::process::id())));
    write_export(&path)?;
    let intact = verify_export(&path)?;
    let megabytes = fs::metadata(&path)?.len() >> 20;
    let baseline = fastest_run(3, || read_and_hash(&path));
    println!("reading and hashing {megabytes} MiB once: {baseline:.1?}");
    let time = fastest_run(3, || verify_export(&path));
    let ratio = time.as_secs_f64() / baseline.as_secs_f64();
    let (events, checkpoints) = (intact.events(), intact.checkpoints);
    println!("{ratio:>9.1} × that  verifying {events} events with {checkpoints} checkpoints ({time:.1?})");
    let (passed, reporting) = (report(&path)?, fastest_run(2, || report(&path)));
    let ratio = reporting.as_secs_f64() / time.as_secs_f64();
    println!("{ratio:>9.1} × verifying  a report of {passed} requests, in all formats ({reporting:.1?})");
    // Only Linux has this file.
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    status
        .lines()
        .filter_map(|line| line.strip_prefix("VmHWM:"))
        .for_each(|peak| println!("peak memory: {}", peak.trim()));
    if export_path.is_none() {
        fs::remove_file(path)?;
    }
    Ok(())
}
