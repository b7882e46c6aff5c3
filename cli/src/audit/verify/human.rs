//! Prints a verification result as text.

use super::result::{FaultWithAdvice, VerificationResult};
use crate::output::{BOLD, DIM, GREEN, RED, YELLOW};
use governance::audit::VerificationSummary;
use governance::support::numbers::format_thousands;
use std::io::{self, Write};

/// Printed after the organization's name, because only its id is hashed and signed.
const NAME_NOT_SIGNED_NOTE: &str = t!(audit.name_not_signed);

/// Prints a summary or the first fault, and then the keys that were used.
pub fn print(verification: &VerificationResult, out: &mut dyn Write) -> io::Result<()> {
    if let Some(intact) = &verification.verified {
        print_summary(intact, &verification.organization_name, out)?;
    }
    if let Some(FaultWithAdvice { fault, advice }) = &verification.fault {
        let (kind, sequence, says) = (fault.kind, fault.sequence, &fault.description);
        let name = &verification.organization_name;
        writeln!(out, "{}", t!(audit.not_intact, RED, kind, BOLD, sequence, fault = says))?;
        writeln!(out, "  {}", t!(audit.export_of, organization = name, unsigned = NAME_NOT_SIGNED_NOTE))?;
        writeln!(out, "  {advice}")?;
    }
    print_keys(verification, out)
}

fn print_summary(intact: &VerificationSummary, name: &str, out: &mut dyn Write) -> io::Result<()> {
    let (events, checkpoints) = (format_event_count(intact.events()), format_checkpoint_count(intact.checkpoints));
    let (first, last) = (intact.first, intact.last);
    let range = if intact.events() == 0 { t!(audit.empty_range, last) } else { t!(audit.range, first, last) };
    writeln!(
        out,
        "{}",
        t!(audit.intact, GREEN, events, organization = name, unsigned = NAME_NOT_SIGNED_NOTE, range, checkpoints)
    )?;
    if intact.omitted > 0 {
        let (shown, omitted) = (format_thousands(intact.shown), format_thousands(intact.omitted));
        writeln!(out, "  {}", t!(audit.filtered, shown, omitted))?;
    }
    if intact.erased > 0 {
        writeln!(out, "  {}", t!(audit.erased, events = format_event_count(intact.erased)))?;
    }
    if intact.witnesses > 0 {
        writeln!(out, "  {}", t!(audit.witnessed, checkpoints = format_checkpoint_count(intact.witnesses)))?;
    }
    if intact.out_of_sight > 0 {
        let not_compared = format_checkpoint_count(intact.out_of_sight);
        writeln!(out, "  {}", t!(audit.not_compared, YELLOW, checkpoints = not_compared))?;
    }
    Ok(())
}

fn print_keys(verification: &VerificationResult, out: &mut dyn Write) -> io::Result<()> {
    let key = verification.key;
    let given: Vec<String> = verification.given_keys.iter().map(ToString::to_string).collect();
    match given.as_slice() {
        [] => {}
        [given] => return writeln!(out, "  {DIM}{}{DIM:#}", t!(audit.given_key, key = given)),
        _ => {
            let given = given.join(", ");
            return writeln!(out, "  {DIM}{}{DIM:#}", t!(audit.given_keys, keys = given, key));
        }
    }
    writeln!(out, "  {}", t!(audit.own_key, YELLOW))?;
    writeln!(out, "  {}", t!(audit.compare_key, BOLD, key))
}

/// Formats a number of events: "1 event", "1,000,000 events".
fn format_event_count(count: u64) -> String {
    t!(audit.events, count, number = format_thousands(count))
}

fn format_checkpoint_count(count: u64) -> String {
    t!(audit.checkpoints, count, number = format_thousands(count))
}
