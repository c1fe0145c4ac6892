namespace MiniKube.Machinery.Controllers;

/// <summary>The sources of the controllers' events, as in Kubernetes. Most controllers use their own name.</summary>
internal static class EventSources
{
    public static string Of(string controller) => controller switch
    {
        "disruption-controller" => "controllermanager",
        "endpoints-controller" => "endpoint-controller",
        "endpointslice-controller" => "endpoint-slice-controller",
        "endpointslicemirroring-controller" => "endpoint-slice-mirroring-controller",
        "ephemeral-volume-controller" => "ephemeral_volume",
        "node-ipam-controller" => "cidrAllocator",
        "node-lifecycle-controller" => "node-controller",
        "replicationcontroller-controller" => "replication-controller",
        "resource-claim-controller" => "resource_claim",
        "route-controller" => "route_controller",
        "service-cidrs-controller" => "service-cidr-controller",
        _ => controller,
    };
}
