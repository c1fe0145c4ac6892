using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>A node requests certificates only for its own pods, and only from the signers that they mount.</summary>
internal sealed class PodCertificateRequests(AdmissionAttributes a, string node, IAuthorizer authorizer)
{
    /// <exception cref="StatusException">403.</exception>
    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        if (a.Operation != AdmissionOperation.Create)
            throw a.Forbidden($"unexpected operation {a.Operation.ToString().ToUpperInvariant()}");

        PodCertificateRequestSpec spec = a.Object!.As<PodCertificateRequest>().Spec!;
        if (spec.NodeName != node)
            throw a.Forbidden($"PodCertificateRequest.Spec.NodeName=\"{spec.NodeName}\", which is not the requesting node \"{node}\"");
        await RequireAsync<Node>("nodes", "", node, spec.NodeUid, cancellationToken);

        Pod pod = await RequireAsync<Pod>("pods", a.Namespace, spec.PodName, spec.PodUid, cancellationToken);
        if (pod.Spec?.NodeName != node)
            throw a.Forbidden($"pod \"{pod.Key}\" is not running on node \"{node}\" named in the PodCertificateRequest");
        if (pod.Annotations.ContainsKey(MirrorPod.Annotation))
            throw a.Forbidden($"pod \"{pod.Key}\" is a mirror pod");
        if (spec.ServiceAccountName != pod.Spec.ServiceAccountName)
            throw a.Forbidden($"PodCertificateRequest for pod \"{pod.Key}\" contains serviceAccountName (\"{spec.ServiceAccountName}\") "
                + $"that differs from running pod (\"{pod.Spec.ServiceAccountName}\")");
        await RequireAsync<ServiceAccount>(
            "serviceaccounts", a.Namespace, spec.ServiceAccountName, spec.ServiceAccountUid, cancellationToken);

        var sources = (pod.Spec.Volumes ?? []).SelectMany(volume => volume.Projected?.Sources ?? []);
        if (!sources.Any(source => source.PodCertificate?.SignerName == spec.SignerName) && !await IsGrantedAsync(spec, cancellationToken))
            throw a.Forbidden($"pod \"{pod.Key}\" does not mount a podCertificate projected volume for signer \"{spec.SignerName}\"");
    }

    /// <summary>Reads from the store, because the object may be newer than the cache.</summary>
    private async ValueTask<T> RequireAsync<T>(string resource, string ns, string name, string uid, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var found = await a.Context.Objects.GetFreshAsync(a.Context.Objects.Resource("", resource), ns, name, cancellationToken)
            ?? throw ApiErrors.NotFound(new GroupResource("", resource), name);
        return found.Metadata.Uid == uid
            ? found.As<T>()
            : throw a.Forbidden($"the PodCertificateRequest has the UID \"{uid}\" for {resource} \"{name}\", which has another");
    }

    private async ValueTask<bool> IsGrantedAsync(PodCertificateRequestSpec spec, CancellationToken cancellationToken)
    {
        var question = new AuthorizationAttributes
        {
            User = a.User,
            Verb = "request-serviceaccounts-podcertificate-signer",
            IsResourceRequest = true,
            Group = a.Resource.Group,
            Version = a.Resource.Version,
            Resource = spec.SignerName.Replace('/', ':'),
            Namespace = a.Namespace,
            Name = spec.ServiceAccountName,
        };
        return (await authorizer.AuthorizeAsync(question, cancellationToken)).IsAllowed;
    }
}
