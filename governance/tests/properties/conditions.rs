//! Property tests of policy conditions, compared with the oracle.

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{any_conditions, any_instant};
use governance::timing::zone::Tz;
use proptest::prelude::*;

proptest! {
    #![proptest_config(config())]

    #[test]
    fn conditions_agree_with_the_oracle(
        conditions in any_conditions(),
        at in any_instant(),
        environment in prop::option::of(prop::sample::select(vec!["production", "STAGING", "dev", "qa"])),
    ) {
        let zone = conditions.timezone.unwrap_or(Tz::Europe__Berlin);
        let found = conditions.check(at, environment, Tz::Europe__Berlin);
        prop_assert_eq!(
            found.iter().all(|finding| finding.holds),
            oracle::conditions_hold(&conditions, at, environment, zone),
            "{:?}", found
        );
    }

    #[test]
    fn time_match_any_holds_whenever_time_match_all_does(mut conditions in any_conditions(), at in any_instant()) {
        conditions.environments.clear();
        let mut holds = |time_match| {
            conditions.time_match = time_match;
            conditions.check(at, None, Tz::UTC).iter().all(|finding| finding.holds)
        };
        let all = holds(governance::policy::TimeMatch::All);
        prop_assert!(!all || holds(governance::policy::TimeMatch::Any));
    }
}
