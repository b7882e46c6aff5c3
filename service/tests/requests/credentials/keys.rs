//! Reading the issuer's keys, and a key that fails.

use super::{FIRST_KEY, SECOND_KEY, Scene, issuer};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use governance::StateName;
use service::Error;

/// Returns the first key with one wrong bit in a private exponent. Only signing notices that.
fn damaged_key() -> String {
    let text: String = FIRST_KEY.lines().filter(|line| !line.starts_with('-')).collect();
    let mut der = STANDARD.decode(text).unwrap();
    let position = der.len() - 200;
    der[position] ^= 1;
    format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", STANDARD.encode(der))
}

#[test]
fn first_key_signs_and_each_is_published_once() {
    // Computed with OpenSSL and Python.
    let thumbprint = "f7vVHz_7YcOal7KKF1uoPbap7qpvqGDmaILHfgNR-MQ";
    let issuer = issuer(&format!("# 2027\r\n{}{SECOND_KEY}{FIRST_KEY}", FIRST_KEY.replace('\n', "\r\n"))).unwrap();
    let keys = issuer.key_set()["keys"].as_array().unwrap().clone();
    assert_eq!((issuer.kid(), keys.len()), (thumbprint, 2));
    let mut members = Vec::from_iter(keys[0].as_object().unwrap().keys());
    members.sort();
    assert_eq!(members, ["alg", "e", "kid", "kty", "n", "use"]);
    assert_eq!(keys[0]["kid"], thumbprint);
    assert_eq!(issuer.check_keys(), Ok(()));
}

#[test]
fn unusable_file_names_the_fix() {
    let renamed = |label: &str| FIRST_KEY.replace("PRIVATE KEY", label);
    let curve = ring::signature::Ed25519KeyPair::generate_pkcs8(&ring::rand::SystemRandom::new()).unwrap();
    let curve = format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", STANDARD.encode(curve));
    for (pem, says) in [
        (String::new(), "BEGIN PRIVATE KEY"),
        (renamed("RSA PRIVATE KEY"), "openssl pkey"),
        (format!("{FIRST_KEY}{}", renamed("ENCRYPTED PRIVATE KEY")), "without a password"),
        (FIRST_KEY[..500].to_owned(), "incomplete"),
        (format!("{FIRST_KEY}{}", include_str!("weak.pem")), "key 2 isn't an RSA key of 2,048"),
        (curve, "key 1 isn't an RSA key"),
    ] {
        let error = issuer(&pem).unwrap_err();
        assert!(error.contains(says), "{says}: {error}");
    }
    let error = issuer(&format!("{SECOND_KEY}{}", damaged_key())).unwrap().check_keys().unwrap_err();
    assert!(error.starts_with("key 2 is damaged"), "{error}");
}

#[tokio::test]
async fn failure_to_sign_leaves_the_request_approved() {
    let mut scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    scene.use_keys(&[&damaged_key()]);
    assert!(matches!(scene.claim(&job, id).await, Err(Error::Internal(_))));
    assert_eq!(scene.view(id).await.state, StateName::Approved);
    scene.use_keys(&[FIRST_KEY]);
    assert_eq!(scene.token(&job, id).await["review"], "approved");
}
