//! Tests of `countersign audit verify`, run as a process.

use governance::audit::{
    Checkpoint, ExportStream, Format, Hash, Header, Line, Seal, SealedEntry, SigningKey, Writer, link,
};
use governance::samples::{ANA, noon};
use governance::wire::audit::{VerificationStatus, VerificationView};
use serde_json::{Value, json};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

const ORGANIZATION_ID: &str = "0198a000-0000-7000-8000-000000000001";
const VERIFIED_WITH_KEY_LINE: &str = "  Checked with the given key 56475aa75463474c\n";

fn signing_key() -> SigningKey {
    SigningKey::from_bytes(&std::array::from_fn(|at| at as u8))
}

fn entry(sequence: u64) -> SealedEntry {
    SealedEntry {
        id: format!("0198a000-0000-7000-8000-{sequence:012}").parse().unwrap(),
        organization: ORGANIZATION_ID.parse().unwrap(),
        sequence,
        at: noon(),
        actor: Some(ANA),
        token: None,
        kind: "request.commented".to_owned(),
        subject: format!("#{sequence}"),
        target: None,
        request: None,
        session: None,
        detail: json!({ "comment": "fine" }),
        prominent: false,
        // The first 100 entries are unsalted, like those from older releases.
        seal: if sequence > 100 { Seal::Salted(Hash([7; 32])) } else { Seal::Plain },
    }
}

fn checkpoint_at(sequence: u64, key: &SigningKey) -> Checkpoint {
    let hash = (1..=sequence).fold(Hash::GENESIS, |last, sequence| link(last, entry(sequence).digest()));
    Checkpoint::sign(ORGANIZATION_ID.parse().unwrap(), sequence, hash, noon(), key)
}

fn header(last: u64, key: &SigningKey) -> Header {
    Header {
        format: Format::V2,
        organization: ORGANIZATION_ID.parse().unwrap(),
        organization_name: "North\u{1b}wind".to_owned(),
        public_key: key.public(),
        exported_at: noon(),
        first: 1,
        previous: Hash::GENESIS,
        head: checkpoint_at(last, key),
        filter: Value::Null,
    }
}

/// Builds an export of events 1 to `last`, with a checkpoint after every 100. Events for which `kept` returns false
/// appear as hashes only.
fn export(last: u64, key: &SigningKey, kept: fn(u64) -> bool) -> String {
    let (mut writer, mut hash) = (Writer::new(&header(last, key)), Hash::GENESIS);
    for sequence in 1..=last {
        let entry = entry(sequence);
        hash = link(hash, entry.digest());
        if kept(sequence) {
            writer.event(&entry, hash);
        } else {
            writer.omit(sequence, entry.digest());
        }
        if sequence.is_multiple_of(100) {
            writer.checkpoint(&Checkpoint::sign(entry.organization, sequence, hash, noon(), key));
        }
    }
    String::from_utf8(writer.finish()).unwrap()
}

fn full_export() -> String {
    export(1200, &signing_key(), |_| true)
}

fn write_file(folder: &Path, name: &str, text: &str) -> PathBuf {
    let path = folder.join(name);
    fs::write(&path, text).unwrap();
    path
}

fn verify_command() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_countersign"));
    command.args(["audit", "verify"]);
    command
}

