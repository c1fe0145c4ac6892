using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class BindingResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Binding>(),
        Virtual = new PodBindings(),
    };
}

/// <summary>Creating a binding does the same as the subresource pods/binding.</summary>
internal sealed class PodBindings : VirtualResource
{
    public override async ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken)
    {
        await PodBinding.BindAsync(context, obj.Metadata.Name, obj, cancellationToken);
        return SubresourceResult.Success().Body!;
    }
}
