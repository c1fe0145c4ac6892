using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using TokenRequest = MiniKube.Machinery.Api.Types.Authentication.TokenRequest;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>
/// Checks a kubelet's request for a service account token. It must be for a pod on its node, bound to that pod, and for an audience that
/// the pod requests.
/// </summary>
internal sealed class PodTokens(AdmissionAttributes a, string node, IAuthorizer authorizer)
{
    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        if (a.Operation != AdmissionOperation.Create) return;
        var spec = a.Object!.As<TokenRequest>().Spec;
        if (spec?.BoundObjectRef is not { ApiVersion: "v1", Kind: "Pod", Name: { Length: > 0 } name } bound)
            throw a.Forbidden("node requested token not bound to a pod");
        if (string.IsNullOrEmpty(bound.Uid)) throw a.Forbidden("node requested token with a pod binding without a uid");
        var found = await a.Context.Objects.GetFreshAsync(a.Context.Objects.Resource("", "pods"), a.Namespace, name, cancellationToken)
            ?? throw a.Forbidden($"pod \"{name}\" not found");
        var pod = found.As<Pod>();
        if (bound.Uid != pod.Uid)
            throw a.Forbidden(
                $"the UID in the bound object reference ({bound.Uid}) does not match the UID in record. The object might have been deleted and then recreated");
        if (pod.Spec?.NodeName != node) throw a.Forbidden("node requested token bound to a pod scheduled on a different node");
        // A request without audiences has been given those of the API server by now.
        bool isDefault = a.Context.Services.GetService<TokenIssuer>()?.DefaultAudiences.SequenceEqual(spec.Audiences ?? []) == true;
        if (isDefault && await IsRequestedAsync(pod, "", cancellationToken)) return;
        if (spec.Audiences is { Count: > 1 }) throw a.Forbidden("node may only request 0 or 1 audiences");
        await AudienceAsync(pod, spec.Audiences is [var audience] ? audience : "", cancellationToken);
    }

    private async ValueTask<bool> IsRequestedAsync(Pod pod, string audience, CancellationToken cancellationToken)
    {
        foreach (var volume in pod.Spec?.Volumes ?? [])
        {
            if (volume.Projected?.Sources?.Any(s => s.ServiceAccountToken is { } token && (token.Audience ?? "") == audience) == true)
                return true;
            if (await DriverAsync(pod, volume, cancellationToken) is { } driver && await WantsAsync(driver, audience, cancellationToken))
                return true;
        }

        return false;
    }

    private async ValueTask AudienceAsync(Pod pod, string audience, CancellationToken cancellationToken)
    {
        if (await IsRequestedAsync(pod, audience, cancellationToken)) return;
        var question = new AuthorizationAttributes
        {
            User = a.User,
            Verb = "request-serviceaccounts-token-audience",
            IsResourceRequest = true,
            Version = "v1",
            Resource = audience,
            Namespace = a.Namespace,
            Name = a.Name,
        };
        if (!(await authorizer.AuthorizeAsync(question, cancellationToken)).IsAllowed)
            throw a.Forbidden($"{a.User.Name} is not authorized to request tokens for audience \"{audience}\"");
    }

    // The CSI driver that serves the volume, directly or through a claim.
    private async ValueTask<string?> DriverAsync(Pod pod, Volume volume, CancellationToken cancellationToken)
    {
        if (volume.Csi is { } csi) return csi.Driver;
        if (PodClaim.Of(pod, volume)?.Name is not { } name) return null;
        var claim = await FindAsync<PersistentVolumeClaim>("", "persistentvolumeclaims", pod.Namespace, name, cancellationToken);
        if (claim?.Spec?.VolumeName is not { Length: > 0 } bound) return null;
        return (await FindAsync<PersistentVolume>("", "persistentvolumes", "", bound, cancellationToken))?.Spec?.Csi?.Driver;
    }

    private async ValueTask<bool> WantsAsync(string driver, string audience, CancellationToken cancellationToken) =>
        (await FindAsync<CSIDriver>("storage.k8s.io", "csidrivers", "", driver,
            cancellationToken))?.Spec?.TokenRequests?.Any(t => (t.Audience ?? "") == audience) == true;

    private async ValueTask<T?> FindAsync<T>(string group, string resource, string ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        (await a.Context.Objects.FindAsync(a.Context.Objects.Resource(group, resource), ns, name, cancellationToken))?.As<T>();
}