/// Verifies an export, and compares it with any saved checkpoints in `witness`. Returns the exit code and stdout.
fn verify(text: &str, witness: Option<&str>) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    let mut command = verify_command();
    command.arg(write_file(folder.path(), "export.jsonl", text));
    command.arg("--public-key").arg(write_file(folder.path(), "key.pem", &signing_key().public().to_string()));
    if let Some(witness) = witness {
        command.arg("--witness").arg(write_file(folder.path(), "witness", witness));
    }
    let output = command.output().unwrap();
    assert_eq!(stderr_text(&output), "");
    (output.status.code(), stdout_text(&output))
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn stderr_text(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[test]
fn intact_export_exits_with_0_and_prints_a_summary() {
    let summary = format!(
        "Intact: 1,200 events of Northwind (name not signed), #1 to #1200, 12 checkpoints\n{VERIFIED_WITH_KEY_LINE}"
    );
    assert_eq!(verify(&full_export(), None), (Some(0), summary));
}

#[test]
fn filtered_export_reports_shown_and_omitted_counts() {
    let text = export(1200, &signing_key(), |sequence| sequence.is_multiple_of(3));
    let summary = format!(
        "\
Intact: 1,200 events of Northwind (name not signed), #1 to #1200, 12 checkpoints
  400 shown, 800 filtered out and included as hashes only
{VERIFIED_WITH_KEY_LINE}"
    );
    assert_eq!(verify(&text, None), (Some(0), summary));
}

#[test]
fn erased_events_are_counted() {
    let erase = |text: &str, key: &SigningKey| {
        let lines = text.lines().enumerate().map(|(number, line)| {
            let Ok(Line::Event(event, hash)) = Line::read(line.as_bytes()) else { return format!("{line}\n") };
            if number % 400 != 50 {
                return format!("{line}\n");
            }
            let id = "0198a000-0000-7000-8000-0000000000ff".parse().unwrap();
            let erased = event.erased("Erased person 1".to_owned(), Value::Null, id, key);
            let mut writer = Writer::new(&header(1, key));
            writer.take();
            writer.event(&erased, hash);
            String::from_utf8(writer.finish()).unwrap()
        });
        lines.collect::<String>()
    };
    let summary = format!(
        "\
Intact: 1,200 events of Northwind (name not signed), #1 to #1200, 12 checkpoints
  personal data was erased from 3 events
{VERIFIED_WITH_KEY_LINE}"
    );
    assert_eq!(verify(&erase(&full_export(), &signing_key()), None), (Some(0), summary));
    let (code, stdout) = verify(&erase(&full_export(), &SigningKey::from_bytes(&[9; 32])), None);
    assert_eq!(code, Some(1));
    assert!(fault_text(&stdout).starts_with("unknown-key at #50: The erasure in #50 is signed with key "), "{stdout}");
}

#[test]
fn verifying_without_a_key_warns_that_only_consistency_was_checked() {
    let folder = tempfile::tempdir().unwrap();
    let output = verify_command().arg(write_file(folder.path(), "export.jsonl", &full_export())).output().unwrap();
    let expected = "\
Intact: 1,200 events of Northwind (name not signed), #1 to #1200, 12 checkpoints
  Checked with the key in the export. This shows whether the file is consistent, not who wrote it.
  Compare the key's id, 56475aa75463474c, with the one on your server, or use --public-key.
";
    assert_eq!((output.status.code(), stdout_text(&output).as_str()), (Some(0), expected));
}

#[test]
fn fault_exits_with_1_and_prints_its_position_kind_and_advice() {
    let text = full_export().replacen("\"subject\":\"#700\"", "\"subject\":\"#7\"", 1);
    let expected = format!(
        "\
NOT INTACT: edited at #700: #700 was changed: it doesn't match its hash
  An export of Northwind (name not signed)
  Compare this event with an earlier export or a backup
{VERIFIED_WITH_KEY_LINE}"
    );
    assert_eq!(verify(&text, None), (Some(1), expected));
}

/// Returns the output after the `NOT INTACT: ` prefix.
fn fault_text(stdout: &str) -> &str {
    stdout.strip_prefix("NOT INTACT: ").unwrap_or_else(|| panic!("{stdout}"))
}

#[test]
fn truncated_export_reports_the_first_missing_event() {
    let text: Vec<_> = full_export().lines().take(901).map(|line| format!("{line}\n")).collect();
    let (code, stdout) = verify(&text.concat(), None);
    assert_eq!(code, Some(1));
    let expected = "cut at #893: The first missing event is #893: the log ends at #892, but had 1200 events\n";
    assert!(fault_text(&stdout).starts_with(expected), "{stdout}");
}

#[test]
fn each_kind_of_tampering_is_identified() {
    let text = full_export();
    let lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let tampered = |tamper: &dyn Fn(&mut Vec<String>)| {
        let mut lines = lines.clone();
        tamper(&mut lines);
        let (code, stdout) = verify(&format!("{}\n", lines.join("\n")), None);
        assert_eq!(code, Some(1), "{stdout}");
        fault_text(&stdout).split_once(':').unwrap().0.to_owned()
    };
    assert_eq!(tampered(&|lines| drop(lines.remove(50))), "missing at #50");
    assert_eq!(tampered(&|lines| lines.insert(60, lines[50].clone())), "inserted at #60");
    assert_eq!(tampered(&|lines| lines.swap(50, 51)), "reordered at #50");
    assert_eq!(tampered(&|lines| lines.truncate(901)), "cut at #893");
    assert_eq!(tampered(&|lines| lines[50] = "{}".to_owned()), "unreadable at #50");
    let other = full_export().replace(ORGANIZATION_ID, "0198a000-0000-7000-8000-000000000002");
    let other = other.lines().nth(50).unwrap().to_owned();
    assert_eq!(tampered(&|lines| lines[50].clone_from(&other)), "foreign at #50");
    let cut = &text[..text.len() / 2];
    assert!(fault_text(&verify(cut, None).1).starts_with("cut at #"));
}

#[test]
fn an_export_signed_with_another_key_is_a_fault() {
    let text = export(10, &SigningKey::from_bytes(&[9; 32]), |_| true);
    let (code, stdout) = verify(&text, None);
    assert_eq!(code, Some(1));
    assert!(
        fault_text(&stdout).starts_with("unknown-key at #10: The checkpoint for #10 is signed with key "),
        "{stdout}"
    );
}

/// Verifies the full export and a witness file with the given keys. Returns the exit code and stdout.
fn verify_with_keys(keys: &[&SigningKey], witness: &str) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    let mut command = verify_command();
    command.arg(write_file(folder.path(), "export.jsonl", &full_export()));
    for (number, key) in keys.iter().enumerate() {
        command.arg("--public-key").arg(write_file(folder.path(), &format!("{number}.pem"), &key.public().to_string()));
    }
    command.arg("--witness").arg(write_file(folder.path(), "witness", witness));
    let output = command.output().unwrap();
    assert_eq!(stderr_text(&output), "");
    (output.status.code(), stdout_text(&output))
}

