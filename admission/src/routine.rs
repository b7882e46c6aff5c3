//! The cluster's own routine, which passes unasked under a gate's tolerances. Each rule is also in CEL, so that the API
//! server doesn't even call.

use crate::review::{Operation, Review};

/// Operators report a status. For some kinds, that call can also change the metadata, and so delete or expose the object.
/// A node that joins asks for its certificate.
pub(crate) const IS_ROUTINE: &str = "(has(request.subResource) && request.subResource == 'status' \
    && request.userInfo.username.startsWith('system:serviceaccount:') && request.resource.resource != 'applications' \
    && oldObject != null && ['labels', 'annotations', 'ownerReferences', 'finalizers'].all(key, \
    object.metadata[?key] == oldObject.metadata[?key])) \
    || (request.operation == 'CREATE' && request.resource.group == 'certificates.k8s.io' \
    && request.resource.resource == 'certificatesigningrequests' \
    && (request.userInfo.username in ['kubelet', 'kubelet-bootstrap', 'kubelet-nodepool-bootstrap'] \
    || (has(request.userInfo.groups) && 'system:bootstrappers' in request.userInfo.groups)))";

pub(crate) fn is_routine(review: &Review) -> bool {
    let (user, resource) = (review.user(), (review.resource.group.as_str(), review.resource.resource.as_str()));
    let reports_status = review.sub_resource == "status"
        && user.starts_with("system:serviceaccount:")
        && resource.1 != "applications"
        && review.operation == Operation::Update
        && ["labels", "annotations", "ownerReferences", "finalizers"]
            .iter()
            .all(|key| review.object["metadata"][key] == review.old_object["metadata"][key]);
    let is_new_node = matches!(user, "kubelet" | "kubelet-bootstrap" | "kubelet-nodepool-bootstrap")
        || review.groups().iter().any(|group| group == "system:bootstrappers");
    let requests_certificate =
        review.operation == Operation::Create && resource == ("certificates.k8s.io", "certificatesigningrequests");
    reports_status || (is_new_node && requests_certificate)
}
