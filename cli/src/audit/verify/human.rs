//! Prints a verification result as text.

use super::result::{Told, Verification};
use crate::output::{BOLD, DIM, GREEN, RED, YELLOW, thousands};
use governance::audit::Intact;
use std::io::{self, Write};

/// Printed after the organization's name, because only its id is hashed and signed.
const UNSIGNED: &str = t!(audit.name_not_signed);

/// Prints a summary or the first fault, and then the keys that were used.
pub fn print(verification: &Verification, out: &mut dyn Write) -> io::Result<()> {
    if let Some(intact) = &verification.verified {
        summary(intact, &verification.organization_name, out)?;
    }
    if let Some(Told { fault, advice }) = &verification.fault {
        let (kind, sequence, says) = (fault.kind, fault.sequence, &fault.says);
        let name = &verification.organization_name;
        writeln!(out, "{}", t!(audit.not_intact, RED, kind, BOLD, sequence, fault = says))?;
        writeln!(out, "  {}", t!(audit.export_of, organization = name, unsigned = UNSIGNED))?;
        writeln!(out, "  {advice}")?;
    }
    key(verification, out)
}

fn summary(intact: &Intact, name: &str, out: &mut dyn Write) -> io::Result<()> {
    let (events, checkpoints) = (event_count(intact.events()), checkpoint_count(intact.checkpoints));
    let (first, last) = (intact.first, intact.last);
    let places = if intact.events() == 0 { t!(audit.empty_range, last) } else { t!(audit.range, first, last) };
    writeln!(
        out,
        "{}",
        t!(audit.intact, GREEN, events, organization = name, unsigned = UNSIGNED, range = places, checkpoints)
    )?;
    if intact.omitted > 0 {
        let (shown, omitted) = (thousands(intact.shown), thousands(intact.omitted));
        writeln!(out, "  {}", t!(audit.filtered, shown, omitted))?;
    }
    if intact.erased > 0 {
        writeln!(out, "  {}", t!(audit.erased, events = event_count(intact.erased)))?;
    }
    if intact.witnesses > 0 {
        writeln!(out, "  {}", t!(audit.witnessed, checkpoints = checkpoint_count(intact.witnesses)))?;
    }
    if intact.out_of_sight > 0 {
        let noted = checkpoint_count(intact.out_of_sight);
        writeln!(out, "  {}", t!(audit.not_compared, YELLOW, checkpoints = noted))?;
    }
    Ok(())
}

fn key(verification: &Verification, out: &mut dyn Write) -> io::Result<()> {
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
fn event_count(count: u64) -> String {
    t!(audit.events, count, number = thousands(count))
}

fn checkpoint_count(count: u64) -> String {
    t!(audit.checkpoints, count, number = thousands(count))
}
