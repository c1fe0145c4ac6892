using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Metrics;
using Counter = MiniKube.Machinery.Hosting.Metrics.Counter;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;

/// <summary>The series of kube-controller-manager about ResourceClaims.</summary>
internal sealed class ResourceClaimMetrics
{
    private readonly Counter _creates;
    private readonly Gauge _claims;

    public ResourceClaimMetrics(MetricRegistry registry, SharedInformer<ResourceClaim> claims)
    {
        _creates = registry.Counter("resourceclaim_controller_creates_total", "Requests to create a claim from a template.",
            "status", "admin_access");
        _claims = registry.Gauge("resourceclaim_controller_resource_claims", "The ResourceClaims of the cluster.",
            "allocated", "admin_access", "source");
        // The registry still has the counts of an earlier term as leader.
        registry.RemoveSeries(labels => labels.ContainsKey("allocated") && labels.ContainsKey("admin_access"));
        claims.AddHandler(claim => Count(claim, 1), Replace, claim => Count(claim, -1));
    }

    public void Created(ResourceClaim claim, string status) => _creates.With(status, AdminAccess(claim)).Increment();

    private void Replace(ResourceClaim old, ResourceClaim now)
    {
        Count(old, -1);
        Count(now, 1);
    }

    private void Count(ResourceClaim claim, int change) =>
        _claims.With(claim.Status?.Allocation is null ? "false" : "true", AdminAccess(claim), Source(claim)).Add(change);

    private static string AdminAccess(ResourceClaim claim) =>
        (claim.Spec?.Devices?.Requests ?? []).Any(r => r.Exactly?.AdminAccess == true) ? "true" : "false";

    private static string Source(ResourceClaim claim) => DeviceClaims.IsForExtendedResources(claim) ? "extended_resource"
        : claim.Annotations.ContainsKey(DeviceClaims.PodClaimAnnotation) ? "resource_claim_template" : "";
}
