using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ServiceAccountResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ServiceAccount>(),
        Strategy = new ServiceAccountStrategy(),
        Printer = new ServiceAccountTable(),
        Handlers = new Dictionary<string, ISubresourceHandler>
        {
            ["token"] = new TokenRequestHandler(),
        },
    };
}

/// <summary>A service account refers to its secrets by name alone.</summary>
public sealed class ServiceAccountStrategy : TypedStrategy<ServiceAccount>
{
    private const string EnforceAnnotation = "kubernetes.io/enforce-mountable-secrets";

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old)
    {
        if (obj.As<ServiceAccount>().Annotations.ContainsKey(EnforceAnnotation)
            && old?.As<ServiceAccount>().Annotations.ContainsKey(EnforceAnnotation) != true)
            yield return $"metadata.annotations[{EnforceAnnotation}]: deprecated in v1.32+; "
                + "prefer separate namespaces to isolate access to mounted secrets";
    }

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old) => PrepareForCreate(c, obj);

    protected override ServiceAccount PrepareForCreate(RequestContext c, ServiceAccount obj) => obj.Secrets is null
        ? obj
        : obj with { Secrets = [.. obj.Secrets.Select(secret => new ObjectReference { Name = secret.Name })] };
}