#[test]
fn witness_file_signed_with_a_former_key_is_accepted_if_that_key_is_given() {
    let former = SigningKey::from_bytes(&[8; 32]);
    let earlier = export(350, &former, |_| true);
    let (code, stdout) = verify_with_keys(&[&signing_key(), &former], &earlier);
    assert_eq!(code, Some(0), "{stdout}");
    assert!(stdout.contains("\n  4 checkpoints from --witness: found in this log\n"), "{stdout}");
    assert!(stdout.contains(". The export is signed with 56475aa75463474c\n"), "{stdout}");
    assert_eq!(verify_with_keys(&[&former, &signing_key()], &earlier), (code, stdout), "in any order");

    let (code, stdout) = verify_with_keys(&[&signing_key()], &earlier);
    assert_eq!(code, Some(1));
    assert!(
        fault_text(&stdout).starts_with("unknown-key at #100: ") && stdout.contains(&former.public().id().to_string()),
        "{stdout}"
    );
    assert!(!stdout.contains("forged"), "{stdout}");
    let (code, stdout) = verify_with_keys(&[&former], &earlier);
    assert_eq!(code, Some(1));
    assert!(fault_text(&stdout).starts_with("unknown-key at #1200: "), "{stdout}");
    let disguised = Checkpoint { key: former.public().id(), ..checkpoint_at(350, &SigningKey::from_bytes(&[9; 32])) };
    let (code, stdout) = verify_with_keys(&[&signing_key(), &former], &serde_json::to_string(&disguised).unwrap());
    assert_eq!(code, Some(1));
    assert!(fault_text(&stdout).starts_with("forged-checkpoint at #350: "), "{stdout}");
}

#[test]
fn server_verification_response_is_accepted_as_a_witness() {
    let verification = VerificationView {
        status: VerificationStatus::Intact,
        count: 1160,
        verified: 1150,
        checked_at: Some(noon()),
        swept: 0,
        swept_at: None,
        checkpoint: Some(checkpoint_at(1150, &signing_key())),
        key: Some(signing_key().public().id().to_string()),
        unsigned: None,
        fault: None,
        found_at: None,
        advice: None,
    };
    let answer = serde_json::to_value(&verification).unwrap();
    for text in [answer.to_string(), answer["checkpoint"].to_string()] {
        let (code, stdout) = verify(&full_export(), Some(&text));
        assert_eq!(code, Some(0), "{stdout}");
        assert!(stdout.contains("1 checkpoint from --witness: found in this log"), "{stdout}");
    }
}

#[test]
fn earlier_export_is_accepted_as_a_witness() {
    let earlier = export(350, &signing_key(), |_| true);
    let (code, stdout) = verify(&full_export(), Some(&earlier));
    assert_eq!(code, Some(0));
    assert!(stdout.contains("\n  4 checkpoints from --witness: found in this log\n"), "{stdout}");
    let (code, stdout) = verify(&earlier, Some(&full_export()));
    assert_eq!(code, Some(1));
    let expected = "cut at #351: The first missing event is #351: the log ends at #350, but a checkpoint saved elsewhere signs #1200\n";
    assert!(fault_text(&stdout).starts_with(expected), "{stdout}");
}

#[test]
fn saved_checkpoints_are_accepted_as_witnesses() {
    let saved = checkpoint_at(1150, &signing_key());
    for text in [serde_json::to_string_pretty(&saved).unwrap(), json!({ "checkpoint": saved }).to_string()] {
        let (code, stdout) = verify(&full_export(), Some(&text));
        assert_eq!(code, Some(0));
        assert!(stdout.contains("1 checkpoint from --witness: found in this log"), "{stdout}");
    }
    let other = Checkpoint::sign(saved.organization, 1150, Hash::sha256("other"), noon(), &signing_key());
    let (code, stdout) = verify(&full_export(), Some(&serde_json::to_string(&other).unwrap()));
    assert_eq!(code, Some(1));
    assert!(fault_text(&stdout).starts_with("checkpoint-mismatch at #1101: The log was rewritten"), "{stdout}");
    assert!(stdout.contains("among #1101 to #1150"), "{stdout}");
}

