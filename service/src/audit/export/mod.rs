//! Exports the audit log as a file.
//!
//! An export is streamed in batches, so it uses little memory however long the log is. It contains the events that
//! existed when it started, and no later ones. The export is recorded as an event before the first byte is sent, and a
//! verifiable export includes that event.

pub(crate) mod csv;
mod jsonl;

use super::Filter;
use super::filter::Scene;
use crate::store::events::tell;
use crate::store::log::{self, Criteria};
use crate::store::{Store, Tx, facts, organizations};
use crate::{Caller, Error, OrInternal, System};
use governance::Permission;
use governance::event::Happening;
use jsonl::Proof;
use std::str::FromStr;

/// Number of events scanned per transaction.
const SPAN: i64 = 1_000;

/// The file format of an audit export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// RFC 4180 CSV that is safe to open in a spreadsheet.
    Csv,
    /// Verifiable JSON Lines. See docs/audit-format.md.
    Jsonl,
}

impl Format {
    /// All formats, in display order.
    pub const ALL: [Self; 2] = [Self::Csv, Self::Jsonl];

    /// Returns the identifier used in URLs and as the file extension.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Csv => "csv",
            Self::Jsonl => "jsonl",
        }
    }

    /// Returns the display name.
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

impl FromStr for Format {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|format| format.word() == text).ok_or(())
    }
}

/// A range of event sequence numbers, from `after` (exclusive) to `through` (inclusive).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Span {
    after: i64,
    through: i64,
}

/// Writes audit events, in order, in one file format.
#[async_trait::async_trait]
trait Writer: Send {
    /// Returns the bytes that precede the first event.
    async fn head(&mut self, tx: &Tx) -> Result<Vec<u8>, Error>;

    /// Returns the bytes for one range of events. Successive calls cover adjacent ranges.
    async fn lines(&mut self, tx: &Tx, span: Span) -> Result<Vec<u8>, Error>;

    /// Returns the bytes that follow the last event.
    async fn tail(&mut self, tx: &Tx) -> Result<Vec<u8>, Error>;
}

/// An audit export in progress.
pub struct Export {
    /// A suggested file name, such as "countersign-audit-acme-2026-01-07.csv".
    pub file_name: String,
    pub format: Format,
    store: Store,
    writer: Box<dyn Writer>,
    next: Next,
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
enum Next {
    Head,
    /// The batch of events after this sequence number.
    Lines(i64),
    Tail,
    Nothing,
}

/// Starts an export of the matching events, and records it in the audit log. Needs `audit.read`. Other writers are
/// blocked only while the export is recorded. The slow work on a long log happens before or after that.
///
/// For a verifiable export, fails with [`Error::Conflict`] if there is no signing key, or if the log is broken and was
/// never signed.
#[tracing::instrument(skip_all)]
pub async fn begin(system: &System, caller: &Caller, filter: &Filter, format: Format) -> Result<Export, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    let proof = match format {
        Format::Csv => None,
        Format::Jsonl => Some(Proof::of(system, caller.organization).await?),
    };
    let tx = system.store.read().await?;
    let scene = Scene::load(&tx, caller.organization).await?;
    let criteria = filter.criteria(&tx, &scene).await?;
    let says = filter.says(&scene);
    let organization = organizations::show(&tx, caller.organization).await?;
    let day = system.now().with_timezone(&facts::settings(&tx, caller.organization).await?.timezone).date_naive();
    drop(tx);
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let through = organizations::event_sequence(&tx, caller.organization).await?;
    let exported = Happening::AuditExported {
        format: format.title().to_owned(),
        filter: says.clone(),
        through: u64::try_from(through).or_internal()?,
    };
    tell(&tx, system, caller, t!(subjects.audit_log).to_owned(), exported).await?;
    let (writer, through): (Box<dyn Writer>, i64) = match proof {
        None => (Box::new(csv::Csv::new(scene, criteria)), through),
        Some(proof) => {
            let end = proof.end(&tx, system).await?;
            let through = i64::try_from(end.head.sequence).or_internal()?;
            let named = (organization.name, says);
            (Box::new(jsonl::Jsonl::new(system, scene, criteria, named, end)), through)
        }
    };
    tx.commit().await?;
    Ok(Export {
        file_name: format!("countersign-audit-{}-{day}.{}", organization.slug, format.word()),
        format,
        store: system.store.clone(),
        writer,
        next: Next::Head,
        through,
    })
}

impl Export {
    /// Returns the next chunk of the file, which can be empty, or `None` at the end. After an error, the file is
    /// incomplete.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let behind = |after| if after < self.through { Next::Lines(after) } else { Next::Tail };
        let (next, bytes) = match self.next {
            Next::Head => (behind(0), self.writer.head(&self.store.read().await?).await?),
            Next::Lines(after) => {
                let span = Span { after, through: self.through.min(after + SPAN) };
                (behind(span.through), self.writer.lines(&self.store.read().await?, span).await?)
            }
            Next::Tail => (Next::Nothing, self.writer.tail(&self.store.read().await?).await?),
            Next::Nothing => return Ok(None),
        };
        self.next = next;
        Ok(Some(bytes))
    }
}

/// Loads the matching events in a sequence range.
async fn within(
    tx: &Tx,
    scene: &Scene,
    criteria: &Criteria,
    span: Span,
) -> Result<Vec<governance::wire::events::EventView>, Error> {
    log::within(tx, scene.organization, criteria, span.after, span.through, &scene.roster).await
}
