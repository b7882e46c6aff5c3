//! Writes the names of approvers into the JSON of a list's rows. A page can repeat thousands of names in each row, so the
//! roster caches their JSON, and a row only copies it.

use super::RequestWithContext;
use super::conversions::{all_approvers, reviewers_and_barred};
use crate::evaluation::ApproverPool;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::policy::Policy;
use crate::request::Request;
use crate::wire::Ref;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

/// Starts each policy's list of approvers. No user's text can match it, because its quotation marks are escaped.
const LIST_START: &str = r#""eligible":["#;

impl RequestWithContext {
    /// Appends the JSON of a view from [`super::RequestView::without_names`], as if it came from [`super::RequestView::new`].
    pub fn write_json_with_names(
        &self,
        request: &Request,
        roster: &Roster,
        out: &mut String,
    ) -> serde_json::Result<()> {
        let json = serde_json::to_string(self)?;
        let mut pieces = json.split_inclusive(LIST_START);
        if request.state.name().is_open() {
            let pool = request.approver_pool(roster);
            let observed = request.matched.iter().filter(|matched| !matched.enforced());
            for matched in request.enforced().chain(observed) {
                let left_out = reviewers_and_barred(&matched.policy, request, &pool);
                out.extend(pieces.next());
                NamesJson::for_policy(&matched.policy, &pool).write_without(&left_out, out);
            }
        }
        out.extend(pieces);
        Ok(())
    }
}

#[derive(Default)]
struct NamesJson {
    /// An object and a comma for each approver, ordered by ID.
    text: String,
    ranges: BTreeMap<MemberId, Range<usize>>,
}

impl NamesJson {
    fn for_policy(policy: &Policy, pool: &ApproverPool) -> Arc<Self> {
        let question = policy.template.approval_rules();
        pool.roster().caches().recent.get_or_compute(question, |_| Arc::new(Self::new(&all_approvers(policy, pool))))
    }

    fn new(approvers: &[Ref]) -> Self {
        let mut names = Self::default();
        for approver in approvers {
            let start = names.text.len();
            names.text += &format!("{},", serde_json::json!(approver));
            names.ranges.insert(MemberId(approver.id), start..names.text.len());
        }
        names
    }

    fn write_without(&self, left_out: &BTreeSet<MemberId>, out: &mut String) {
        let mut start = 0;
        for skipped in left_out.iter().filter_map(|member| self.ranges.get(member)) {
            out.push_str(&self.text[start..skipped.start]);
            start = skipped.end;
        }
        out.push_str(&self.text[start..]);
        if out.ends_with(',') {
            out.pop();
        }
    }
}
