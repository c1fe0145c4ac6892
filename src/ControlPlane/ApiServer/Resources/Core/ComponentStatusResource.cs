using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ComponentStatusResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ComponentStatus>(),
        Virtual = new ComponentHealth(),
        Printer = new ComponentStatusTable(),
        Warning = "v1 ComponentStatus is deprecated in v1.19+",
    };
}

/// <summary>The health of the control plane as far as this server knows it: that of the store, checked on each request.</summary>
internal sealed class ComponentHealth : VirtualResource
{
    private const string Store = "etcd-0";

    public override async ValueTask<ApiObject?> GetAsync(RequestContext context, string name, CancellationToken cancellationToken) =>
        name == Store ? await StoreAsync(context, cancellationToken) : null;

    public override async ValueTask<IReadOnlyList<ApiObject>> ListAsync(RequestContext context, CancellationToken cancellationToken) =>
        [await StoreAsync(context, cancellationToken)];

    private static async ValueTask<ApiObject> StoreAsync(RequestContext context, CancellationToken cancellationToken)
    {
        string? error = null;
        try
        {
            await context.Objects.GetFreshAsync(NamespaceResource.Descriptor, "", "default", cancellationToken);
        }
        catch (StatusException e)
        {
            error = e.Message;
        }
        var healthy = new ComponentCondition
        {
            Type = "Healthy",
            Status = error is null ? "True" : "False",
            Message = error is null ? "ok" : null,
            Error = error,
        };
        return ApiObject.Of(
            new ComponentStatus
            {
                ApiVersion = "v1",
                Kind = "ComponentStatus",
                Metadata = new ObjectMeta { Name = Store },
                Conditions = [healthy],
            });
    }
}
