//! A release's version comes from the images that it contains.

use governance::payloads::change_summary::ReleaseImages;
use governance::payloads::payload::Payload;
use reader::{PayloadChanges, read_changes};

fn deployment(images: &[&str]) -> String {
    let containers =
        images.iter().enumerate().map(|(index, image)| format!("  - {{ name: c{index}, image: '{image}' }}\n"));
    format!(
        "apiVersion: v1\nkind: Pod\nmetadata: {{ name: shop }}\nspec:\n  containers:\n{}",
        String::from_iter(containers)
    )
}

fn read(text: &str, before: Option<&str>) -> PayloadChanges {
    let body = serde_json::json!({ "mediaType": "application/yaml", "text": text, "before": before });
    let payload: Payload =
        serde_json::from_value::<governance::wire::requests::PayloadBody>(body).unwrap().check().unwrap();
    read_changes(&payload)
}

#[test]
fn tag_of_another_image_than_the_projects_comes_with_its_name() {
    let commit = "4f2a91c6d83b05e7a19c4d2f60b8e375c9a1d04e";
    let with_sidecar = ["registry.example:5000/acme/shop:3.2.0", "redis:7.4.1"];
    for (images, artifact, project, expected) in [
        (&["search:1.1.0"][..], None, "api", Some("search 1.1.0")),
        (&["search:1.1.0"], Some(commit), "api", Some("search 1.1.0")),
        (&["postgres:15"], Some("3.2.0"), "api", Some("3.2.0")),
        (&["web:2.0", "worker:2.0"], Some(commit), "api", Some("web, worker 2.0")),
        (&["a02-server:2.1.0", "redis:7.4.1"], None, "a02", Some("a02-server 2.1.0")),
        (&with_sidecar, Some("shop:3.2.0"), "api", Some("3.2.0")),
        (&with_sidecar, Some("latest"), "shop", Some("3.2.0")),
        (&with_sidecar, Some(commit), "shop", Some("3.2.0")),
        (&with_sidecar, Some(commit), "api", Some("4f2a91c")),
        (&with_sidecar, None, "api", None),
        (&["shop:3.2.0", "shop:3.3.0"], None, "shop", None),
        (&["shop:latest"], Some(commit), "shop", Some("4f2a91c")),
        (&["shop:3.2.0", "busybox"], None, "shop", Some("3.2.0")),
    ] {
        let version = read(&deployment(images), None).images().version(artifact, &["storefront", project]);
        assert_eq!(version.as_deref(), expected, "{images:?}, {artifact:?}, {project}");
    }
}

#[test]
fn top_level_image_of_values_is_the_projects_and_another_is_named_by_its_key() {
    for (values, artifact, expected) in [
        ("image: { tag: 3.1.0 }\nredis: { image: { tag: 7.2.4 } }", None, "3.1.0"),
        ("redis: { image: { tag: 7.2.4 } }", Some("5.1.0"), "5.1.0"),
        ("redis: { image: { tag: 7.2.4 } }", None, "redis 7.2.4"),
        ("redisImageTag: 7.2.4", None, "redis 7.2.4"),
    ] {
        assert_eq!(read(values, None).images().version(artifact, &["shop"]).unwrap(), expected, "{values}");
    }
}

#[test]
fn stored_image_without_a_name_is_not_shown() {
    let stored: ReleaseImages = serde_json::from_str(r#"[{ "name": "", "version": "7.2.4" }]"#).unwrap();
    assert_eq!((stored.version(None, &["shop"]), stored.has_places()), (None, false));
}

#[test]
fn values_of_a_chart_have_images_and_secrets_have_none() {
    let version = |text| read(text, None).images().version(None, &["shop"]);
    assert_eq!(version("image: { tag: 1.4.2 }\npullImage: true\n").unwrap(), "1.4.2");
    let both = "image: { repository: acme/shop, tag: 1.4.2 }\nredis: { image: { repository: redis, tag: 7.4.1 } }\n";
    assert_eq!(version(both).unwrap(), "1.4.2");
    assert_eq!(
        version("apiVersion: v1\nkind: Secret\nmetadata: { name: a }\nstringData: { image: 'user:hunter2' }\n"),
        None
    );
}

#[test]
fn sidecar_does_not_stand_in_for_an_image_without_a_tag() {
    for image in ["{ repository: acme/shop }", "{ repository: acme/shop, tag: '' }", "'${IMAGE}'"] {
        let values = read(&format!("image: {image}\nredis: {{ image: {{ tag: 7.4.1 }} }}\n"), None);
        assert_eq!(values.images().version(Some("shop:3.2.0"), &["shop"]).unwrap(), "3.2.0", "{image}");
        assert_eq!(values.images().version(None, &["shop"]), None, "{image}");
    }
}

#[test]
fn a_tag_can_have_a_key_of_its_own() {
    for text in ["imageTag: 1.4.2\n", "images: [{ name: shop, newTag: 1.4.2 }, { name: redis, newTag: 7.4.1 }]\n"] {
        assert_eq!(read(text, None).images().version(None, &["shop"]).unwrap(), "1.4.2", "{text}");
    }
}

#[test]
fn an_artifact_is_shortened_to_its_tag_or_the_start_of_its_hash() {
    let digest = format!("sha256:{}", "ab12".repeat(16));
    for (artifact, expected) in [
        ("1.4.1", "1.4.1"),
        ("202701041200", "202701041200"),
        ("registry.example:5000/api:1.4.1", "1.4.1"),
        ("4f2a91c6d83b05e7a19c4d2f60b8e375c9a1d04e", "4f2a91c"),
        (&digest, "ab12ab1"),
        (&format!("api@{digest}"), "ab12ab1"),
        (&format!("api:2.0@{digest}"), "2.0"),
    ] {
        assert_eq!(ReleaseImages::default().version(Some(artifact), &[]).unwrap(), expected);
    }
}

#[test]
fn heading_names_the_image_that_changes_if_there_are_others() {
    let before = deployment(&["web:1.0", "worker:1.0", "redis:7.2.4"]);
    for (images, expected, version) in [
        (["web:1.0", "worker:1.0", "redis:7.4.1"], "redis 7.2.4 → 7.4.1", ("7.2.4", "7.4.1")),
        (["web:1.1", "worker:1.1", "redis:7.2.4"], "web and worker 1.0 → 1.1", ("1.0", "1.1")),
    ] {
        let summary = read(&deployment(&images), Some(&before)).summary();
        assert_eq!(summary.version_text(), Some(expected));
        assert_eq!(summary.version(), Some(version));
    }

    let all = read(&deployment(&["web:1.1", "worker:1.1"]), Some(&deployment(&["web:1.0", "worker:1.0"])));
    assert_eq!(all.summary().version_text(), Some("1.0 → 1.1"));
}
