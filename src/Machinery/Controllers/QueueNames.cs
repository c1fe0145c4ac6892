namespace MiniKube.Machinery.Controllers;

/// <summary>The names of the controllers' queues in metrics. Where Kubernetes has the same queue, it has the same name.</summary>
internal static class QueueNames
{
    public static string Of(string controller) => controller.Replace("-controller", "", StringComparison.Ordinal) switch
    {
        "bootstrap-signer" => "bootstrap_signer_queue",
        "clusterrole-aggregation" => "ClusterRoleAggregator",
        "endpoints" => "endpoint",
        "endpointslice" => "endpoint_slice",
        "endpointslicemirroring" => "endpoint_slice_mirroring",
        "garbage-collector" => "garbage_collector_attempt_to_delete",
        "horizontal-pod-autoscaler" => "horizontalpodautoscaler",
        "node-lifecycle" => "node_lifecycle_controller",
        "pv-protection" => "pvprotection",
        "pvc-protection" => "pvcprotection",
        "resourcequota" => "resourcequota_primary",
        "root-ca-certificate-publisher" => "root_ca_cert_publisher",
        "taint-eviction" => "noexec_taint_pod",
        "ttl" => "ttlcontroller",
        "ttl-after-finished" => "ttl_jobs_to_delete",
        "volumeattributesclass-protection" => "vacprotection",
        var name => name.Replace('-', '_'),
    };
}
