//! Decides which of the new rights that an approval needed is reported, and whether it puts the approval in doubt
//! (docs/reference/audit-format.md, "Arranged approvals"). Both depend on later events.

use super::history::History;
use crate::ids::MemberId;
use crate::organization::people::Permission;
use crate::reporting::evidence::Right;
use chrono::TimeDelta;

/// A right that ends this soon can have been given for one approval. A colleague who leaves has usually had it longer.
const SHORT_LIVED_RIGHT: TimeDelta = TimeDelta::days(30);

/// A new right that an approval needed.
#[derive(Clone, Copy, Debug)]
pub(super) struct NeededRight {
    /// The position in [`History::rights`].
    pub position: usize,
    pub approver: MemberId,
    pub is_from_requester: bool,
}

impl History {
    /// Returns at most one right for each approver: the newest that raises a doubt, or else the newest. `needed` has
    /// each approver's rights together, the newest first.
    pub fn choose_reported(&self, needed: &[NeededRight]) -> Vec<NeededRight> {
        let choose = |of_approver: &[NeededRight]| {
            let mut new = of_approver.iter().copied().filter(|right| !self.is_excused(right.position));
            new.clone().find(|right| self.raises_doubt(*right)).or_else(|| new.next())
        };
        needed.chunk_by(|one, other| one.approver == other.approver).filter_map(choose).collect()
    }

    pub fn raises_doubt(&self, needed: NeededRight) -> bool {
        let is_doubtful_kind = match self.rights[needed.position].right {
            // The link lets its creator log in as the approver.
            Right::PasswordLink { .. } => needed.is_from_requester,
            // The report can't tell whether these were taken back.
            Right::Access { .. } | Right::Unknown => true,
            _ => false,
        };
        is_doubtful_kind || self.is_short_lived(needed.position)
    }

    pub fn is_short_lived(&self, position: usize) -> bool {
        let given = &self.rights[position];
        self.removals.find(given).is_some_and(|(_, at)| at - given.at <= SHORT_LIVED_RIGHT)
    }

    /// Whether it's one of [`Self::quiet_rights`], and wasn't taken back.
    fn is_excused(&self, position: usize) -> bool {
        self.quiet_rights.contains(&position) && (!self.is_short_lived(position) || self.is_replaced_role(position))
    }

    /// Whether it's a role that no policy names, and its member got another that can review before losing it. That
    /// happens on becoming an admin.
    fn is_replaced_role(&self, position: usize) -> bool {
        let given = &self.rights[position];
        let Right::Role { member: holder, role: lost } = given.right else { return false };
        let Some((_, lost_at)) = self.removals.find(given) else { return false };
        if self.policies.values().any(|policy| policy.template.named_roles().any(|named| *named == lost)) {
            return false;
        }

        let mut meanwhile = self.rights[position + 1..].iter().take_while(|later| later.at <= lost_at);
        meanwhile.any(|later| match later.right {
            Right::Role { member, role } => member == holder && self.role_grants(role, Permission::RequestsReview),
            _ => false,
        })
    }
}
