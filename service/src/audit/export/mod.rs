//! Exports the audit log as a file.
//!
//! An export is streamed in batches, so it uses little memory however long the log is. It contains the events that
//! existed when it started, and no later ones. The export is recorded as an event before the first byte is sent, and a
//! verifiable export includes that event.

pub(crate) mod csv;
mod jsonl;

use super::AuditFilter;
use super::filter::AuditContext;
use crate::store::audit::events::record;
use crate::store::audit::log::{self, EventCriteria};
use crate::store::organization::{facts, organizations};
use crate::store::{Store, Tx};
use crate::{Caller, Error, OrInternal, System};
use governance::Permission;
use governance::audit::Checkpoint;
use governance::event::EventDetail;
use jsonl::ExportVerification;

/// Number of events scanned per transaction.
const EXPORT_BATCH_SIZE: i64 = 1_000;

/// The file format of an audit export.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum Format {
    /// RFC 4180 CSV that is safe to open in a spreadsheet.
    Csv,
    /// Verifiable JSON Lines. See docs/reference/audit-format.md.
    Jsonl,
}

impl Format {
    /// All formats, in display order.
    pub const ALL: [Self; 2] = [Self::Csv, Self::Jsonl];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Csv => "CSV",
            Self::Jsonl => "JSONL",
        }
    }

    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Csv => "text/csv; charset=utf-8; header=present",
            Self::Jsonl => "application/jsonl; charset=utf-8",
        }
    }
}

/// A range of event sequence numbers, from `after` (exclusive) to `through` (inclusive).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct SequenceRange {
    after: i64,
    through: i64,
}

/// Writes audit events, in order, in one file format.
#[async_trait::async_trait]
trait ExportWriter: Send {
    /// Returns the bytes that precede the first event.
    async fn header(&mut self, tx: &Tx) -> Result<Vec<u8>, Error>;

    /// Returns the bytes for one range of events. Successive calls cover adjacent ranges.
    async fn lines(&mut self, tx: &Tx, range: SequenceRange) -> Result<Vec<u8>, Error>;

    /// Returns the bytes that follow the last event.
    async fn footer(&mut self, tx: &Tx) -> Result<Vec<u8>, Error>;
}

pub struct Export {
    /// A suggested file name, such as "countersign-audit-acme-2026-01-07.csv".
    pub file_name: String,
    pub format: Format,
    store: Store,
    writer: Box<dyn ExportWriter>,
    next: AuditExportStage,
    /// The sequence number of the event before the export's first.
    pub(super) after: i64,
    /// The sequence number of the last event in the export.
    through: i64,
}

impl std::fmt::Debug for Export {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Export").field("file_name", &self.file_name).field("through", &self.through).finish()
    }
}

/// The part of the file that an export produces next.
#[derive(Clone, Copy, Debug)]
enum AuditExportStage {
    Header,
    /// The batch of events after this sequence number.
    Lines(i64),
    Footer,
    Done,
}

/// Starts an export of the matching events, and records it in the audit log. Needs `audit.read`. Other writers are
/// blocked only while the export is recorded. The slow work on a long log happens before or after that.
///
/// For a verifiable export, fails with [`Error::Conflict`] if there is no signing key, or if the log is broken and was
/// never signed.
#[operation]
pub async fn begin(system: &System, caller: &Caller, filter: &AuditFilter, format: Format) -> Result<Export, Error> {
    begin_as(system, caller, filter, format, format.title(), None).await
}

/// `title` names the format in the export's event. A verifiable export of an intact log starts `after` that event.
#[boxed]
pub(super) async fn begin_as(
    system: &System,
    caller: &Caller,
    filter: &AuditFilter,
    format: Format,
    title: &str,
    after: Option<&Checkpoint>,
) -> Result<Export, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    let verification = match format {
        Format::Csv => None,
        Format::Jsonl => Some(ExportVerification::run(system, caller.organization).await?),
    };
    let tx = system.store.read().await?;
    let description = filter.describe(&AuditContext::load(&tx, caller.organization).await?);
    let organization = organizations::load_view(&tx, caller.organization).await?;
    let day = system.now().with_timezone(&facts::settings(&tx, caller.organization).await?.timezone).date_naive();
    drop(tx);
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let through = organizations::event_sequence(&tx, caller.organization).await?;
    let exported = EventDetail::AuditExported {
        format: title.to_owned(),
        filter: description.clone(),
        through: u64::try_from(through).or_internal()?,
    };
    record(&tx, system, caller, t!(subjects.audit_log).to_owned(), exported).await?;
    let end = match verification {
        None => None,
        Some(verification) => Some(verification.sign_end(&tx, system).await?),
    };
    tx.commit().await?;

    // The criteria list events, so they must know all that the export covers.
    let tx = system.store.read().await?;
    let context = AuditContext::load(&tx, caller.organization).await?;
    let criteria = filter.criteria(&tx, &context).await?;
    let after = after.filter(|after| end.as_ref().is_some_and(|end| end.can_follow(after)));
    let (writer, through): (Box<dyn ExportWriter>, i64) = match end {
        None => (Box::new(csv::CsvExportWriter::new(context, criteria)), through),
        Some(end) => {
            let through = i64::try_from(end.head.sequence).or_internal()?;
            let labels = (organization.name, description);
            (Box::new(jsonl::JsonlExportWriter::new(system, context, criteria, labels, after, end)), through)
        }
    };
    Ok(Export {
        file_name: format!("countersign-audit-{}-{day}.{}", organization.slug, format.into_str()),
        format,
        store: system.store.clone(),
        writer,
        next: AuditExportStage::Header,
        after: after.map_or(0, |after| after.sequence.cast_signed()),
        through,
    })
}

impl Export {
    /// Returns the next chunk of the file, which can be empty, or `None` at the end. After an error, the file is
    /// incomplete.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let stage_after =
            |after| if after < self.through { AuditExportStage::Lines(after) } else { AuditExportStage::Footer };
        let (next, bytes) = match self.next {
            AuditExportStage::Header => (stage_after(self.after), self.writer.header(&self.store.read().await?).await?),
            AuditExportStage::Lines(after) => {
                let range = SequenceRange { after, through: self.through.min(after + EXPORT_BATCH_SIZE) };
                (stage_after(range.through), self.writer.lines(&self.store.for_long_work().read().await?, range).await?)
            }
            AuditExportStage::Footer => (AuditExportStage::Done, self.writer.footer(&self.store.read().await?).await?),
            AuditExportStage::Done => return Ok(None),
        };
        self.next = next;
        Ok(Some(bytes))
    }
}

/// Loads the matching events in a sequence range.
async fn events_in_range(
    tx: &Tx,
    context: &AuditContext,
    criteria: &EventCriteria,
    range: SequenceRange,
) -> Result<Vec<governance::wire::events::EventView>, Error> {
    log::find_in_range(tx, context.organization, criteria, range.after, range.through, &context.roster).await
}
