//! Writes an audit export that anyone can verify (docs/reference/audit-format.md).
//!
//! Events that the filter excludes appear as digests. So the whole hash chain can be followed from the first event to
//! the signed head, and no event can be changed or removed unnoticed. An unreadable event is replaced by a marker. The
//! verifier reports the log as broken at that point, and later events can still be inspected.

use super::{ExportWriter, SequenceRange, events_in_range};
use crate::audit::filter::AuditContext;
use crate::audit::key::signing_key;
use crate::store::Tx;
use crate::store::audit::log::EventCriteria;
use crate::store::audit::{self, ChainVerificationError};
use crate::{Error, OrInternal, System};
use governance::audit::{self as chain, Chain, Checkpoint, Fault, Format, Header, SigningKey};
use governance::ids::OrganizationId;
use std::collections::BTreeSet;

pub(super) struct JsonlExportWriter {
    context: AuditContext,
    /// `None` if the filter can't match any event.
    criteria: Option<EventCriteria>,
    key: SigningKey,
    writer: chain::Writer,
    /// If the log is broken and continues past the export's head: the next sequence number, and a description of the
    /// fault.
    trailing_fault: Option<(u64, String)>,
}

impl JsonlExportWriter {
    /// Creates a writer for an export that ends at `head`. `description` is the filter in readable form.
    pub(super) fn new(
        system: &System,
        context: AuditContext,
        criteria: Option<EventCriteria>,
        (name, description): (String, String),
        after: Option<&Checkpoint>,
        SignedExportEnd { key, head, trailing_fault }: SignedExportEnd,
    ) -> Self {
        let filter =
            if description.is_empty() { serde_json::Value::Null } else { serde_json::json!({ "says": description }) };
        let public_key = key.public();
        let header = Header {
            format: Format::V2,
            organization: context.organization,
            organization_name: name,
            public_key,
            exported_at: system.now(),
            first: after.map_or(1, |after| after.sequence + 1),
            previous: after.map_or(chain::Hash::GENESIS, |after| after.hash),
            head,
            filter,
        };
        Self {
            writer: chain::Writer::new(&header),
            context,
            criteria,
            key,
            trailing_fault: trailing_fault.map(|description| (head.sequence + 1, description)),
        }
    }
}

/// The signed end of a verifiable export.
pub(super) struct SignedExportEnd {
    key: SigningKey,
    /// The signed checkpoint of the export's last event.
    pub head: Checkpoint,
    trailing_fault: Option<String>,
}

impl SignedExportEnd {
    pub(super) const fn can_follow(&self, earlier: &Checkpoint) -> bool {
        self.trailing_fault.is_none() && self.head.sequence > earlier.sequence
    }
}

/// The result of verifying the log before an export. The verified chain is later signed together with the export's own
/// event.
pub(super) struct ExportVerification {
    organization: OrganizationId,
    key: SigningKey,
    verified_chain: Result<Chain, ChainVerificationError>,
}

impl ExportVerification {
    /// Verifies the log up to its end in a read transaction, so that writers aren't blocked. Fails with
    /// [`Error::Conflict`] if there is no signing key.
    pub(super) async fn run(system: &System, organization: OrganizationId) -> Result<Self, Error> {
        // Get the key before the transaction, because creating it needs its own write transaction.
        let key = signing_key(system).await?;
        let proven = audit::fault_free_head(&system.store.for_long_work().read().await?, organization).await;
        Ok(Self { organization, key, verified_chain: proven })
    }

    /// Signs the newest event as the end of the export. If the log is broken, the export ends at the last signed event
    /// instead and explains why, because later events prove nothing.
    ///
    /// Fails with [`Error::Conflict`] if the log is broken and was never signed.
    pub(super) async fn sign_end(self, tx: &Tx, system: &System) -> Result<SignedExportEnd, Error> {
        let Self { organization, key, verified_chain: proven } = self;
        let signed = match proven {
            Ok(chain) => audit::checkpoint_head(tx, chain, &key, system.now()).await,
            Err(unsound) => Err(unsound),
        };
        let broken = match signed {
            Ok(head) => return Ok(SignedExportEnd { key, head, trailing_fault: None }),
            Err(ChainVerificationError::Error(error)) => return Err(error),
            Err(ChainVerificationError::Fault(fault)) => fault,
        };
        let count = audit::event_count(tx, organization).await?;
        let signed = audit::latest_checkpoint_by_key(tx, organization, key.public().id(), count).await?;
        let Some(head) = signed.ok().flatten() else { return Err(ChainVerificationError::Fault(broken).into()) };
        let last = audit::last_sequence(tx, organization).await?;
        let beyond = t!(audit.signed_only_up_to, last, signed = head.sequence, fault = broken.description);
        Ok(SignedExportEnd { key, head, trailing_fault: Some(beyond) })
    }
}

#[async_trait::async_trait]
impl ExportWriter for JsonlExportWriter {
    async fn header(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        Ok(self.writer.take())
    }

    async fn lines(&mut self, tx: &Tx, range: SequenceRange) -> Result<Vec<u8>, Error> {
        let number = |sequence: i64| u64::try_from(sequence).or_internal();
        let (after, through) = (number(range.after)?, number(range.through)?);
        let included: BTreeSet<i64> = match &self.criteria {
            Some(criteria) if criteria.matches_all() => (range.after + 1..=range.through).collect(),
            Some(criteria) => events_in_range(tx, &self.context, criteria, range)
                .await?
                .into_iter()
                .map(|event| event.sequence)
                .collect(),
            None => BTreeSet::new(),
        };
        let key_id = Some(self.key.public().id());
        let signed = audit::checkpoints_in_range(tx, self.context.organization, after, through, key_id).await?;
        // Unreadable checkpoints can be skipped, because the signed head covers all events.
        let mut signed = signed.unwrap_or_default().into_iter().peekable();
        let mut last = after;
        while last < through {
            let rows = audit::rows_after(tx, self.context.organization, last, through - last).await?;
            if rows.is_empty() {
                break;
            }
            for row in rows {
                last = match row {
                    Ok((entry, _)) if entry.sequence > through => through,
                    Ok((entry, hash)) => {
                        let sequence = entry.sequence;
                        if i64::try_from(sequence).is_ok_and(|sequence| included.contains(&sequence)) {
                            self.writer.event(&entry, hash);
                        } else {
                            self.writer.omit(sequence, entry.digest());
                        }
                        sequence
                    }
                    // An unreadable row is always the last of its batch. The next query loads the rows after it.
                    Err(Fault { sequence, .. }) if sequence > through => through,
                    Err(Fault { sequence, description, .. }) => {
                        let position = sequence.max(last + 1);
                        self.writer.unreadable(position, &description);
                        position
                    }
                };
                while let Some(checkpoint) = signed.next_if(|checkpoint| checkpoint.sequence <= last) {
                    self.writer.checkpoint(&checkpoint);
                }
            }
        }
        Ok(self.writer.take())
    }

    async fn footer(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        if let Some((next, says)) = &self.trailing_fault {
            self.writer.unreadable(*next, says);
        }
        Ok(self.writer.finish())
    }
}
