//! Writes an audit export that anyone can verify (docs/audit-format.md).
//!
//! Events that the filter excludes appear as digests. So the whole hash chain can be followed from the first event to
//! the signed head, and no event can be changed or removed unnoticed. An unreadable event is replaced by a marker. The
//! verifier reports the log as broken at that point, and later events can still be inspected.

use super::{Span, Writer, within};
use crate::audit::filter::Scene;
use crate::audit::key::signing_key;
use crate::store::Tx;
use crate::store::audit::{self, Unsound};
use crate::store::log::Criteria;
use crate::{Error, OrInternal, System};
use governance::audit::{self as chain, Chain, Checkpoint, Fault, Format, Header, SigningKey};
use governance::ids::OrganizationId;
use std::collections::BTreeSet;

pub(super) struct Jsonl {
    scene: Scene,
    /// `None` if the filter can't match any event.
    criteria: Option<Criteria>,
    key: SigningKey,
    writer: chain::Writer,
    /// If the log is broken and continues past the export's head: the next sequence number, and a description of the
    /// fault.
    beyond: Option<(u64, String)>,
}

impl Jsonl {
    /// Creates a writer for an export that ends at `head`. `description` is the filter in readable form.
    pub(super) fn new(
        system: &System,
        scene: Scene,
        criteria: Option<Criteria>,
        (name, says): (String, String),
        End { key, head, beyond }: End,
    ) -> Self {
        let filter = if says.is_empty() { serde_json::Value::Null } else { serde_json::json!({ "says": says }) };
        let public_key = key.public();
        let header = Header {
            format: Format::V2,
            organization: scene.organization,
            organization_name: name,
            public_key,
            exported_at: system.now(),
            first: 1,
            previous: chain::Hash::GENESIS,
            head,
            filter,
        };
        Self {
            writer: chain::Writer::new(&header),
            scene,
            criteria,
            key,
            beyond: beyond.map(|says| (head.sequence + 1, says)),
        }
    }
}

/// The signed end of a verifiable export.
pub(super) struct End {
    key: SigningKey,
    /// The signed checkpoint of the export's last event.
    pub head: Checkpoint,
    beyond: Option<String>,
}

/// The result of verifying the log before an export. The verified chain is later signed together with the export's own
/// event.
pub(super) struct Proof {
    organization: OrganizationId,
    key: SigningKey,
    proven: Result<Chain, Unsound>,
}

impl Proof {
    /// Verifies the log up to its end in a read transaction, so that writers aren't blocked. Fails with
    /// [`Error::Conflict`] if there is no signing key.
    pub(super) async fn of(system: &System, organization: OrganizationId) -> Result<Self, Error> {
        // Get the key before the transaction, because creating it needs its own write transaction.
        let key = signing_key(system).await?;
        let proven = audit::proven(&system.store.read().await?, organization).await;
        Ok(Self { organization, key, proven })
    }

    /// Signs the newest event as the end of the export. If the log is broken, the export ends at the last signed event
    /// instead and explains why, because later events prove nothing.
    ///
    /// Fails with [`Error::Conflict`] if the log is broken and was never signed.
    pub(super) async fn end(self, tx: &Tx, system: &System) -> Result<End, Error> {
        let Self { organization, key, proven } = self;
        let signed = match proven {
            Ok(chain) => audit::checkpoint(tx, chain, &key, system.now()).await,
            Err(unsound) => Err(unsound),
        };
        let broken = match signed {
            Ok(head) => return Ok(End { key, head, beyond: None }),
            Err(Unsound::Error(error)) => return Err(error),
            Err(Unsound::Fault(fault)) => fault,
        };
        let count = audit::event_count(tx, organization).await?;
        let signed = audit::newest_signed_by(tx, organization, key.public().id(), count).await?;
        let Some(head) = signed.ok().flatten() else { return Err(Unsound::Fault(broken).into()) };
        let last = audit::last_sequence(tx, organization).await?;
        let beyond = t!(audit.signed_only_up_to, last, signed = head.sequence, fault = broken.says);
        Ok(End { key, head, beyond: Some(beyond) })
    }
}

#[async_trait::async_trait]
impl Writer for Jsonl {
    async fn head(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        Ok(self.writer.take())
    }

    async fn lines(&mut self, tx: &Tx, span: Span) -> Result<Vec<u8>, Error> {
        let number = |sequence: i64| u64::try_from(sequence).or_internal();
        let (after, through) = (number(span.after)?, number(span.through)?);
        let shown: BTreeSet<i64> = match &self.criteria {
            Some(criteria) => {
                within(tx, &self.scene, criteria, span).await?.into_iter().map(|event| event.sequence).collect()
            }
            None => BTreeSet::new(),
        };
        let own = Some(self.key.public().id());
        let signed = audit::signed_within(tx, self.scene.organization, after, through, own).await?;
        // Unreadable checkpoints can be skipped, because the signed head covers all events.
        let mut signed = signed.unwrap_or_default().into_iter().peekable();
        let mut last = after;
        while last < through {
            let rows = audit::rows_after(tx, self.scene.organization, last, through - last).await?;
            if rows.is_empty() {
                break;
            }
            for row in rows {
                last = match row {
                    Ok((entry, _)) if entry.sequence > through => through,
                    Ok((entry, hash)) => {
                        let sequence = entry.sequence;
                        if i64::try_from(sequence).is_ok_and(|sequence| shown.contains(&sequence)) {
                            self.writer.event(&entry, hash);
                        } else {
                            self.writer.omit(sequence, entry.digest());
                        }
                        sequence
                    }
                    // An unreadable row is always the last of its batch. The next query loads the rows after it.
                    Err(Fault { sequence, .. }) if sequence > through => through,
                    Err(Fault { sequence, says, .. }) => {
                        let here = sequence.max(last + 1);
                        self.writer.unreadable(here, &says);
                        here
                    }
                };
                while let Some(checkpoint) = signed.next_if(|checkpoint| checkpoint.sequence <= last) {
                    self.writer.checkpoint(&checkpoint);
                }
            }
        }
        Ok(self.writer.take())
    }

    async fn tail(&mut self, _: &Tx) -> Result<Vec<u8>, Error> {
        if let Some((next, says)) = &self.beyond {
            self.writer.unreadable(*next, says);
        }
        Ok(self.writer.finish())
    }
}