#[test]
fn unreadable_input_exits_with_2_and_explains_why() {
    let folder = tempfile::tempdir().unwrap();
    let good = write_file(folder.path(), "export.jsonl", &full_export());
    let bad = write_file(folder.path(), "bad", "nonsense\n");
    let absent = folder.path().join("absent");
    let error_output = |command: &mut Command| {
        let output = command.output().unwrap();
        assert_eq!((output.status.code(), stdout_text(&output).as_str()), (Some(2), ""));
        stderr_text(&output)
    };
    assert!(error_output(verify_command().arg(&absent)).contains("absent: No such file"));
    assert!(error_output(verify_command().arg(&bad)).contains("bad: the first line must be the header"));
    let table =
        write_file(folder.path(), "export.csv", "sequence,at,actor,actorEmail\r\n1,2026-01-07T12:00:00Z,Ana,\r\n");
    let expected = "export.csv: this is a CSV export. Use a JSONL export (--format jsonl)\n";
    assert!(error_output(verify_command().arg(&table)).ends_with(expected));
    let empty = write_file(folder.path(), "empty", "");
    assert!(error_output(verify_command().arg(&empty)).contains("empty: this file is empty"));
    assert!(
        error_output(verify_command().arg(&good).arg("--public-key").arg(&bad))
            .contains("bad: must be an Ed25519 public key")
    );
    assert!(
        error_output(verify_command().arg(&good).arg("--witness").arg(&bad))
            .contains("bad: isn't an export or JSON with checkpoints")
    );
    assert!(error_output(&mut verify_command()).contains("<EXPORT>"));
}

#[test]
fn dash_reads_from_standard_input() {
    let mut command = verify_command();
    command.arg("-").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all(full_export().as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(0), "{}", stderr_text(&output));
    assert!(stdout_text(&output).starts_with("Intact: 1,200 events"));
}

#[test]
fn json_output_is_a_single_complete_document() {
    let folder = tempfile::tempdir().unwrap();
    let verify_as_json = |text: &str| -> Value {
        let path = write_file(folder.path(), "export.jsonl", text);
        let output = verify_command().args(["--output", "json"]).arg(path).output().unwrap();
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let verified = json!({
        "organization": ORGANIZATION_ID, "first": 1, "last": 1200, "shown": 1200, "omitted": 0, "erased": 0,
        "checkpoints": 12, "witnesses": 0, "outOfSight": 0,
    });
    let expected = json!({
        "intact": true, "organizationName": "Northwind", "key": "56475aa75463474c", "givenKeys": [],
        "verified": verified,
    });
    assert_eq!(verify_as_json(&full_export()), expected);
    let fault = &verify_as_json(&full_export().replacen("fine", "bad", 1))["fault"];
    assert_eq!((&fault["kind"], &fault["sequence"]), (&json!("edited"), &json!(1)));
    assert!(fault["says"].is_string() && fault["advice"].is_string());
}

#[test]
fn result_does_not_depend_on_how_the_file_is_split() {
    let intact = format!("\u{feff}{}", export(120, &signing_key(), |_| true));
    for (text, expected) in [
        (intact.clone(), Ok(120)),
        (intact.trim_end().to_owned(), Ok(120)),
        (format!("{intact}\n \r\n\t"), Ok(120)),
        (intact.replacen('\n', "\n\n", 1), Err(1)),
        (intact.replacen("\"#70\"", "\"#7\"", 1), Err(70)),
    ] {
        for size in [1, 2, 777, text.len()] {
            let mut stream = ExportStream::new(None, Vec::new());
            text.as_bytes().chunks(size).for_each(|chunk| stream.push(chunk).unwrap());
            let (_, result) = stream.finish().unwrap();
            assert_eq!(result.map(|summary| summary.events()).map_err(|fault| fault.sequence), expected, "{size}");
        }
    }
}

#[test]
fn key_and_witness_are_read_as_an_editor_saves_them() {
    let folder = tempfile::tempdir().unwrap();
    let export = write_file(folder.path(), "export.jsonl", &format!("{}\n", full_export()));
    let key = write_file(folder.path(), "key.pem", &format!("\u{feff}{}", header(1, &signing_key()).public_key));
    let output = verify_command().arg(&export).arg("--public-key").arg(key).arg("--witness").arg(&export).output();
    assert_eq!(output.as_ref().unwrap().status.code(), Some(0), "{output:?}");
}
