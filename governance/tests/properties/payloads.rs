//! Property tests of the canonical form of JSON payloads.

use super::config;
use governance::payloads::payload::ExactJson;
use proptest::num::f64::{NEGATIVE, NORMAL, POSITIVE, SUBNORMAL, ZERO};
use proptest::prelude::*;

proptest! {
    #![proptest_config(config())]

    #[test]
    fn floats_are_canonicalized_as_in_rfc_8785(number in POSITIVE | NEGATIVE | NORMAL | SUBNORMAL | ZERO) {
        let json: ExactJson = serde_json::json!([number]).into();
        let expected = serde_json_canonicalizer::to_string(&[number]).unwrap();
        prop_assert_eq!(json.canonical(), expected);
    }

    #[test]
    fn different_integers_have_different_canonical_forms(one in any::<i128>(), other in any::<i128>(), zeros in 0_usize..30) {
        let json = |number: i128| format!("{number}e{zeros}").parse::<ExactJson>().unwrap().canonical();
        prop_assert_eq!(json(one) == json(other), one == other);
        prop_assert_ne!(json(one), json(one.wrapping_add(1)));
    }
}
